from __future__ import annotations

from django.urls import path

from tournament.web.guide import views

app_name = "guide"

urlpatterns = [
    path("search/", views.search, name="search"),
    path("<slug:name>/", views.page, name="text"),
]
