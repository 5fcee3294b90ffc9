"""Tables on MySQL and MariaDB that exist although the migration that creates them is pending.

They remain when an older SQL dump is loaded, or after a restore by a version that did not know
them. Their rows refer to data that has been replaced, so the site must not use them. The rows are
copied to another table, because only the operator can tell whether they are still needed.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from django.db.backends.utils import truncate_name
from django.db.migrations import AddField, CreateModel, Migration
from django.db.migrations.loader import MigrationLoader
from django.utils import timezone

from . import migration_journal

_SITE_APP = "accounts"


def find(connection: Any) -> list[str]:
    """Return tables that exist before their migration has run. Return [] for a new site."""
    loader = MigrationLoader(connection)
    if not any(app == _SITE_APP for app, _ in loader.applied_migrations):
        return []
    pending, applied = set[str](), migration_journal.created_tables(connection)
    for key, migration in loader.graph.nodes.items():
        (applied if key in loader.applied_migrations else pending).update(_created_by(migration))
    return sorted((pending - applied).intersection(connection.introspection.table_names()))


def remove(connection: Any, table: str) -> str | None:
    """Drop a table after copying any rows to a new one. Return the new table's name, or None."""
    quote, copy = connection.ops.quote_name, None
    with connection.constraint_checks_disabled(), connection.cursor() as cursor:
        if cursor.execute(f"SELECT 1 FROM {quote(table)} LIMIT 1"):  # noqa: S608
            name = f"leftover_{timezone.now():%Y%m%d%H%M%S}_{table}"
            copy = truncate_name(name, connection.ops.max_name_length())
            # A renamed table would keep its foreign keys, whose names the migration needs.
            cursor.execute(f"CREATE TABLE {quote(copy)} LIKE {quote(table)}")
            cursor.execute(f"INSERT INTO {quote(copy)} SELECT * FROM {quote(table)}")  # noqa: S608
        cursor.execute(f"DROP TABLE {quote(table)}")
    return copy


def _created_by(migration: Migration) -> Iterator[str]:
    for operation in migration.operations:
        if isinstance(operation, CreateModel):
            default = f"{migration.app_label}_{operation.name.lower()}"
            table, fields = operation.options.get("db_table", default), operation.fields
            if operation.options.get("managed", True) and not operation.options.get("proxy"):
                yield table
        elif isinstance(operation, AddField):
            table = f"{migration.app_label}_{operation.model_name.lower()}"
            fields = [(operation.name, operation.field)]
        else:
            continue
        for name, field in fields:
            if field.many_to_many and not getattr(field.remote_field, "through", None):
                yield f"{table}_{name}"
