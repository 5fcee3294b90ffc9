from __future__ import annotations

from django.urls import path, re_path

from tournament.web.statistics import views as statistics

from . import views

app_name = "standings"
urlpatterns = [
    path("leaderboard/", views.leaderboard_page, name="leaderboard"),
    re_path(r"^leaderboard\.(?P<form>csv|xlsx)$", views.export, name="export"),
    path("leaderboard/compare/", views.compare_teams, name="two"),
    path("leaderboard/statistics/", statistics.of_course, name="statistics"),
]
