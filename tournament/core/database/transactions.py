"""Transactions that the database may end because of a lock.

Reading many rows as they are at one moment.
"""

from __future__ import annotations

import random
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import TypeVar

from django.db import OperationalError, connection, transaction

T = TypeVar("T")

ATTEMPTS = 5
PAUSE = 0.05  # seconds at most before the second attempt; longer before the later ones
# MySQL and MariaDB: lock wait timeout, deadlock, row changed since it was read.
_LOCK_CODES = frozenset({1205, 1213, 1020})


def atomically(work: Callable[[], T]) -> T:
    """Run `work` in one transaction, and again if the database ends it because of a lock.

    Inside another transaction `work` is a part of it.
    """
    # There the database may have ended all of it: only the whole can be run again.
    attempts = 1 if connection.in_atomic_block else ATTEMPTS
    for attempt in range(1, attempts):
        try:
            return transaction.atomic(work)()
        except OperationalError as error:
            if not _is_lock(error):
                raise
            time.sleep(random.uniform(0, PAUSE * attempt))  # noqa: S311 - no secret
    return transaction.atomic(work)()


def _is_lock(error: Exception) -> bool:
    code = error.args[0] if error.args else 0
    return code in _LOCK_CODES or "is locked" in str(error)


BEGIN = {
    # Django's own transactions would keep everybody else from writing, see DATABASES.
    "sqlite": ["BEGIN DEFERRED"],
    "mysql": [
        "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ",
        "START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY",
    ],
}


@contextmanager
def snapshot() -> Iterator[None]:
    """Whatever is read inside is of the same moment, and nobody waits for it. Write nothing.

    Inside a transaction it is a part of that.
    """
    if connection.in_atomic_block:
        yield
        return
    with connection.cursor() as cursor:
        for statement in BEGIN[connection.vendor]:
            cursor.execute(statement)
        try:
            yield
        finally:
            cursor.execute("ROLLBACK")
