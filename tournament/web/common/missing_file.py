"""Error handling for database rows whose file is missing from the file store."""

from __future__ import annotations

from collections.abc import Callable

from django.http import HttpRequest, HttpResponse
from django.shortcuts import render

from tournament.core.files.store import Missing


class MissingFileMiddleware:
    """Middleware that renders an explanatory 404 page when a view reads a missing stored file."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        return self.get_response(request)

    def process_exception(self, request: HttpRequest, error: Exception) -> HttpResponse | None:
        if not isinstance(error, Missing):
            return None
        return render(request, "missing_file.html", status=404)
