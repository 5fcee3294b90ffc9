from __future__ import annotations

from django.urls import path

from tournament.web.common import match_viewer
from tournament.web.play.views import debug_match

from . import match_views, views

_MATCH = "practice/<int:pk>/<int:number>/"
_FIND = {"find": match_views.find}

app_name = "practice"
urlpatterns = [
    path("my-team/practice/", views.index, name="index"),
    path("my-team/practice/allow/", views.allow, name="allow"),
    path("instructor/course/practice/", views.set_limits, name="lend"),
    path("teams/<slug:slug>/practice/", views.team_practices, name="of_team"),
    path("practice/<int:pk>/", views.detail, name="detail"),
    path("practice/<int:pk>/live/", views.live, name="live"),
    path("practice/<int:pk>/stop/", views.stop, name="stop"),
    path("practice/<int:pk>/publish/", views.publish, name="publish"),
    path(_MATCH, match_views.match, name="match"),
    path(f"{_MATCH}film.json", match_viewer.playback, _FIND, name="film"),
    path(f"{_MATCH}notes-<str:side>.json", match_viewer.debug_log, _FIND, name="notes"),
    path(f"{_MATCH}proof.json", match_viewer.verification, _FIND, name="proof"),
    path(f"{_MATCH}debug/<str:side>/", debug_match, _FIND, name="debug"),
]
