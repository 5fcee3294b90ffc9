from __future__ import annotations

from django.urls import path, re_path

from . import views

app_name = "library"
urlpatterns = [
    path("library/", views.index, name="index"),
    path("library/files/<path:path>", views.browse, name="browse"),
    re_path(r"^library/(?P<sha256>[0-9a-f]{64})\.zip$", views.archive, name="archive"),
]
