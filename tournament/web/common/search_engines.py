"""Middleware that keeps search engines from indexing anything but the guide.

An open course can be read by anyone who knows of it, but a student's team should not turn up in a
search for their name years later.
"""

from __future__ import annotations

from collections.abc import Callable

from django.http import HttpRequest, HttpResponse


class NoIndexMiddleware:
    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        response, found = self.get_response(request), request.resolver_match
        if not (found and found.view_name.partition(":")[0] == "guide"):
            response["X-Robots-Tag"] = "noindex"
        return response
