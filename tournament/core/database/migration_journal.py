"""A journal that lets an interrupted migration continue on MySQL and MariaDB.

These databases cannot roll back changes to the schema. Each step of a migration is therefore
recorded before it runs. After an interruption, Django runs the migration again from its start, and
the recorded steps are skipped. The last recorded statement may or may not have run, so it is
repeated, and an error that means "already done" is accepted.

Django derives some statements from a table's current constraints. These look-ups are recorded too,
so that the second run derives the same statements.
"""

from __future__ import annotations

import copy
import json
import re
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import partial
from typing import Any

from django.db import DatabaseError
from django.db.migrations import Migration, RunPython
from django.db.migrations.recorder import MigrationRecorder

TABLE = "django_migration_journal"
MARKER_APP = "unfinished migration"
"""App of a row in Django's migration table, without which the journal is not trusted.

Loading an SQL dump replaces that table but leaves the journal behind.
"""
_STATEMENT, _CODE, _LOOKUP = "statement", "code", "lookup"
# Error codes for a table, column, index or constraint that already exists or no longer exists.
_ALREADY_DONE = frozenset({1050, 1051, 1054, 1060, 1061, 1091, 1146, 1176, 1826, 3821, 3822, 3940})
_CANNOT_CREATE_TABLE, _DUPLICATE_FOREIGN_KEY = 1005, "errno: 121"


def means_already_done(error: DatabaseError) -> bool:
    code = error.args[0] if error.args else None
    is_duplicate = code == _CANNOT_CREATE_TABLE and _DUPLICATE_FOREIGN_KEY in str(error)
    return code in _ALREADY_DONE or is_duplicate


def unfinished_migrations(connection: Any) -> set[str]:
    """Return the migrations that have been started but not finished, as "APP.NAME"."""
    applied = MigrationRecorder(connection).applied_migrations()
    started = {name for app, name in applied if app == MARKER_APP}
    return started - {f"{app}.{name}" for app, name in applied}


def created_tables(connection: Any) -> set[str]:
    """Return the tables that the unfinished migrations have created, or may have."""
    unfinished = unfinished_migrations(connection)
    if not unfinished or TABLE not in connection.introspection.table_names():
        return set()
    with connection.cursor() as cursor:
        cursor.execute(f"SELECT migration, step FROM {TABLE}")
        steps = [step for migration, step in cursor.fetchall() if migration in unfinished]
    return {found[1] for step in steps if (found := re.match(r"CREATE TABLE `(\w+)`", step))}


def remove_if_unused(connection: Any) -> None:
    unfinished, recorder = unfinished_migrations(connection), MigrationRecorder(connection)
    if recorder.has_table():
        recorder.migration_qs.filter(app=MARKER_APP).exclude(name__in=unfinished).delete()
    if not unfinished and TABLE in connection.introspection.table_names():
        with connection.cursor() as cursor:
            cursor.execute(f"DROP TABLE {TABLE}")


@contextmanager
def journalled(connection: Any, migration: Migration) -> Iterator[None]:
    """Record the steps of `migration` while it is applied, and skip those of an earlier attempt."""
    journal = _Journal(connection, str(migration))

    class SchemaEditor(connection.SchemaEditorClass):  # type: ignore[misc]
        def execute(self, sql: object, params: Any = ()) -> None:
            journal.run_statement(str(sql), partial(super().execute, sql, params))

    migration.operations = [
        _with_code(one, partial(journal.run_code, str(place), one.code))
        if isinstance(one, RunPython)
        else one
        for place, one in enumerate(migration.operations)
    ]
    introspection = connection.introspection
    introspection.get_constraints = partial(journal.look_up, introspection.get_constraints)
    connection.SchemaEditorClass = SchemaEditor
    try:
        yield
    finally:
        del connection.SchemaEditorClass, introspection.get_constraints


def _with_code(operation: RunPython, code: Callable[..., None]) -> RunPython:
    operation = copy.copy(operation)
    operation.code = code
    return operation


class _Journal:
    def __init__(self, connection: Any, migration: str) -> None:
        self._connection, self._migration = connection, migration
        self._query(
            f"CREATE TABLE IF NOT EXISTS {TABLE} (id INTEGER AUTO_INCREMENT PRIMARY KEY, "
            "migration VARCHAR(255), kind VARCHAR(10), step LONGTEXT, result LONGTEXT)"
        )
        if migration not in unfinished_migrations(connection):
            self._query(f"DELETE FROM {TABLE} WHERE migration = %s", migration)
            MigrationRecorder(connection).record_applied(MARKER_APP, migration)
        rows = self._query(
            f"SELECT kind, step, result FROM {TABLE} WHERE migration = %s ORDER BY id", migration
        )
        self._lookups: dict[str, list[Any]] = defaultdict(list)
        for kind, table, result in rows:
            if kind == _LOOKUP:
                self._lookups[table].append(json.loads(result))
        steps = [(kind, step) for kind, step, _ in rows if kind != _LOOKUP]
        self._recorded = Counter(steps)
        # A row without a result was written before its statement ran.
        self._uncertain = {step for kind, step, result in rows if kind == _STATEMENT and not result}

    def run_statement(self, sql: str, execute: Callable[[], None]) -> None:
        is_recorded = self._take(_STATEMENT, sql)
        if is_recorded and (self._recorded[_STATEMENT, sql] or sql not in self._uncertain):
            return
        if not is_recorded:
            self._record(_STATEMENT, sql, "")
        pending = "migration = %s AND result = '' AND step = %s"
        try:
            execute()
        except DatabaseError as error:
            if not (is_recorded and means_already_done(error)):
                with suppress(DatabaseError):  # If the connection is lost, it stays uncertain.
                    self._query(f"DELETE FROM {TABLE} WHERE {pending}", self._migration, sql)
                raise
        self._query(f"UPDATE {TABLE} SET result = 'done' WHERE {pending}", self._migration, sql)

    def run_code(self, place: str, code: Callable[..., None], *arguments: Any) -> None:
        """Run the `RunPython` function `code`, unless an earlier attempt already has.

        `place` is its index in the migration. Its changes and its journal row share a transaction.
        """
        if not self._take(_CODE, place):
            code(*arguments)
            self._record(_CODE, place, "done")

    def look_up(self, get_constraints: Callable[[Any, str], Any], cursor: Any, table: str) -> Any:
        if self._lookups[table]:
            return self._lookups[table].pop(0)
        constraints = get_constraints(cursor, table)
        self._record(_LOOKUP, table, json.dumps(constraints))
        return constraints

    def _take(self, kind: str, step: str) -> bool:
        """Return True if an earlier attempt recorded `step`. Each record matches only one call."""
        if not self._recorded[kind, step]:
            return False
        self._recorded[kind, step] -= 1
        return True

    def _record(self, kind: str, step: str, result: str) -> None:
        insert = f"INSERT INTO {TABLE} (migration, kind, step, result) VALUES (%s, %s, %s, %s)"
        self._query(insert, self._migration, kind, step, result)

    def _query(self, sql: str, *parameters: str) -> list[Any]:
        with self._connection.cursor() as cursor:
            cursor.execute(sql, parameters)
            return list(cursor.fetchall())
