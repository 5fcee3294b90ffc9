from __future__ import annotations

from django.urls import path

from . import views

app_name = "similarity"
urlpatterns = [
    path("tournaments/<slug:slug>/sources.zip", views.archive, name="archive"),
    path("tournaments/<slug:slug>/similar/", views.pairs, name="pairs"),
    path("tournaments/<slug:slug>/similar/<int:first>-<int:second>/", views.pair, name="pair"),
]
