"""Transaction helpers: retries after lock conflicts, and consistent read-only snapshots."""

from __future__ import annotations

import random
import re
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import Any, TypeVar

from django.db import DatabaseError, OperationalError, connection, transaction

T = TypeVar("T")

MAX_ATTEMPTS = 5
RETRY_DELAY = 0.05  # maximum seconds before the first retry; later retries wait longer
# MySQL and MariaDB: lock wait timeout, deadlock, row changed since it was read.
_LOCK_CODES = frozenset({1205, 1213, 1020})
_WRITE = re.compile(r"(?:INSERT [\w ]*?INTO|UPDATE|DELETE\b.*?FROM) [`\"]?(\w+)")


def atomically(work: Callable[[], T]) -> T:
    """Run `work` in a transaction, and retry it after a deadlock or lock timeout.

    Inside another transaction, `work` joins that transaction and is not retried.
    """
    return retried(transaction.atomic(work))


def retried(work: Callable[[], T], may_repeat: Callable[[], bool] = lambda: True) -> T:
    """Call `work`, retrying after a deadlock or lock timeout while `may_repeat()` is true."""
    # The database may have rolled back the outer transaction too, so only the outer one can be
    # retried.
    attempts = 1 if connection.in_atomic_block else MAX_ATTEMPTS
    for attempt in range(1, attempts):
        try:
            return work()
        except OperationalError as error:
            if not (is_lock_error(error) and may_repeat()):
                raise
            time.sleep(random.uniform(0, RETRY_DELAY * attempt))  # noqa: S311 - not a secret
    return work()


def is_lock_error(error: Exception) -> bool:
    if not isinstance(error, OperationalError):
        return False
    return (bool(error.args) and error.args[0] in _LOCK_CODES) or "is locked" in str(error)


def written_table(sql: str) -> str:
    """Return the table that one of Django's statements changes, or "" if it only reads."""
    found = _WRITE.match(sql)
    return found[1] if found else ""


BEGIN_SNAPSHOT = {
    # Django's own transactions would block all other writers (see DATABASES in the settings).
    "sqlite": ["BEGIN DEFERRED"],
    "mysql": [
        "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ",
        "START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY",
    ],
}


@contextmanager
def snapshot() -> Iterator[None]:
    """Make all queries in the block read one consistent snapshot, without blocking other users.

    Inside an existing transaction, the block just joins that transaction. A write raises
    RuntimeError on every database, because SQLite would reject it only when it is busy.
    """
    with connection.execute_wrapper(_reject_writes), _read_transaction():
        yield


def _reject_writes(execute: Callable[..., Any], sql: str, *arguments: Any) -> Any:
    if table := written_table(sql):
        raise RuntimeError(f"A read-only snapshot tried to write to {table}.")
    return execute(sql, *arguments)


@contextmanager
def _read_transaction() -> Iterator[None]:
    if connection.in_atomic_block:
        yield
        return
    with connection.cursor() as cursor:
        for statement in BEGIN_SNAPSHOT[connection.vendor]:
            cursor.execute(statement)
        try:
            yield
        finally:
            with suppress(DatabaseError):  # Do not hide an error that ended the transaction.
                cursor.execute("ROLLBACK")
