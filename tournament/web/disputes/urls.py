from django.urls import path

from . import views

app_name = "contests"
urlpatterns = [
    path("matches/<int:pk>/contest/", views.dispute, name="contest"),
    path("matches/<int:pk>/contest/live/", views.live, name="live"),
    path("matches/<int:pk>/ruling/", views.ruling, name="ruling"),
]
