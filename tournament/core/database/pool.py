"""Database connections that the threads of a process take in turns.

Most threads of the web wait for the network. So a connection belongs to a thread only while it
works on a request, and there are as many as the server has room for, not as many as threads.

How many connections a web process may hold, from what the database server allows.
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

PATIENCE = 20.0
"""Seconds that somebody waits for a connection before the request fails."""
IDLE = 60.0
"""Seconds after which a connection that nobody needed is closed."""
RETRY = 0.2
# MySQL and MariaDB: too many connections, too many of this user (by two names).
_FULL = frozenset({1040, 1203, 1226})

Connect = Callable[[], Any]


class Pool:
    """At most so many connections as `room` says of the server, which it is asked by each new one.

    Who comes first gets a connection first.
    """

    def __init__(self, room: Callable[[Any], int]) -> None:
        self._room = room
        self._most = 1  # until the server was asked
        self._open = 0
        self._idle: deque[tuple[Any, float]] = deque()
        self._queue: deque[object] = deque()
        self._change = threading.Condition()

    def take(self, connect: Connect) -> tuple[Any, bool]:
        """A connection that answers, and whether it is a new one.

        Waits up to PATIENCE seconds for one; then raises TimeoutError, or what `connect` raises.
        """
        until = time.monotonic() + PATIENCE
        while True:
            connection = self._next(until)
            if connection is None:
                connection = self._new(connect, until)
                if connection is not None:
                    return connection, True
            elif _answers(connection):
                return connection, False
            else:
                self.drop(connection)

    def give_back(self, connection: Any) -> None:
        """Takes a connection back that is outside any transaction."""
        now = time.monotonic()
        with self._change:
            self._idle.append((connection, now))
            old = []
            while self._open > self._most or self._idle[0][1] < now - IDLE:
                old.append(self._idle.popleft()[0])
                self._open -= 1
                if not self._idle:
                    break
            self._change.notify_all()
        for each in old:
            _close(each)

    def drop(self, connection: Any) -> None:
        """Closes a connection that nobody should use again."""
        _close(connection)
        self._leave()

    def _next(self, until: float) -> Any:
        """An idle connection; None if there is room for another one, which is then the caller's."""
        me = object()
        with self._change:
            self._queue.append(me)
            try:
                free = self._change.wait_for(lambda: self._is_turn(me), until - time.monotonic())
                if not free:
                    raise TimeoutError(
                        "timed out waiting for a database connection (this process is limited "
                        f"to {self._most})"
                    )
                if self._idle:
                    return self._idle.pop()[0]
                self._open += 1
                return None
            finally:
                self._queue.remove(me)
                self._change.notify_all()

    def _is_turn(self, me: object) -> bool:
        return self._queue[0] is me and bool(self._idle or self._open < self._most)

    def _new(self, connect: Connect, until: float) -> Any:
        """A new connection; None if the server is full at the moment, and there is time left."""
        try:
            connection = connect()
        except Exception as error:
            self._leave()
            if not is_full(error) or time.monotonic() > until:
                raise
            with self._change:  # one of ours that comes back is as good
                self._change.wait_for(lambda: self._idle, RETRY)
            return None
        try:
            most = max(1, self._room(connection))
        except BaseException:
            self.drop(connection)
            raise
        with self._change:
            self._most = most
            self._change.notify_all()
        return connection

    def _leave(self) -> None:
        with self._change:
            self._open -= 1
            self._change.notify_all()


def patiently(connect: Connect) -> Any:
    """A connection of one's own; waits up to PATIENCE seconds while the server has no room."""
    until = time.monotonic() + PATIENCE
    while True:
        try:
            return connect()
        except Exception as error:
            if not is_full(error) or time.monotonic() > until:
                raise
        time.sleep(RETRY)


def is_full(error: Exception) -> bool:
    """True if the server refused a connection because it has too many."""
    return bool(error.args) and error.args[0] in _FULL


def _answers(connection: Any) -> bool:
    try:
        connection.ping()
    except Exception:
        return False
    return True


def _close(connection: Any) -> None:
    with contextlib.suppress(Exception):  # it may be broken, which is why it is closed
        connection.close()


ALLOWED = "SELECT @@max_connections, @@max_user_connections"
SETS_OF_PAGES = 2
"""The old web processes and the new ones at a restart, or those of a second machine."""
LEAST = 4
"""So many connections keep a process busy; with fewer its threads queue for them."""
# The master with its threads, the sweeper, `doctor` and commands, an operator's own client.
OTHERS = 20


@dataclass(frozen=True)
class Room:
    """What a server allows this site, and what follows for each web process."""

    allowed: int

    @classmethod
    def of(cls, most: int, most_of_user: int) -> Room:
        """From the two variables in ALLOWED; the second is 0 where there is no such limit."""
        return cls(min(int(most), int(most_of_user) or int(most)))

    @property
    def each(self) -> int:
        """Connections for each web process; 0 or less if the server has no room for it."""
        for_pages = self.allowed - OTHERS - settings.WORKER_PROCESSES
        return min(for_pages // (SETS_OF_PAGES * settings.WEB_PROCESSES), settings.WEB_THREADS)

    @property
    def needed(self) -> int:
        """What the server should allow at least for these settings."""
        least = min(LEAST, settings.WEB_THREADS)
        return OTHERS + settings.WORKER_PROCESSES + SETS_OF_PAGES * settings.WEB_PROCESSES * least
