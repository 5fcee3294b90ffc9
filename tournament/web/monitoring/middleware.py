"""Middleware that answers monitoring systems and times all other requests."""

from __future__ import annotations

from collections.abc import Callable

from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.utils import timezone

from tournament.core.http.arrival_time import arrival_time

from . import request_times, views

ENDPOINTS: dict[str, Callable[[HttpRequest], HttpResponse]] = {
    "/healthz": views.healthz,
    "/readyz": views.readyz,
    "/metrics": views.metrics,
}
_METHODS = frozenset({"GET", "HEAD", "POST", "PUT", "DELETE"})


class MonitoringMiddleware:
    """Middleware that calls the views in `ENDPOINTS` directly, skipping all later middleware.

    Monitoring systems often connect to an internal address over plain HTTP, and have no session.
    Their requests must therefore not be redirected to HTTPS or rejected for their Host header.

    Other requests are timed if metrics are enabled. List this class directly after
    `ArrivalTimeMiddleware`, because the time includes the wait for a thread.
    """

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponseBase]) -> None:
        self._get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponseBase:
        view = ENDPOINTS.get(request.path_info)
        if view is not None:
            return _with_headers(view(request))
        response = self._get_response(request)
        if settings.METRICS_TOKEN:
            seconds = (timezone.now() - arrival_time()).total_seconds()
            method = request.method if request.method in _METHODS else "other"
            labels = request_times.Labels(_route(request), method, response.status_code)
            request_times.recorder().add(labels, max(0.0, seconds))
        return response


def _with_headers(response: HttpResponse) -> HttpResponse:
    response["Cache-Control"] = "no-store"
    response["Content-Length"] = len(response.content)
    response["X-Content-Type-Options"] = "nosniff"
    # Django would log every failed probe as an error, and each error may be reported by email.
    response._has_been_logged = True  # type: ignore[attr-defined]
    return response


def _route(request: HttpRequest) -> str:
    """Return the name of the request's URL pattern. The name contains nothing from the client."""
    if request.resolver_match is not None:
        return request.resolver_match.view_name
    return "static" if request.path_info.startswith(settings.STATIC_URL) else "unmatched"
