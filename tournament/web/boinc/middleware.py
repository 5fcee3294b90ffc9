"""Middleware that routes BOINC client requests directly to their views, and helpers for those
views.

BOINC clients have no session or cookies, display nothing in a browser, and send their credentials
with each request. Their requests therefore skip the middleware for sessions, CSRF protection and
page headers. Skipping it also saves time, because a project with a thousand hosts answers many
requests a second.
"""

from __future__ import annotations

import logging
from collections.abc import Callable

from django.http import Http404, HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.urls import resolve

from pymw_bridge.boinc.store import StoreUnavailable
from tournament.core.http.concurrency import set_socket_timeout
from tournament.volunteers.project import PREFIX
from tournament.web.common import outage_responses

log = logging.getLogger(__name__)


class BoincMiddleware:
    """Calls the views for BOINC clients directly, skipping all later middleware."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponseBase]) -> None:
        self._get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponseBase:
        if not is_boinc_path(request.path_info):
            return self._get_response(request)
        if "Transfer-Encoding" in request.headers:  # Django would read an empty body.
            return plain_response("Send the request with a Content-Length header.", status=411)
        set_socket_timeout(request)
        try:
            match = request.resolver_match = resolve(request.path_info)
            response: HttpResponseBase = match.func(request, *match.args, **match.kwargs)
        except Http404:
            response = plain_response("Not found.", status=404)
        except Exception as error:
            response = _error_response(request, error)
        response.headers.setdefault("Cache-Control", "no-store")
        if not response.streaming:
            response.headers.setdefault("Content-Length", str(len(response.content)))
        return response


def _error_response(request: HttpRequest, error: Exception) -> HttpResponse:
    if outage_responses.report(request, error) or isinstance(error, StoreUnavailable):
        text = "The project is temporarily unavailable."
        return outage_responses.unavailable(plain_response(text, status=503))
    # Never log the body or the query string of a request, because they contain keys.
    log.error("%s %s failed", request.method, request.path_info, exc_info=error)
    return plain_response("Internal server error.", status=500)


def is_boinc_path(path: str) -> bool:
    """Return True if the path starts with `/boinc/` or ends in `.php`, as only BOINC's do."""
    return path.startswith(PREFIX) or path.endswith(".php")


def plain_response(text: str, *, status: int) -> HttpResponse:
    """Return a one-line plain text response, to be read in a BOINC client's log."""
    return HttpResponse(f"{text}\n", status=status, content_type="text/plain; charset=utf-8")
