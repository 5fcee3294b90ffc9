"""The way in for BOINC clients: past everything that only pages need.

Clients have no session and no cookie, show nothing in a browser and authenticate each request by
what is in it. So their addresses are answered before sessions, CSRF tokens and page headers, which
also saves time: a project of a thousand hosts answers many requests a second.

How long the body of a request says it is.
"""

from __future__ import annotations

import logging
from collections.abc import Callable

from django.http import Http404, HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.urls import resolve

from pymw_bridge.boinc.store import StoreUnavailable
from tournament.core.http.concurrency import limit_silence
from tournament.volunteers.project import PREFIX

log = logging.getLogger(__name__)


class BoincMiddleware:
    """Answers what clients ask by its view alone, everything else goes on."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponseBase]) -> None:
        self._get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponseBase:
        if not is_of_clients(request.path_info):
            return self._get_response(request)
        limit_silence(request)
        try:
            match = resolve(request.path_info)
            response: HttpResponseBase = match.func(request, *match.args, **match.kwargs)
        except Http404:
            response = plain("Not found.", status=404)
        except StoreUnavailable:
            response = plain("The project is temporarily unavailable.", status=503)
        except Exception:
            # Neither the body nor the query of a request is ever logged: they hold keys.
            log.exception("%s %s failed", request.method, request.path_info)
            response = plain("Internal server error.", status=500)
        response.headers.setdefault("Cache-Control", "no-store")
        if not response.streaming:
            response.headers.setdefault("Content-Length", str(len(response.content)))
        return response


def is_of_clients(path: str) -> bool:
    """Whether BOINC clients ask for it. Nothing else of the site has the ending of PHP."""
    return path.startswith(PREFIX) or path.endswith(".php")


def plain(text: str, *, status: int) -> HttpResponse:
    """A sentence for whoever reads a client's log."""
    return HttpResponse(f"{text}\n", status=status, content_type="text/plain; charset=utf-8")


_MOST_DIGITS = 15


def declared_length(request: HttpRequest) -> int | None:
    """Bytes; None if the request does not say it in decimal digits.

    Lengths of more than 15 digits are one and the same: 10^15, more than anybody takes.
    """
    text = request.META.get("CONTENT_LENGTH") or ""
    if not (text.isascii() and text.isdigit()):
        return None
    return int(text) if len(text) <= _MOST_DIGITS else 10**_MOST_DIGITS
