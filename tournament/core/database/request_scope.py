"""Sharing a process's connections: `share` turns it on, for processes that serve pages.

A thread has a connection from its first query until it begins to wait for the network: for more of
a request, or for a client that takes the answer.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any

from django.db import connections

from tournament.core.database.pool import ALLOWED, Pool, Room

pool: Pool | None = None
Application = Callable[[dict[str, Any], Any], Iterable[bytes]]


def share(application: Application) -> Application:
    """The WSGI application, its threads sharing connections where the database is a server."""
    global pool
    if connections["default"].vendor != "mysql":
        return application
    pool = Pool(_room)

    def sharing(environ: dict[str, Any], start_response: Any) -> Iterable[bytes]:
        environ["wsgi.input"] = _Body(environ["wsgi.input"])
        response = application(environ, start_response)
        let_go()
        return response

    return sharing


def let_go() -> None:
    """Gives this thread's connection to others, unless it is in a transaction."""
    for connection in connections.all(initialized_only=True):
        if not connection.in_atomic_block:
            connection.close_if_unusable_or_obsolete()


class _Body:
    """The body of a request, for which a thread may have to wait."""

    def __init__(self, body: Any) -> None:
        self._body = body

    def read(self, *size: int) -> bytes:
        let_go()
        data: bytes = self._body.read(*size)
        return data

    def readline(self, *size: int) -> bytes:
        let_go()
        line: bytes = self._body.readline(*size)
        return line

    def __getattr__(self, name: str) -> Any:
        return getattr(self._body, name)


def _room(connection: Any) -> int:
    connection.query(ALLOWED)
    ((most, most_of_user),) = connection.store_result().fetch_row()
    return Room.of(most, most_of_user).each
