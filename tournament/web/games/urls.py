from __future__ import annotations

from django.urls import path

from tournament.web.games import views

app_name = "games"

urlpatterns = [
    path("instructor/game/", views.settings, name="settings"),
    path("instructor/game/checks/", views.rechecks, name="rechecks"),
]
