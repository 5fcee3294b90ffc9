"""Checks of who may get a cached live feed (see `copies.py`), without a query per request.

These checks never deny access. A request that they do not approve goes through the usual checks.
"""

from __future__ import annotations

import random
from dataclasses import dataclass
from datetime import datetime, timedelta
from importlib import import_module
from typing import NamedTuple

from django.conf import settings
from django.contrib import auth
from django.db.models import Q
from django.http import HttpRequest
from django.utils import timezone

from tournament.core.cache import TimedCache
from tournament.domain.courses.models import Course, Enrolment
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import LIVE_STATES
from tournament.domain.tournaments.visibility import withholding

SNAPSHOT_REFRESH = 1.0
SNAPSHOT_MAX_AGE = 2.0
"""Seconds after which a change of visibility or enrolment applies to every request."""
SESSION_MAX_AGE = 300.0
"""Seconds for which a session counts as signed in without being read from the database."""
MAX_SESSIONS = 20_000
RECENTLY_ENDED = timedelta(minutes=5)


class Scope(NamedTuple):
    """A course or tournament, with every setting that decides what its spectators may see.

    Live feeds are cached by scope, so changing one of these settings makes old copies unreachable.
    """

    course: int
    is_private: bool
    tournament: int | None = None
    cutoff: datetime | None = None

    @classmethod
    def of(cls, course: Course, tournament: Tournament | None = None) -> Scope:
        if tournament is None:
            return cls(course.pk, course.is_private)
        return cls(course.pk, course.is_private, tournament.pk, tournament.in_public().cutoff)


@dataclass(frozen=True)
class _Snapshot:
    """Cached access data for the tournaments that are live or just ended, and their courses."""

    scopes: dict[tuple[str, str], Scope]  # by the URL's course and tournament slugs, or ""
    members: frozenset[tuple[int, int]]  # (course, user), for private courses


_snapshots: TimedCache[None, _Snapshot] = TimedCache(size=1, max_age=SNAPSHOT_MAX_AGE)
_users: TimedCache[str, int] = TimedCache(size=MAX_SESSIONS, max_age=SESSION_MAX_AGE)


def granted_scope(request: HttpRequest, course_slug: str, tournament_slug: str) -> Scope | None:
    """Return the scope that the slugs identify, if the visitor is known to have access to it."""
    snapshot = _snapshots.get(None, _take_snapshot, refresh_after=SNAPSHOT_REFRESH)
    scope = snapshot.scopes.get((course_slug, tournament_slug))
    if scope is None or not scope.is_private:
        return scope
    key = request.COOKIES.get(settings.SESSION_COOKIE_NAME)
    user = key and (_users.peek(key) or _signed_in_user(key))
    return scope if (scope.course, user) in snapshot.members else None


def expect_polls(request: HttpRequest) -> None:
    """Cache the session's user now, so that the page's first poll needs no database query."""
    if request.user.pk and request.session.session_key:
        _remember(request.session.session_key, request.user.pk)


def _signed_in_user(session_key: str) -> int | None:
    """Return the primary key of the session's user, and remember it for the next requests."""
    request = HttpRequest()
    request.session = import_module(settings.SESSION_ENGINE).SessionStore(session_key)
    user: int | None = auth.get_user(request).pk
    if user:
        _remember(session_key, user)
    return user


def _remember(session_key: str, user: int) -> None:
    # A random age spreads out the renewals of sessions that arrived together.
    _users.put(session_key, user, age=random.uniform(0, SESSION_MAX_AGE / 2))  # noqa: S311


def _take_snapshot() -> _Snapshot:
    watched = Q(state__in=LIVE_STATES) | Q(finished_at__gte=timezone.now() - RECENTLY_ENDED)
    watched |= Q(withholding(), system=System.KNOCKOUT)
    started = Tournament.objects.filter(watched, started_at__isnull=False).order_by()
    scopes = {}
    for tournament in started.select_related("course"):
        course = tournament.course
        scopes[course.slug, ""] = Scope.of(course)
        for prefix in ("", course.slug):
            scopes[prefix, tournament.slug] = Scope.of(course, tournament)
    private = {scope.course for scope in scopes.values() if scope.is_private}
    enrolled = Enrolment.objects.filter(course__in=private, has_left=False, user__is_active=True)
    return _Snapshot(scopes, frozenset(enrolled.order_by().values_list("course", "user")))
