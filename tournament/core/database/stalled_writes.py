"""Detection of a MySQL or MariaDB server on which writes wait indefinitely instead of failing.

That happens if the disk of the binary log is full, and while a backup tool holds the global read
lock. Reading still works, and no time limit applies to a commit.
"""

from __future__ import annotations

import re
import time
from collections.abc import Callable
from typing import Any

from django.db import OperationalError, connection, transaction

from .transactions import written_table

STALLED_SECONDS = 20
"""Once a write has waited this long, the web process refuses further writes."""
SUSPICIOUS_SECONDS = 3
"""If a heartbeat is already missing, a write that has waited this long counts as the cause."""
_REUSE_SECONDS = 5.0
_DISK_FULL, _READ_ONLY = 1021, 1290  # the server's own error numbers for these conditions
_LOCKED_STATE = re.compile(r"waiting for (global read|commit|backup) lock")
_COMMITTING_STATE = re.compile(r"commit|query end|space|bin(ary )?log")

_latest: tuple[float, int] | None = None


def try_write(write: Callable[[], object]) -> None:
    """Call `write` as a test, and raise OperationalError if database writes fail or stall.

    Call this only if a real write is already overdue. On MySQL and MariaDB, the test is rolled
    back, because its commit could stall too.
    """
    if connection.vendor != "mysql":
        write()
        return
    with connection.cursor() as cursor:
        _raise(_error_number(connection, SUSPICIOUS_SECONDS))
        cursor.execute("SET SESSION lock_wait_timeout = 1")
        try:
            with transaction.atomic():
                write()
                transaction.set_rollback(True)
        finally:
            cursor.execute("SET SESSION lock_wait_timeout = DEFAULT")


def refuse(execute: Callable[..., Any], sql: str, params: Any, many: bool, context: Any) -> Any:
    """Execute a query, but raise for a write while writes stall, as it would block a thread."""
    global _latest
    if written_table(sql) or sql.endswith("FOR UPDATE"):
        latest, now = _latest, time.monotonic()
        if latest is None or now - latest[0] > _REUSE_SECONDS:
            latest = _latest = now, _error_number(context["connection"], STALLED_SECONDS)
        _raise(latest[1])
    return execute(sql, params, many, context)


def _raise(number: int) -> None:
    if number:
        raise OperationalError(number, "An earlier write is still waiting")


def _error_number(wrapper: Any, waited: int) -> int:
    """Return the MySQL error code for a query that has been stalled for `waited` seconds, or 0.

    Waiting for a row lock does not count. Listing one's own threads needs no privilege.
    """
    with wrapper.wrap_database_errors, wrapper.connection.cursor() as cursor:
        cursor.execute("SHOW PROCESSLIST")
        threads = cursor.fetchall()
    states = "\n".join(
        (state or "").lower()
        for _, _, _, database, command, seconds, state, *_ in threads
        if (database, command) == (wrapper.settings_dict["NAME"], "Query") and seconds >= waited
    )
    if _LOCKED_STATE.search(states):
        return _READ_ONLY
    return _DISK_FULL if _COMMITTING_STATE.search(states) else 0
