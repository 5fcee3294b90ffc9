from __future__ import annotations

from django.urls import path, re_path

from . import api_help, views

app_name = "play"
urlpatterns = [
    path("play/", views.page, name="page"),
    path("play/api.json", api_help.api_help, name="api"),
    path("agents/<int:pk>/play/", views.open_submission, name="version"),
    re_path(r"^play/teams/(?P<sha256>[0-9a-f]{64})\.zip$", views.team_archive, name="team"),
]
