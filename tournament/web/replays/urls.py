from __future__ import annotations

from django.urls import path, re_path

from tournament.web.common import match_viewer
from tournament.web.play.views import debug_match

from . import match_views, views

_NOTES = r"^matches/(?P<pk>[0-9]+)/notes-(?P<side>red|blue)\.json$"
_FIND = {"find": match_views.find}

app_name = "replays"
urlpatterns = [
    re_path(r"^gifs/(?P<sha256>[0-9a-f]{64})\.gif$", views.gif, name="gif"),
    re_path(r"^gifs/(?P<sha256>[0-9a-f]{64})\.png$", views.still, name="still"),
    path("matches/<int:pk>/", match_views.match, name="match"),
    path("matches/<int:pk>/film.json", match_viewer.playback, _FIND, name="film"),
    path("matches/<int:pk>/proof.json", match_viewer.verification, _FIND, name="proof"),
    re_path(_NOTES, match_viewer.debug_log, _FIND, name="notes"),
    path("matches/<int:pk>/debug/<str:side>/", debug_match, _FIND, name="debug"),
    path("matches/<int:pk>/replay.json", views.replay, name="replay"),
    path("matches/<int:pk>/picture/", views.redraw_gif, name="draw"),
]
