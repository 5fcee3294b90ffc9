from __future__ import annotations

from django.urls import path

from tournament.web.course_files import views as course_files
from tournament.web.games import views

app_name = "games"

urlpatterns = [
    path("instructor/game/", views.settings, name="settings"),
    path("instructor/game/checks/", views.rechecks, name="rechecks"),
    path("instructor/game/course.toml", course_files.download, name="download"),
    path("instructor/game/import/", course_files.upload, name="import"),
]
