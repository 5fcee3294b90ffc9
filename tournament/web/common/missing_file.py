"""What people see of a row whose file the store has lost."""

from __future__ import annotations

from collections.abc import Callable

from django.http import HttpRequest, HttpResponse
from django.shortcuts import render

from tournament.core.files.store import Missing


class MissingFileMiddleware:
    """Answers with a page that explains it when a view asked the store for a file that is gone."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        return self.get_response(request)

    def process_exception(self, request: HttpRequest, error: Exception) -> HttpResponse | None:
        if not isinstance(error, Missing):
            return None
        return render(request, "missing_file.html", status=404)
