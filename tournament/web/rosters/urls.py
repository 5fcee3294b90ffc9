from __future__ import annotations

from django.urls import path

from . import views

app_name = "rosters"
urlpatterns = [
    path("instructor/people/import/", views.import_page, name="import"),
    path("instructor/people/sync/", views.sync, name="sync"),
]
