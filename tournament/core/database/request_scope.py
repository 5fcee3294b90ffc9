"""WSGI wrapper that lets the threads of a web process share pooled database connections.

A thread holds a connection from its first query until it starts waiting for the network, either to
read more of the request body or to send the response.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any

from django.db import connections

from tournament.core.database.pool import LIMITS_QUERY, ConnectionLimit, Pool

pool: Pool | None = None
Application = Callable[[dict[str, Any], Any], Iterable[bytes]]


def with_connection_pool(application: Application) -> Application:
    """Wrap a WSGI application so that its threads share a connection pool. SQLite needs no pool."""
    global pool
    if connections["default"].vendor != "mysql":
        return application
    pool = Pool(_pool_capacity)

    def sharing(environ: dict[str, Any], start_response: Any) -> Iterable[bytes]:
        environ["wsgi.input"] = _RequestBody(environ["wsgi.input"])
        response = application(environ, start_response)
        release_connection()
        return response

    return sharing


def release_connection() -> None:
    """Return this thread's database connection to the pool, unless it is in a transaction."""
    for connection in connections.all(initialized_only=True):
        if not connection.in_atomic_block:
            connection.close_if_unusable_or_obsolete()


class _RequestBody:
    """A request body that releases the database connection before each read, which may block."""

    def __init__(self, body: Any) -> None:
        self._body = body

    def read(self, *size: int) -> bytes:
        release_connection()
        data: bytes = self._body.read(*size)
        return data

    def readline(self, *size: int) -> bytes:
        release_connection()
        line: bytes = self._body.readline(*size)
        return line

    def __getattr__(self, name: str) -> Any:
        return getattr(self._body, name)


def _pool_capacity(connection: Any) -> int:
    connection.query(LIMITS_QUERY)
    ((max_connections, max_user_connections),) = connection.store_result().fetch_row()
    return ConnectionLimit.of(max_connections, max_user_connections).per_process
