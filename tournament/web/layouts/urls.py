from __future__ import annotations

from django.urls import path, re_path

from tournament.web.layouts import views

app_name = "layouts"

urlpatterns = [
    path("layouts/", views.index, name="list"),
    path("layouts/new/", views.add, name="add"),
    path("layouts/look/", views.preview, name="look"),
    path("layouts/all.zip", views.download_all, name="download_all"),
    path("layouts/<str:name>.lay", views.download, name="download"),
    re_path(
        r"^layouts/(?P<pk>\d+)/(?P<action>retire|offer|remove)/$", views.control, name="control"
    ),
]
