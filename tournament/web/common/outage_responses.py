"""Status 503 for requests that meet an outage, which is logged once and not reported as a bug."""

from __future__ import annotations

import sys
from collections.abc import Callable

from django.db import connection
from django.http import HttpRequest, HttpResponse, JsonResponse
from django.http.response import HttpResponseBase
from django.template.loader import render_to_string

from tournament.core.failures import outages
from tournament.core.failures.causes import Cause, Kind, cause_of, database_outage
from tournament.web.api.problems import Problem

from .lock_retries import READING_METHODS, may_have_stored

RETRY_AFTER = "30"
_REASONS: dict[str, str] = {
    Kind.DATABASE: "The site's database is unavailable.",
    Kind.DISK: "The site cannot use its disk, which may be full.",
    Kind.RESOURCES: "The server is overloaded.",
}


def report(request: HttpRequest, error: BaseException | None) -> Cause | None:
    """Record the outage that made a request fail. Return None if the error may be a bug."""
    cause = cause_of(error)
    if cause is None or cause.kind not in _REASONS:
        return None
    if cause.kind == Kind.DATABASE and not database_outage(error):
        return None
    outages.report(_activity(request, cause.kind), cause, error)
    return cause


def unavailable(response: HttpResponse) -> HttpResponse:
    response["Retry-After"], response["Cache-Control"] = RETRY_AFTER, "no-store"
    vars(response)["_has_been_logged"] = True  # Django would log a traceback for every request.
    return response


def server_error(request: HttpRequest) -> HttpResponse:
    """Django's `handler500`. Unlike `process_exception`, it also gets the errors of middleware."""
    error = sys.exception()
    cause = report(request, error)
    if cause is None:
        return HttpResponse(render_to_string("500.html", {"outage": ""}), status=500)
    message = f"{_REASONS[cause.kind]} {_consequence(request, error)}"
    if hasattr(request, "urlconf"):
        return unavailable(Problem(503, "unavailable", message).response())
    if request.headers.get("Accept") == "application/json":
        return unavailable(JsonResponse({"error": message}, status=503))
    page = render_to_string("500.html", {"outage": message})
    return unavailable(HttpResponse(page, status=503))


def _consequence(request: HttpRequest, error: BaseException | None) -> str:
    again = "Try again in a few minutes, and tell your instructor if this continues."
    if request.method in READING_METHODS:
        return again
    what = "upload" if request.content_type == "multipart/form-data" else "change"
    if may_have_stored(request, error):
        return f"Your {what} may or may not have been stored. Check that in a few minutes."
    return f"Your {what} was not stored. {again}"


def _activity(request: HttpRequest, kind: Kind) -> str:
    """Return the name under which the request's outage is reported, such as "serving pages".

    Requests share a name if the success of one of them would show that the outage has ended.
    """
    if kind == Kind.DATABASE or request.resolver_match is None:
        return "serving pages" if request.method in READING_METHODS else "storing changes"
    return f"answering {request.method} {request.resolver_match.view_name}"


class OutageEndMiddleware:
    def __init__(self, get_response: Callable[[HttpRequest], HttpResponseBase]) -> None:
        self._get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponseBase:
        response = self._get_response(request)
        if outages.has_any() and response.status_code < 400 and connection.connection:
            for kind in (Kind.DATABASE, Kind.DISK):
                outages.clear(_activity(request, kind))
        return response
