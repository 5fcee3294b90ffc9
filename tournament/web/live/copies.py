"""Compressed copies of live feeds, each rendered once for all spectators with the same access."""

from __future__ import annotations

import gzip
import hashlib
import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from threading import get_ident
from time import thread_time

from django.http import HttpRequest, HttpResponse
from django.urls import get_urlconf, set_urlconf
from django.utils import timezone

from tournament.core.cache import TimedCache
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import Tournament
from tournament.web.common.current_course import urlconf_of
from tournament.web.live import fragments
from tournament.web.live.access import Scope
from tournament.web.live.fragments import Parts, SpectatorFeeds, TableChoice

MAX_COPIES, MAX_TOURNAMENTS = 128, 16
MIN_REFRESH, MAX_REFRESH = 1.0, 10.0
"""Limits for the number of seconds after which a copy is rendered again."""
MAX_AGE = 20.0
CPU_SHARE = 0.125
"""Fraction of a CPU core for rendering each kind of table. More copies are refreshed less often."""

_NOT_A_PAGE = "default-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
_GZIP = re.compile(r"\bgzip\b(?!\s*;\s*q=0(\.0*)?\s*(,|$))", re.IGNORECASE)


@dataclass(frozen=True)
class Copy:
    """A live feed's response body, both plain and gzipped.

    `cost` is the CPU seconds that rendering took, and `kind` is the name of the table rendered.
    """

    plain: bytes
    compressed: bytes
    etag: str
    cost: float
    kind: str
    parts: Parts

    @classmethod
    def of(cls, parts: Parts, cost: float = 0.0, kind: str = "") -> Copy:
        plain = "".join(parts).encode()
        etag = f'W/"{hashlib.sha256(plain).hexdigest()[:32]}"'
        return cls(plain, gzip.compress(plain, compresslevel=6, mtime=0), etag, cost, kind, parts)

    def response_for(self, request: HttpRequest) -> HttpResponse:
        """Return the copy in an encoding that the client accepts, or 304 if the client has it.

        Proxies must not store the response, because they would miss a change of visibility.
        """
        headers = {"ETag": self.etag, "Cache-Control": "private, no-cache"}
        headers |= {"Vary": "Accept-Encoding", "Content-Security-Policy": _NOT_A_PAGE}
        if self.etag.removeprefix("W/") in request.META.get("HTTP_IF_NONE_MATCH", ""):
            return HttpResponse(status=304, headers=headers)
        body = self.plain
        if body and _GZIP.search(request.META.get("HTTP_ACCEPT_ENCODING", "")):
            body, headers["Content-Encoding"] = self.compressed, "gzip"
        headers["Content-Length"] = str(len(body))
        return HttpResponse(body, headers=headers)


_copies: TimedCache[tuple[Scope, TableChoice], Copy | None]
_copies = TimedCache(size=MAX_COPIES, max_age=MAX_AGE)
_feeds: TimedCache[Scope, SpectatorFeeds | None]
_feeds = TimedCache(size=MAX_TOURNAMENTS, max_age=MIN_REFRESH)
_refresh_after: dict[str, float] = {}  # by kind of table
_rendering_threads: set[int] = set()


def shared_copy(scope: Scope, table: TableChoice) -> Copy | None:
    """Return the cached live feed that spectators share, or None if `scope`'s settings changed.

    The caller must have checked that the visitor has access to the course.
    """
    # Copies are refreshed one at a time, so that the threads that answer requests get their turn.
    refresh_after = MAX_AGE if _rendering_threads else _refresh_after.get(table.name, MIN_REFRESH)
    return _copies.get((scope, table), lambda: _render(scope, table), refresh_after=refresh_after)


def watched_parts(scope: Scope, table: TableChoice) -> Parts | None:
    """Return the fragments for a spectator's page, or None if nobody is watching this feed.

    A page without other spectators thus always has the latest results.
    """
    copy = _copies.peek((scope, table)) and shared_copy(scope, table)
    return copy.parts if copy else None


def _render(scope: Scope, table: TableChoice) -> Copy | None:
    began = thread_time()
    _rendering_threads.add(get_ident())
    try:
        parts = _html(scope, table)
    except Tournament.DoesNotExist:  # deleted in the meantime
        return None
    finally:
        _rendering_threads.discard(get_ident())
    # Results that arrived during rendering may already be hidden, frozen or private.
    if parts is None or not _is_current(scope):
        return None
    total = sum(copy.cost for copy in _copies.values() if copy and copy.kind == table.name)
    _refresh_after[table.name] = min(max(MIN_REFRESH, total / CPU_SHARE), MAX_REFRESH)
    return Copy.of(parts, thread_time() - began, table.name)


def _html(scope: Scope, table: TableChoice) -> Parts | None:
    courses = Course.objects.in_bulk()
    if scope.course not in courses:
        return None
    with _links_and_time_zone(courses[scope.course], has_prefix=len(courses) > 1):
        if scope.tournament is None:
            return Parts(strip=fragments.strip(scope.course))
        feeds = _feeds.get(scope, lambda: _feeds_of(scope), refresh_after=MIN_REFRESH)
        return feeds.parts(table) if feeds else None


def _feeds_of(scope: Scope) -> SpectatorFeeds | None:
    tournament = _current_tournament(scope)
    return SpectatorFeeds(tournament) if tournament else None


def _is_current(scope: Scope) -> bool:
    if scope.tournament is None:
        return Course.objects.filter(pk=scope.course, is_private=scope.is_private).exists()
    return _current_tournament(scope) is not None


def _current_tournament(scope: Scope) -> Tournament | None:
    """Return the scope's tournament, or None if it was deleted or its visibility has changed."""
    found = Tournament.objects.select_related("course").filter(pk=scope.tournament or 0).first()
    return found if found and Scope.of(found.course, found) == scope else None


@contextmanager
def _links_and_time_zone(course: Course, *, has_prefix: bool) -> Iterator[None]:
    """Activate the course's URL prefix and time zone, as `CourseMiddleware` does for a view."""
    before = get_urlconf()
    set_urlconf(urlconf_of(course.slug) if has_prefix else None)
    try:
        with timezone.override(course.zone):
            yield
    finally:
        set_urlconf(before)
