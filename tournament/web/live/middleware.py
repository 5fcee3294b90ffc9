"""Middleware that answers spectators' polls for live results from a cache that they share."""

from __future__ import annotations

from collections.abc import Callable
from functools import lru_cache

from django.http import HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.urls import Resolver404, ResolverMatch, resolve

from tournament.web.common.current_course import split_course_prefix
from tournament.web.live import views
from tournament.web.live.access import granted_scope
from tournament.web.live.copies import shared_copy
from tournament.web.live.fragments import TableChoice

_ENDINGS = ("/live/feed/", "/live-strip/")


class LiveFeedMiddleware:
    """Serves polls for live results from memory, skipping all later middleware.

    It must come before the session middleware. If the visitor is not already known to have access,
    the request goes on to its view.
    """

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponseBase]) -> None:
        self._get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponseBase:
        is_poll = request.path_info.endswith(_ENDINGS) and request.method in ("GET", "HEAD")
        response = _from_copy(request) if is_poll else None
        return self._get_response(request) if response is None else response


def _from_copy(request: HttpRequest) -> HttpResponse | None:
    course_slug, path = split_course_prefix(request.path_info)
    try:
        match = _resolve(path)
    except Resolver404:
        return None
    if match.func not in (views.feed, views.strip):
        return None
    slug = match.kwargs.get("slug", "")
    scope = granted_scope(request, course_slug, slug)
    if scope is None:
        return None
    copy = shared_copy(scope, TableChoice.of(request.GET) if slug else TableChoice())
    if copy is None:
        return None
    request.resolver_match = match  # names the view in metrics
    return copy.response_for(request)


@lru_cache(maxsize=64)
def _resolve(path: str) -> ResolverMatch:
    return resolve(path)
