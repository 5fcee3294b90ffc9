"""Middleware that answers monitoring systems."""

from __future__ import annotations

from collections.abc import Callable

from django.http import HttpRequest
from django.http.response import HttpResponseBase

from . import views

ENDPOINTS = {"/healthz": views.healthz}


class MonitoringMiddleware:
    """Middleware that calls the views in `ENDPOINTS` directly, skipping all later middleware.

    Monitoring systems often connect to an internal address over plain HTTP, and have no session.
    Their requests must therefore not be redirected to HTTPS or rejected for their Host header.
    """

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponseBase]) -> None:
        self._get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponseBase:
        view = ENDPOINTS.get(request.path_info)
        if view is None:
            return self._get_response(request)
        response = view(request)
        response["Cache-Control"] = "no-store"
        response["Content-Length"] = len(response.content)
        return response
