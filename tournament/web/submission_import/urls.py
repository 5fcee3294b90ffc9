from __future__ import annotations

from django.urls import path

from tournament.web.courses.views import activity

from . import team_upload, views

_STAGED = "instructor/import/<slug:token>/"

app_name = "submission_import"
urlpatterns = [
    path("instructor/import/", views.upload, name="upload"),
    path(_STAGED, views.review, name="review"),
    path(f"{_STAGED}<slug:step_id>/", views.assign, name="assign"),
    path("instructor/activity/", activity.index, name="activity"),
    path("teams/<slug:slug>/upload/", team_upload.upload, name="for_team"),
]
