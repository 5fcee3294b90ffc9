"""Error handling for database rows whose file is missing from the file store or was pruned."""

from __future__ import annotations

from collections.abc import Callable

from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.cache import add_never_cache_headers

from tournament.core.files.store import Missing


class Pruned(Exception):
    """The requested replay or log of the match at `match_url` was removed after `days` days."""

    def __init__(self, days: int, match_url: str) -> None:
        super().__init__(days, match_url)
        self.days, self.match_url = days, match_url


class MissingFileMiddleware:
    """Middleware that explains why a file is absent: 404 if it is missing, 410 if it was pruned."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        return self.get_response(request)

    def process_exception(self, request: HttpRequest, error: Exception) -> HttpResponse | None:
        if isinstance(error, Pruned):
            context = {"days": error.days, "match_url": error.match_url}
            response = render(request, "pruned_file.html", context, status=410)
            add_never_cache_headers(response)  # Caches may store a 410 response indefinitely.
            return response
        if not isinstance(error, Missing):
            return None
        return render(request, "missing_file.html", status=404)
