from __future__ import annotations

from django.urls import path

from . import reference_views, views

app_name = "similarity"
urlpatterns = [
    path("tournaments/<slug:slug>/sources.zip", views.archive, name="archive"),
    path("tournaments/<slug:slug>/similar/", views.pairs, name="pairs"),
    path("tournaments/<slug:slug>/similar/<int:first>-<int:second>/", views.pair, name="pair"),
    path("tournaments/<slug:slug>/similar/<int:first>/<slug:key>/", views.match, name="match"),
    path("tournaments/<slug:slug>/similar/progress/", views.progress, name="progress"),
    path("instructor/references/", reference_views.references, name="references"),
    path("tournaments/<slug:slug>/similar/groups/<slug:key>/", views.group, name="group"),
    path("tournaments/<slug:slug>/similar/groups/<slug:key>/mark/", views.mark, name="mark"),
    path("tournaments/<slug:slug>/similar/groups/<slug:key>/unmark/", views.unmark, name="unmark"),
]
