from django.urls import path

from . import views

app_name = "grades"
urlpatterns = [
    path("instructor/grades/", views.index, name="list"),
    path("tournaments/<slug:slug>/grades/", views.create, name="create"),
    path("gradings/<int:pk>/", views.detail, name="detail"),
    path("gradings/<int:pk>/edit/", views.edit, name="edit"),
    path("gradings/<int:pk>/publish/", views.publish, name="publish"),
    path("gradings/<int:pk>/remove/", views.remove, name="remove"),
    path("gradings/<int:pk>/fill/", views.fill, name="fill"),
    path("gradings/<int:pk>/grades.csv", views.download_table, {"form": "csv"}, name="csv"),
    path("gradings/<int:pk>/grades.xlsx", views.download_table, {"form": "xlsx"}, name="xlsx"),
    path("my-team/grades/", views.own_grades, name="own"),
]
