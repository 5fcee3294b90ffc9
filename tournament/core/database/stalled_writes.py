"""Detection of a MySQL or MariaDB server on which writes wait indefinitely instead of failing.

That happens if the disk of the binary log is full, and while a backup tool holds the global read
lock. Reading still works, and no time limit applies to a commit.
"""

from __future__ import annotations

import re
import time
from collections.abc import Callable
from typing import Any

from django.db import OperationalError

from .transactions import written_table

STALLED_SECONDS = 20
_REUSE_SECONDS = 5.0
_DISK_FULL, _READ_ONLY = 1021, 1290  # the server's own error numbers for these conditions
_LOCKED_STATE = re.compile(r"waiting for (global read|commit|backup) lock")
_COMMITTING_STATE = re.compile(r"commit|query end|space|bin(ary )?log")

_latest: tuple[float, int] | None = None


def raise_if_stalled(connection: Any) -> None:
    """Raise OperationalError if one of the site's statements has been unable to write for long."""
    if connection.vendor == "mysql":
        connection.ensure_connection()
        _raise(_error_number(connection))


def refuse(execute: Callable[..., Any], sql: str, params: Any, many: bool, context: Any) -> Any:
    """An execute wrapper, without which waiting writes would use up a web process's threads."""
    global _latest
    if written_table(sql) or sql.endswith("FOR UPDATE"):
        latest, now = _latest, time.monotonic()
        if latest is None or now - latest[0] > _REUSE_SECONDS:
            latest = _latest = now, _error_number(context["connection"])
        _raise(latest[1])
    return execute(sql, params, many, context)


def _raise(number: int) -> None:
    if number:
        raise OperationalError(number, f"A write has waited for over {STALLED_SECONDS} seconds")


def _error_number(connection: Any) -> int:
    """Every user may list their own threads. One that waits for a locked row does not count."""
    with connection.wrap_database_errors, connection.connection.cursor() as cursor:
        cursor.execute("SHOW PROCESSLIST")
        threads = cursor.fetchall()
    states = "\n".join(
        (state or "").lower()
        for _, _, _, database, command, seconds, state, *_ in threads
        if (database, command) == (connection.settings_dict["NAME"], "Query")
        and seconds >= STALLED_SECONDS
    )
    if _LOCKED_STATE.search(states):
        return _READ_ONLY
    return _DISK_FULL if _COMMITTING_STATE.search(states) else 0
