"""A decorator for fixtures that are expensive to build, such as a played tournament."""

from __future__ import annotations

import pickle
import shutil
from dataclasses import dataclass
from datetime import datetime
from functools import cache, wraps
from pathlib import Path

from django.conf import settings
from django.db import connection
from django.utils import timezone


def built_once(build):
    """Run a fixture once in each process, and give later tests a copy of what it stored.

    The copy has the rows, the files, the return value and, if the fixture requests `clock`, the
    time. A fixture that changes anything else, such as settings, must not use this. It is built
    again if other rows were created before it, and always on a database server. Without `clock`,
    the copy's timestamps can be minutes old.
    """
    copies = {}

    @wraps(build)
    def fixture(**fixtures):
        if connection.vendor != "sqlite":
            return build(**fixtures)
        before = _all_rows()
        key = _key(before)
        if key in copies:
            return copies[key].restore(fixtures.get("clock"))
        value = build(**fixtures)
        copies[key] = _Copy.of(value, before)
        return value

    return fixture


@dataclass(frozen=True)
class _Copy:
    value: bytes
    deleted: dict[str, list[tuple]]
    written: dict[str, list[tuple]]
    files: Path
    now: datetime

    @classmethod
    def of(cls, value, before):
        after = _all_rows()
        files = shutil.copytree(settings.VAR, f"{settings.VAR}-copy")
        deleted = {table: [*before[table] - after[table]] for table in after}
        written = {table: [*after[table] - before[table]] for table in after}
        return cls(pickle.dumps(value), deleted, written, Path(files), timezone.now())

    def restore(self, clock):
        database = connection.connection
        database.execute("SAVEPOINT restore")  # Foreign keys are checked only at the end.
        for table, rows in self.deleted.items():
            database.executemany(f'DELETE FROM "{table}" WHERE rowid = ?', [r[:1] for r in rows])
        for table, rows in self.written.items():
            if rows:
                places = ", ".join("?" * (len(rows[0]) - 1))
                insert = f'INSERT INTO "{table}" VALUES ({places})'
                database.executemany(insert, [row[1:] for row in sorted(rows)])
        database.execute("RELEASE restore")
        shutil.copytree(self.files, settings.VAR, dirs_exist_ok=True)
        if clock:
            clock.move_to(self.now, tick=False)
        return pickle.loads(self.value)


def _key(rows):
    """Return a key that differs if other fixtures have run, or have run in another order."""
    names = "SELECT id, username FROM accounts_user UNION ALL SELECT id, name FROM agents_team"
    keys = ((table, row[0]) for table in rows for row in rows[table])
    return frozenset([*keys, *connection.connection.execute(names)])


def _all_rows():
    """Return every table's rows, each with its `rowid` first."""
    connection.ensure_connection()
    return {table: set(connection.connection.execute(query)) for table, query in _queries().items()}


@cache
def _queries():
    queries = {}
    for table in connection.introspection.table_names():
        if table not in ("auth_permission", "django_content_type", "django_migrations"):
            columns = connection.connection.execute(f'PRAGMA table_info("{table}")')
            # A unary plus keeps the driver from converting the stored value.
            values = ", ".join(f'+"{column[1]}"' for column in columns)
            queries[table] = f'SELECT rowid, {values} FROM "{table}"'
    return queries
