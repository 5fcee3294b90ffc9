"""Queries whose SQL is built once per process, because building it costs more than running it."""

from __future__ import annotations

from collections.abc import Callable, Hashable
from functools import lru_cache
from typing import Any

from django.db import connection
from django.db.models import QuerySet

QueryBuilder = Callable[..., QuerySet[Any, Any]]


def fetch_prepared(build: QueryBuilder, *arguments: Hashable) -> list[tuple[Any, ...]]:
    """Run the `values_list` query `build(*arguments)` from cached SQL, and return its rows.

    The query must depend only on `arguments`, and not on the current time, for example. The values
    are those of the database driver, so use only text and integer columns. A boolean is 0 or 1.
    """
    with connection.cursor() as cursor:
        cursor.execute(*_compile(build, *arguments))
        return list(cursor.fetchall())


@lru_cache(maxsize=256)
def _compile(build: QueryBuilder, *arguments: Hashable) -> tuple[str, tuple[Any, ...]]:
    return build(*arguments).query.sql_with_params()
