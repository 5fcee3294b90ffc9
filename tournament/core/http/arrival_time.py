"""When a request arrived: what decides whether somebody was in time.

On a busy server a request waits: in the system until it is taken, for a thread, for its body, for
the database. None of that may make anybody late, so whatever has a deadline asks `arrived`.
"""

from __future__ import annotations

import re
import socket
import struct
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from datetime import datetime, timedelta
from typing import Any

from django.conf import settings
from django.http import HttpRequest
from django.http.response import HttpResponseBase
from django.utils import timezone

LONGEST = timedelta(minutes=10)
"""A request that takes longer arrived so long ago at most: nobody holds a deadline open."""

_arrived: ContextVar[datetime | None] = ContextVar("arrived", default=None)


def arrived() -> datetime:
    """When the request arrived that is being answered; outside of requests, this moment."""
    now = timezone.now()
    at = _arrived.get()
    return now if at is None else min(now, max(at, now - LONGEST))


def began() -> datetime:
    """Return when the current request began, even if that was more than `LONGEST` ago."""
    return _arrived.get() or timezone.now()


class PunctualityMiddleware:
    """Comes first: whatever else is done for a request takes its time."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponseBase]) -> None:
        self._get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponseBase:
        connection = request.META.get("gunicorn.socket")
        came = _arrived.get() or timezone.now() - _age(connection)
        with _as_of(came - _at_the_proxy(request)):
            return self._get_response(request)


@contextmanager
def taken(connection: socket.socket) -> Iterator[None]:
    """For a server's thread that is about to read a request: what lies there already arrived when
    it came, not now."""
    with _as_of(timezone.now() - _age(connection) if _has_data(connection) else None):
        yield


@contextmanager
def _as_of(at: datetime | None) -> Iterator[None]:
    before = _arrived.set(at)
    try:
        yield
    finally:
        _arrived.reset(before)


def _at_the_proxy(request: HttpRequest) -> timedelta:
    """For how long a proxy of ours had the request, which it passes on when it has all of it."""
    told = request.META.get("HTTP_X_REQUEST_TIME", "") if settings.PROXY_REQUEST_TIME else ""
    return timedelta(seconds=float(told) if _SECONDS.fullmatch(told) else 0)


_SECONDS = re.compile(r"[0-9]{1,6}(\.[0-9]{1,6})?")


def _has_data(connection: socket.socket) -> bool:
    try:
        return bool(connection.recv(1, socket.MSG_PEEK | socket.MSG_DONTWAIT))
    except (OSError, ValueError):  # nothing yet; encrypted by the server itself
        return False


_LAST_DATA = 52
"""Where Linux has, in its `tcp_info`, the milliseconds since data came last."""


def _age(connection: Any) -> timedelta:
    """How long ago the latest data of a connection came: its request began then, or earlier.

    Nothing where the system does not tell.
    """
    try:
        told = connection.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, _LAST_DATA + 4)
        return timedelta(milliseconds=struct.unpack_from("=I", told, _LAST_DATA)[0])
    except (AttributeError, OSError, struct.error):  # another server, no TCP, another system
        return timedelta()
