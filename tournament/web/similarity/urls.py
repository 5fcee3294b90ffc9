from __future__ import annotations

from django.urls import path

from . import reference_views, starter_views, views

_SIMILAR = "tournaments/<slug:slug>/similar/"

app_name = "similarity"
urlpatterns = [
    path("tournaments/<slug:slug>/sources.zip", views.archive, name="archive"),
    path(_SIMILAR, views.pairs, name="pairs"),
    path(f"{_SIMILAR}<int:first>-<int:second>/", views.pair, name="pair"),
    path(f"{_SIMILAR}<int:first>/<slug:key>/", views.match, name="match"),
    path(f"{_SIMILAR}progress/", views.progress, name="progress"),
    path("instructor/references/", reference_views.references, name="references"),
    path(f"{_SIMILAR}groups/<slug:key>/", views.group, name="group"),
    path(f"{_SIMILAR}groups/<slug:key>/mark/", starter_views.mark, name="mark"),
    path(f"{_SIMILAR}groups/<slug:key>/unmark/", starter_views.unmark, name="unmark"),
    path(f"{_SIMILAR}<int:first>-<int:second>/mark/", starter_views.mark_pair, name="mark-pair"),
    path(f"{_SIMILAR}<int:first>/<slug:second>/mark/", starter_views.mark_pair, name="mark-match"),
    path(f"{_SIMILAR}starter-code/", starter_views.add_files, name="starter-code"),
]
