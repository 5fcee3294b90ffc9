"""Views for the API reference, which Swagger UI builds in the browser from the OpenAPI schema."""

from __future__ import annotations

from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_safe

from tournament.web.api.middleware import ROOT


@require_safe
def reference(request: HttpRequest) -> HttpResponse:
    return render(request, "api_reference.html", {"schema_url": f"{ROOT}openapi.json"})


@require_safe
def to_reference(request: HttpRequest) -> HttpResponse:
    return redirect("api_reference:page")
