"""The limit on the number of API requests per minute.

Each web process counts in its own memory, so that a request causes no database write. The throttles
of django-ninja do not fit: they skip requests that fail authentication, and are not thread-safe.
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import count
from time import monotonic

from django.conf import settings
from django.http import HttpRequest

from tournament.core.cache import TimedCache
from tournament.domain.accounts.models import User
from tournament.domain.accounts.throttle import client_address

from .problems import Problem

WINDOW_SECONDS = 60
MAX_COUNTERS = 10_000


@dataclass(frozen=True)
class _Window:
    """The minute that starts with a client's first request, and a counter of its requests."""

    ends_at: float = field(default_factory=lambda: monotonic() + WINDOW_SECONDS)
    requests: Iterator[int] = field(default_factory=lambda: count(1))


# The caches are separate, so that requests from many addresses cannot evict the users' counters.
_by_user: TimedCache[str, _Window] = TimedCache(size=MAX_COUNTERS, max_age=WINDOW_SECONDS)
_by_address: TimedCache[str, _Window] = TimedCache(size=MAX_COUNTERS, max_age=WINDOW_SECONDS)


def count_user_request(user: User) -> None:
    """Count a request with any valid token of the user. Raise a Problem if it exceeds the limit."""
    _count(_by_user, str(user.pk), "Your account has sent too many requests")


def count_anonymous_request(request: HttpRequest) -> None:
    """Count a request without a valid token. Raise a Problem if it exceeds the limit."""
    reason = "Too many requests without a valid token have come from your network"
    _count(_by_address, client_address(request), reason)


def _count(windows: TimedCache[str, _Window], client: str, reason: str) -> None:
    window = windows.get(client, _Window, refresh_after=WINDOW_SECONDS)
    limit = settings.API_REQUESTS_PER_MINUTE
    if next(window.requests) > limit:
        seconds = max(1, math.ceil(window.ends_at - monotonic()))
        detail = f"{reason}. The limit is {limit} per minute. Try again in {seconds} s."
        raise Problem(429, "rate-limited", detail, {"Retry-After": str(seconds)})
