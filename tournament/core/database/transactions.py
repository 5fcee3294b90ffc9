"""Transaction helpers: retries after lock conflicts, and consistent read-only snapshots."""

from __future__ import annotations

import random
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import TypeVar

from django.db import DatabaseError, OperationalError, connection, transaction

T = TypeVar("T")

MAX_ATTEMPTS = 5
RETRY_DELAY = 0.05  # maximum seconds before the first retry; later retries wait longer
# MySQL and MariaDB: lock wait timeout, deadlock, row changed since it was read.
_LOCK_CODES = frozenset({1205, 1213, 1020})


def atomically(work: Callable[[], T]) -> T:
    """Run `work` in a transaction, and retry it after a deadlock or lock timeout.

    Inside another transaction, `work` joins that transaction and is not retried.
    """
    # The database may have rolled back the outer transaction too, so only the outer one can be
    # retried.
    attempts = 1 if connection.in_atomic_block else MAX_ATTEMPTS
    for attempt in range(1, attempts):
        try:
            return transaction.atomic(work)()
        except OperationalError as error:
            if not _is_lock_error(error):
                raise
            time.sleep(random.uniform(0, RETRY_DELAY * attempt))  # noqa: S311 - not a secret
    return transaction.atomic(work)()


def _is_lock_error(error: Exception) -> bool:
    code = error.args[0] if error.args else 0
    return code in _LOCK_CODES or "is locked" in str(error)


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

    Do not write inside the block. Inside an existing transaction, the block just joins that
    transaction.
    """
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
