from django.urls import path

from . import views

app_name = "notices"
urlpatterns = [
    path("my-team/notices/", views.index, name="list"),
    path("my-team/notices/read/", views.read, name="read"),
]
