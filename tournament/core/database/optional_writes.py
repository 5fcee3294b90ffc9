"""Updates that are better skipped than waited for, such as that of a "last used" time."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from django.db import connection, transaction
from django.db.models import QuerySet

_SQLITE_WAIT_MILLISECONDS = 50


def update_unless_busy(rows: QuerySet[Any], **values: object) -> None:
    """Update `rows` without waiting for a long transaction.

    MySQL and MariaDB skip the rows that are locked. SQLite locks the whole database, and raises
    OperationalError if it stays locked for more than a moment.
    """
    if connection.vendor == "sqlite":
        with _short_busy_timeout():
            rows.update(**values)
        return
    can_skip = connection.features.has_select_for_update_skip_locked
    with transaction.atomic():
        free = list(rows.select_for_update(skip_locked=can_skip).values_list("pk", flat=True))
        rows.filter(pk__in=free).update(**values)


@contextmanager
def _short_busy_timeout() -> Iterator[None]:
    connection.ensure_connection()
    sqlite = connection.connection
    (usual,) = sqlite.execute("PRAGMA busy_timeout").fetchone()
    sqlite.execute(f"PRAGMA busy_timeout = {_SQLITE_WAIT_MILLISECONDS}")
    try:
        yield
    finally:
        sqlite.execute(f"PRAGMA busy_timeout = {usual}")
