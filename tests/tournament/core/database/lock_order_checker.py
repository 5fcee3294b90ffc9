"""A lock-order check that infers from SQL statements which tables a transaction locks.

SQLite has no row locks. The check makes Django emit `FOR UPDATE` anyway, and removes the clause
before SQLite runs the statement.
"""

from __future__ import annotations

import re
import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import cache
from typing import Any

from django.apps import apps
from django.db import connection, transaction

from tournament.core.database.locks import EXCEPTIONS, GUARDED, ORDER

_LOCKING = re.compile(r" FOR UPDATE(?: SKIP LOCKED)?")
_NAME = r"[`\"](\w+)[`\"]"
_WRITTEN = re.compile(rf"\s*(?:UPDATE|DELETE FROM) {_NAME}")
_READ = re.compile(rf"(?:FROM|JOIN) {_NAME}")
_ADDED = re.compile(rf"\s*INSERT (?:IGNORE )?INTO {_NAME} \(([^)]*)\)")


class LockOrderChecker:
    """Tracker of the tables that the current transaction has locked, and of lock-order violations.

    The transaction that wraps a test is ignored. The next nested block counts as the transaction of
    the code under test.
    """

    def __init__(self) -> None:
        self.violations: list[str] = []
        self._held: list[str] = []
        self._locked: list[str] = []
        self._outer_depth = len(connection.atomic_blocks)

    def before_atomic(self) -> None:
        """Reset the held locks if the `transaction.atomic` block about to be entered is
        outermost.
        """
        if len(connection.atomic_blocks) == self._outer_depth:
            self._held, self._locked = [], []

    def __call__(self, execute: Callable, sql: str, params: Any, many: bool, context: Any) -> Any:
        """Check the locks that the statement takes, then execute it (a Django execute wrapper)."""
        if sql.startswith("SELECT") and "FOR UPDATE" not in sql:
            return execute(sql, params, many, context)
        if len(connection.atomic_blocks) > self._outer_depth:
            # The database decides the order of the locks within a single statement.
            models = {_label(table) for table in tables_locked_by(sql, params, many)}
            for model in sorted(models.intersection(ORDER), key=ORDER.index):
                self._lock(model, waits="SKIP LOCKED" not in sql)
            for model in models.intersection(GUARDED):
                self._require_guard(GUARDED[model], model)
            if added := _ADDED.match(sql):
                # Later references to this table are taken to point at the new row.
                self._held.append(_label(added[1]))
        if connection.vendor == "sqlite":
            sql = _LOCKING.sub("", sql)
        return execute(sql, params, many, context)

    def _require_guard(self, guard: str, model: str) -> None:
        if guard not in self._held and model not in self._held:
            self.violations.append(f"{model} without {guard}")

    def _lock(self, model: str, *, waits: bool) -> None:
        if model in self._held:
            return
        later = [held for held in self._locked if ORDER.index(held) > ORDER.index(model)]
        if waits and not EXCEPTIONS.get(model, frozenset()).issuperset(later):
            self.violations.append(f"{model} after {', '.join(later)}")
        self._held.append(model)
        self._locked.append(model)


@contextmanager
def lock_order_violations(monkeypatch: Any) -> Iterator[list[str]]:
    """Check this thread's transactions, and yield a list that collects lock-order violations."""
    checker = LockOrderChecker()
    enter, thread_id = transaction.Atomic.__enter__, threading.get_ident()

    def entering(block: transaction.Atomic) -> None:
        if threading.get_ident() == thread_id:
            checker.before_atomic()
        enter(block)

    monkeypatch.setattr(transaction.Atomic, "__enter__", entering)
    if connection.vendor == "sqlite":
        for feature in ("has_select_for_update", "has_select_for_update_skip_locked"):
            monkeypatch.setattr(connection.features, feature, True)
    with connection.execute_wrapper(checker):
        yield checker.violations


def tables_locked_by(sql: str, params: Any, many: bool = False) -> Iterator[str]:
    """Yield the tables in which the statement locks rows that other transactions may need."""
    written = _WRITTEN.match(sql)
    if written:
        yield written[1]
    elif "FOR UPDATE" in sql:
        yield from _READ.findall(sql)
    elif added := _ADDED.match(sql):
        rows = params if many else [params]
        yield from _parents_of_new(added[1], re.findall(_NAME, added[2]), rows)


def _parents_of_new(table: str, columns: Sequence[str], rows: Any) -> Iterator[str]:
    """Yield the tables that the inserted rows refer to. An insert locks the referenced rows."""
    parents = _references(table)
    for index, column in enumerate(columns):
        values = (value for row in rows for value in row[index :: len(columns)])
        if column in parents and any(value is not None for value in values):
            yield parents[column]


@cache
def _references(table: str) -> dict[str, str]:
    """Return a dict that maps each foreign key column of `table` to the referenced table."""
    return {
        field.column: field.related_model._meta.db_table
        for field in _models()[table]._meta.local_concrete_fields
        if field.remote_field and field.db_constraint
    }


@cache
def _models() -> dict[str, Any]:
    return {model._meta.db_table: model for model in apps.get_models(include_auto_created=True)}


def _label(table: str) -> str:
    return _models()[table]._meta.label if table in _models() else table
