"""Database migration at start-up, which rejects a database from a newer version of the site."""

from __future__ import annotations

import sqlite3
from collections.abc import Callable
from contextlib import closing
from itertools import count
from pathlib import Path

from django.apps import apps
from django.core.management import call_command
from django.core.management.base import CommandError
from django.core.management.sql import emit_post_migrate_signal
from django.db import connection
from django.db.migrations import Migration
from django.db.migrations.executor import MigrationExecutor
from django.db.migrations.loader import MigrationLoader
from django.db.migrations.recorder import MigrationRecorder

from tournament.core.plurals import counted

NEWER_DATABASE_ERROR = (
    "This database has been upgraded by a newer version of the site (unknown migrations: {})."
)
NEWER_DATABASE_HINT = (
    "Install the newer version again, or restore the backup from before the upgrade."
)
_NEW_DATABASE_STEP = 20  # migrations per progress message


def unknown_migrations() -> list[str]:
    """Return the names of applied migrations that this version of the site does not contain."""
    loader = MigrationLoader(connection)
    known = set(loader.disk_migrations)
    for migration in loader.disk_migrations.values():
        known.update(migration.replaces)
    applied = set(loader.applied_migrations) - known
    return sorted(f"{app}.{name}" for app, name in applied if app in loader.migrated_apps)


def bring_up_to_date(write: Callable[[str], object]) -> None:
    """Apply pending migrations, first making a backup copy if the database is an SQLite file.

    `write` receives progress messages, including the path of the copy. Raises `CommandError` if a
    newer version of the site has migrated the database.
    """
    if unknown := unknown_migrations():
        raise CommandError(
            f"{NEWER_DATABASE_ERROR.format(unknown[0])} {NEWER_DATABASE_HINT}", returncode=2
        )
    executor = MigrationExecutor(connection)
    plan = executor.migration_plan(executor.loader.graph.leaf_nodes())
    is_new = not executor.loader.applied_migrations
    if plan and not is_new:
        if connection.vendor == "sqlite":
            write(f"Saved a copy of the database as {_back_up_sqlite(plan[0][0].name)}")
        write(f"Upgrading the database: applying {counted(len(plan), 'migration')}")
    numbers = count(1)

    def show_progress(migration: Migration) -> None:
        number = next(numbers)
        if not is_new:
            write(f"Applying {migration} ({number} of {len(plan)})")
        elif number % _NEW_DATABASE_STEP == 1:
            write(f"Creating the database's tables ({number} of {len(plan)})")

    call_command("migrate", verbosity=0, on_migration=show_progress)


def prepare_quickly(write: Callable[[str], object]) -> None:
    """Bring the database up to date, like `bring_up_to_date` but several seconds faster.

    An empty SQLite database gets its tables directly from the models. Nothing is done for a
    database that is already up to date.
    """
    loader = MigrationLoader(connection)
    if connection.vendor == "sqlite" and not connection.introspection.table_names():
        create_tables(loader)
    elif set(loader.applied_migrations) != set(loader.disk_migrations):
        bring_up_to_date(write)


def create_tables(loader: MigrationLoader) -> None:
    """Create all tables and initial rows in one transaction, and mark all migrations as applied."""
    record = MigrationRecorder.Migration
    with connection.schema_editor() as editor:
        editor.create_model(record)
        for model in apps.get_models():
            editor.create_model(model)
        record.objects.bulk_create(
            record(app=app, name=name) for app, name in loader.disk_migrations
        )
        emit_post_migrate_signal(0, False, connection.alias)


def _back_up_sqlite(first_migration: str) -> Path:
    """Copy the SQLite file within its folder, unless the copy exists, and return the copy's path.

    The copy is named after `first_migration`, the first one that is about to be applied.
    """
    original = Path(connection.settings_dict["NAME"])
    copy = original.with_name(f"{original.stem}-before-{first_migration}{original.suffix}")
    if not copy.exists():
        unfinished = copy.with_name(f"new-{copy.name}")
        connection.ensure_connection()
        with closing(sqlite3.connect(unfinished)) as target:
            connection.connection.backup(target)
        unfinished.replace(copy)
    return copy
