from __future__ import annotations

from django.urls import path

from . import views

app_name = "standings"
urlpatterns = [
    path("leaderboard/", views.leaderboard_page, name="leaderboard"),
    path("leaderboard/compare/", views.compare_teams, name="two"),
    path("leaderboard/statistics/", views.statistics_page, name="statistics"),
]
