from django.urls import path

from . import views

app_name = "announcements"
urlpatterns = [
    path("announcements/", views.index, name="list"),
    path("announcements/new/", views.create, name="create"),
    path("announcements/<int:pk>/", views.detail, name="detail"),
    path("announcements/<int:pk>/edit/", views.edit, name="edit"),
    path("announcements/<int:pk>/delete/", views.delete, name="delete"),
]
