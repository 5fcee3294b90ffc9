"""The store's abstract database, which hides the differences between database systems."""

from __future__ import annotations

import re
from abc import ABC, abstractmethod
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager
from functools import cached_property
from typing import Any, TypeVar

__all__ = ["Convert", "Database", "Row", "StoreUnavailable"]

T = TypeVar("T")
Row = tuple[Any, ...]
Convert = Callable[[Any], Any]

_SURROGATES = re.compile("[\ud800-\udfff]")  # lone surrogates, which occur in invalid text
_MAX_IN_VALUES = 1000


class StoreUnavailable(Exception):
    """The database is unreachable or stayed busy. Nothing was changed, so a retry is safe."""


class Database(ABC):
    """Abstract base class for running the store's transactions and SQL statements.

    Statements are written in SQLite's dialect. Tables are named after the dataclasses in
    `boinc.rows`, and columns after their fields. A foreign key of 0 may be stored as NULL.

    The methods `rows` and `change` accept a collection of values named `among`. The text `IN ()` in
    the statement is expanded to match those values, which are passed after the other parameters.
    """

    integrity_error: type[Exception]
    """The exception that the database driver raises when a unique constraint is violated."""

    def __init__(self) -> None:
        self._translated: dict[str, str] = {}

    @cached_property
    def dialect(self) -> Mapping[str, str]:
        """Replacements that translate the store's SQL into this database's dialect."""
        return {}

    @property
    @abstractmethod
    def in_transaction(self) -> bool:
        """True if the current thread is inside `atomically`."""

    @abstractmethod
    def atomically(self, work: Callable[[], T]) -> T:
        """Run `work` in a transaction, as described in `Store.atomically`.

        A nested call joins the outer transaction, and only its own changes are rolled back if
        `work` raises.
        """

    @abstractmethod
    def cursor(self) -> AbstractContextManager[Any]:
        """Provide a cursor for one statement. Database failures raise StoreUnavailable."""

    def converter_for(self, kind: type, name: str) -> Convert | None:
        """Return the function that converts a field's values for storage, if one is needed."""
        return None

    def place(self, number: int) -> int | None:
        """Return the `place` column, which orders input files, for the file at index `number`."""
        return number

    def for_update(self, *, skip: bool = False) -> str:
        """Return the SQL suffix that locks rows, or "" if a transaction locks everything.

        Raises RuntimeError outside a transaction, where the lock would be released immediately.
        """
        if not self.in_transaction:
            raise RuntimeError("locks need a transaction: call this inside atomically()")
        return ""

    def ensure_transaction(self, work: Callable[[], T]) -> T:
        """Run `work` in the current transaction, or in a new one if there is none.

        Unlike `atomically`, this method creates no savepoint. Callers must not catch an error from
        `work` and continue the transaction.
        """
        return work() if self.in_transaction else self.atomically(work)

    def rows(
        self, sql: str, parameters: Sequence[Any] = (), among: Collection[Any] | None = None
    ) -> list[Row]:
        found: list[Row] = []
        for statement, values in self._statements(sql, parameters, among):
            with self.cursor() as cursor:
                cursor.execute(statement, values)
                found += cursor.fetchall()
        return found

    def change(
        self, sql: str, parameters: Sequence[Any] = (), among: Collection[Any] | None = None
    ) -> int:
        """Run a statement and return the number of changed rows."""
        changed = 0
        for statement, values in self._statements(sql, parameters, among):
            with self.cursor() as cursor:
                cursor.execute(statement, values)
                changed += cursor.rowcount
        return changed

    def insert(self, sql: str, parameters: Sequence[Any]) -> int:
        """Insert one row and return its ID."""
        with self.cursor() as cursor:
            cursor.execute(self._translate(sql), parameters)
            return cursor.lastrowid or 0

    def change_many(self, sql: str, parameters: Sequence[Sequence[Any]]) -> None:
        """Run a statement once for each set of parameters, in a single transaction."""

        def run() -> None:
            with self.cursor() as cursor:
                cursor.executemany(self._translate(sql), parameters)

        if parameters:
            self.ensure_transaction(run)

    def _statements(
        self, sql: str, parameters: Sequence[Any], among: Collection[Any] | None
    ) -> Iterator[tuple[str, Sequence[Any]]]:
        """Yield the (SQL, parameters) pairs that execute `sql` in this database's dialect.

        Strings in `among` that contain lone Unicode surrogates are left out, because no table can
        contain them.
        """
        statement = self._translate(sql)
        if among is None:
            yield statement, parameters
            return
        values = sorted(value for value in set(among) if not _has_surrogates(value))
        for start in range(0, len(values), _MAX_IN_VALUES):
            chunk = values[start : start + _MAX_IN_VALUES]
            placeholders = ", ".join([self._translate("?")] * len(chunk))
            yield statement.replace("IN ()", f"IN ({placeholders})"), [*parameters, *chunk]

    def _translate(self, sql: str) -> str:
        if sql not in self._translated:
            self._translated[sql] = self._pattern.sub(lambda found: self.dialect[found[0]], sql)
        return self._translated[sql]

    @cached_property
    def _pattern(self) -> re.Pattern[str]:
        longest_first = sorted(map(re.escape, self.dialect), key=len, reverse=True)
        return re.compile(rf"(?<!\w)(?:{'|'.join(longest_first) or '(?!)'})(?!\w)")


def _has_surrogates(value: Any) -> bool:
    return isinstance(value, str) and not value.isascii() and bool(_SURROGATES.search(value))
