"""The time at which a request arrived, which decides whether it met a deadline.

On a busy server, a request waits to be accepted, and then for a thread, its body and the database.
These delays must not make a user late, so deadline checks call `arrival_time()`.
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

MAX_REQUEST_AGE = timedelta(minutes=10)
"""Maximum time by which a request's arrival is backdated for deadline checks.

The limit prevents a deliberately slow request from holding a deadline open.
"""

_arrived: ContextVar[datetime | None] = ContextVar("arrived", default=None)


def arrival_time() -> datetime:
    """Return the time when the current request arrived, but at most `MAX_REQUEST_AGE` ago.

    Outside a request, return the current time.
    """
    now = timezone.now()
    at = _arrived.get()
    return now if at is None else min(now, max(at, now - MAX_REQUEST_AGE))


def uncapped_arrival_time() -> datetime:
    """Return the time when the current request arrived, however long ago that was."""
    return _arrived.get() or timezone.now()


class ArrivalTimeMiddleware:
    """Records a request's arrival time. List it first, because other middleware takes time."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponseBase]) -> None:
        self._get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponseBase:
        connection = request.META.get("gunicorn.socket")
        received_at = _arrived.get() or timezone.now() - _time_since_last_data(connection)
        with _as_of(received_at - _time_at_proxy(request)):
            return self._get_response(request)


@contextmanager
def track_arrival(connection: socket.socket) -> Iterator[None]:
    """Record the arrival time of request data that is already waiting on `connection`.

    A server thread enters this context just before it reads the request.
    """
    with _as_of(
        timezone.now() - _time_since_last_data(connection) if _has_data(connection) else None
    ):
        yield


@contextmanager
def _as_of(at: datetime | None) -> Iterator[None]:
    before = _arrived.set(at)
    try:
        yield
    finally:
        _arrived.reset(before)


def _time_at_proxy(request: HttpRequest) -> timedelta:
    """Return the time that our reverse proxy spent receiving the request before forwarding it."""
    header = request.META.get("HTTP_X_REQUEST_TIME", "") if settings.PROXY_REQUEST_TIME else ""
    return timedelta(seconds=float(header) if _SECONDS.fullmatch(header) else 0)


_SECONDS = re.compile(r"[0-9]{1,6}(\.[0-9]{1,6})?")


def _has_data(connection: socket.socket) -> bool:
    try:
        return bool(connection.recv(1, socket.MSG_PEEK | socket.MSG_DONTWAIT))
    except OSError, ValueError:  # no data yet, or the server itself handles TLS
        return False


_LAST_DATA_OFFSET = 52
"""Byte offset of `tcpi_last_data_recv` (in milliseconds) in Linux's `tcp_info` struct."""


def _time_since_last_data(connection: Any) -> timedelta:
    """Return the time since the socket last received data, or zero if that is unknown.

    This is a lower bound on the current request's age.
    """
    try:
        tcp_info = connection.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, _LAST_DATA_OFFSET + 4)
        return timedelta(milliseconds=struct.unpack_from("=I", tcp_info, _LAST_DATA_OFFSET)[0])
    except AttributeError, OSError, struct.error:  # not gunicorn, not TCP or not Linux
        return timedelta()
