"""A database connection pool shared by the threads of a web process.

Web threads spend most of their time waiting for the network, so a thread holds a connection only
while it works on a request. The pool size follows from the database server's connection limit, not
from the number of threads.
"""

from __future__ import annotations

import contextlib
import threading
import time
from collections import deque
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from django.conf import settings

ACQUIRE_TIMEOUT = 20.0
"""Seconds to wait for a connection before the request fails."""
IDLE_TIMEOUT = 60.0
"""Seconds after which an unused connection is closed."""
RETRY_INTERVAL = 0.2
# MySQL and MariaDB error codes: too many connections in total, or for this user (two codes).
_TOO_MANY_CONNECTIONS = frozenset({1040, 1203, 1226})

Connect = Callable[[], Any]


class Pool:
    """A first-come, first-served pool of database connections.

    Whenever the pool opens a connection, it calls `get_capacity(connection)` to update its maximum
    size.
    """

    def __init__(self, get_capacity: Callable[[Any], int]) -> None:
        self._get_capacity = get_capacity
        self._capacity = 1  # until the first connection reports the real limit
        self._open = 0
        self._idle: deque[tuple[Any, float]] = deque()
        self._queue: deque[object] = deque()
        self._condition = threading.Condition()

    def acquire(self, connect: Connect) -> tuple[Any, bool]:
        """Return a working connection, and a flag that is True if `connect` has just opened it.

        Raises TimeoutError if the pool has no free connection within `ACQUIRE_TIMEOUT` seconds. If
        `connect` fails because the database server is full, it is retried within the same time
        limit. Any other error from `connect` is raised immediately.
        """
        deadline = time.monotonic() + ACQUIRE_TIMEOUT
        while True:
            connection = self._next(deadline)
            if connection is None:
                connection = self._new(connect, deadline)
                if connection is not None:
                    return connection, True
            elif _is_alive(connection):
                return connection, False
            else:
                self.drop(connection)

    def release(self, connection: Any) -> None:
        """Return a connection, which must not be in a transaction, to the pool."""
        now = time.monotonic()
        with self._condition:
            self._idle.append((connection, now))
            old = []
            while self._open > self._capacity or self._idle[0][1] < now - IDLE_TIMEOUT:
                old.append(self._idle.popleft()[0])
                self._open -= 1
                if not self._idle:
                    break
            self._condition.notify_all()
        for each in old:
            _close(each)

    def drop(self, connection: Any) -> None:
        """Close a borrowed connection that must not be reused, and free its slot in the pool."""
        _close(connection)
        self._free_slot()

    def _next(self, deadline: float) -> Any:
        """Wait for an idle connection and return it. None means the caller may open a new one."""
        ticket = object()
        with self._condition:
            self._queue.append(ticket)
            try:
                free = self._condition.wait_for(
                    lambda: self._can_proceed(ticket), deadline - time.monotonic()
                )
                if not free:
                    raise TimeoutError(
                        "timed out waiting for a database connection (this process is limited "
                        f"to {self._capacity})"
                    )
                if self._idle:
                    return self._idle.pop()[0]
                self._open += 1
                return None
            finally:
                self._queue.remove(ticket)
                self._condition.notify_all()

    def _can_proceed(self, ticket: object) -> bool:
        return self._queue[0] is ticket and bool(self._idle or self._open < self._capacity)

    def _new(self, connect: Connect, deadline: float) -> Any:
        """Open a connection. Return None if the server is full and there is still time to retry."""
        try:
            connection = connect()
        except Exception as error:
            self._free_slot()
            if not is_server_full(error) or time.monotonic() > deadline:
                raise
            with self._condition:  # a connection that is returned to the pool will do as well
                self._condition.wait_for(lambda: self._idle, RETRY_INTERVAL)
            return None
        try:
            capacity = max(1, self._get_capacity(connection))
        except BaseException:
            self.drop(connection)
            raise
        with self._condition:
            self._capacity = capacity
            self._condition.notify_all()
        return connection

    def _free_slot(self) -> None:
        with self._condition:
            self._open -= 1
            self._condition.notify_all()


def connect_with_retry(connect: Connect) -> Any:
    """Open an unpooled connection, retrying for `ACQUIRE_TIMEOUT` seconds if the server is full."""
    deadline = time.monotonic() + ACQUIRE_TIMEOUT
    while True:
        try:
            return connect()
        except Exception as error:
            if not is_server_full(error) or time.monotonic() > deadline:
                raise
        time.sleep(RETRY_INTERVAL)


def is_server_full(error: Exception) -> bool:
    return bool(error.args) and error.args[0] in _TOO_MANY_CONNECTIONS


def _is_alive(connection: Any) -> bool:
    try:
        connection.ping()
    except Exception:
        return False
    return True


def _close(connection: Any) -> None:
    with contextlib.suppress(Exception):  # the connection may already be broken
        connection.close()


LIMITS_QUERY = "SELECT @@max_connections, @@max_user_connections"
WEB_PROCESS_SETS = 2
"""Number of complete sets of web processes for which database connections are reserved.

The second set allows for old and new processes overlapping during a restart, or for a second
machine.
"""
MIN_PER_PROCESS = 4
"""Connections needed to keep a web process busy. With fewer, its threads queue for connections."""
# Connections reserved for the master and its threads, the sweeper, `doctor`, other commands and an
# operator's own database client.
RESERVED_CONNECTIONS = 20


@dataclass(frozen=True)
class ConnectionLimit:
    """The database server's connection limit for this site, and each web process's share of it."""

    allowed: int

    @classmethod
    def of(cls, max_connections: int, max_user_connections: int) -> ConnectionLimit:
        """Return the lower of these two MySQL limits. A per-user limit of 0 means unlimited."""
        return cls(min(int(max_connections), int(max_user_connections) or int(max_connections)))

    @property
    def per_process(self) -> int:
        """Connections for each web process. Zero or negative if the server's limit is too low."""
        for_web = self.allowed - RESERVED_CONNECTIONS - settings.WORKER_PROCESSES
        return min(for_web // (WEB_PROCESS_SETS * settings.WEB_PROCESSES), settings.WEB_THREADS)

    @property
    def needed(self) -> int:
        """The minimum connection limit that the server should have for the current settings."""
        minimum = min(MIN_PER_PROCESS, settings.WEB_THREADS)
        return (
            RESERVED_CONNECTIONS
            + settings.WORKER_PROCESSES
            + WEB_PROCESS_SETS * settings.WEB_PROCESSES * minimum
        )
