from __future__ import annotations

from django.urls import path

from tournament.web.api_reference import views

app_name = "api_reference"

urlpatterns = [
    path("api/v1/docs", views.reference, name="page"),
    path("api/v1/docs/", views.reference),
    path("api", views.to_reference),
    path("api/", views.to_reference),
]
