"""Rebuilding the database from the tables of a backup.

The schema comes from this version's migrations, applied as far as the backup's were. The rows are
loaded into that schema, and the remaining migrations follow. A backup therefore contains no SQL,
and can be restored into any supported database.
"""

from __future__ import annotations

import gzip
import os
import sqlite3
from collections.abc import Iterator
from contextlib import closing, contextmanager
from enum import Enum, auto
from pathlib import Path

from django.apps import apps
from django.conf import settings
from django.contrib.contenttypes.models import ContentType
from django.core.management import call_command
from django.db import DatabaseError, OperationalError, connection
from django.db.migrations.executor import MigrationExecutor
from django.db.migrations.loader import MigrationLoader
from django.db.migrations.recorder import MigrationRecorder

from tournament.core.database import migration_journal
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import MasterSeat, Tournament
from tournament.processes.backup import destination, tables
from tournament.processes.backup.archive import BackupError
from tournament.processes.backup.guard import MARKER
from tournament.processes.backup.manifest import Manifest
from tournament.processes.migrate import create_tables

MAIN_TABLES = frozenset(model._meta.db_table for model in (User, Team, Tournament))
"""A site without rows in these tables counts as empty."""
_MIGRATIONS = "django_migrations"
_SSO_APPS = {"account": "allauth.account", "socialaccount": "allauth.socialaccount"}
_SSO_MIDDLEWARE = "allauth.account.middleware.AccountMiddleware"
_SQLITE_SUFFIXES = ("-wal", "-shm", "-journal", "")


class State(Enum):
    EMPTY = auto()  # no accounts, teams or tournaments, as after a site's first start
    IN_USE = auto()
    HALF_RESTORED = auto()
    DAMAGED = auto()  # an SQLite file that cannot be read


def state() -> State:
    try:
        names = tables.names()
        if MARKER in names:
            return State.HALF_RESTORED
        if names and _MIGRATIONS not in names:  # another program's database
            return State.IN_USE
        has_rows = any(map(_has_rows, [*MAIN_TABLES.intersection(names), *_later_tables()]))
    except DatabaseError as error:
        if is_damage(error):
            return State.DAMAGED
        raise
    return State.IN_USE if has_rows else State.EMPTY


def is_damage(error: DatabaseError) -> bool:
    return connection.vendor == "sqlite" and not isinstance(error, OperationalError)


@contextmanager
def migrations_for(manifest: Manifest) -> Iterator[None]:
    """Load the apps that the backup's migrations need. Raises BackupError for a newer backup.

    The single sign-on apps are normally loaded only while a provider is configured.
    """
    labels = {app for app, _ in manifest.migrations}
    needs_sso = bool(labels & set(_SSO_APPS)) and not apps.is_installed("allauth")
    if needs_sso:
        settings.MIDDLEWARE = [*settings.MIDDLEWARE, _SSO_MIDDLEWARE]  # allauth insists on it
        apps.set_installed_apps([*settings.INSTALLED_APPS, "allauth", *_SSO_APPS.values()])
    try:
        loader = MigrationLoader(None)
        known = set(loader.disk_migrations)
        known.update(key for one in loader.disk_migrations.values() for key in one.replaces)
        for app, name in manifest.migrations:
            if (app, name) not in known:
                raise BackupError(
                    f"The backup was made by a newer version of the site ({manifest.version}, "
                    f"with the migration {app}.{name}). Install that version or a later one."
                )
        yield
    finally:
        if needs_sso:
            apps.unset_installed_apps()
            settings.MIDDLEWARE = settings.MIDDLEWARE[:-1]


def rebuild(manifest: Manifest, folder: Path) -> list[str]:
    """Mark the database as incomplete, and replace its tables with those unpacked in `folder`.

    Return a warning for each unknown table that was skipped in the backup or dropped with its rows.
    """
    tables.run(f"CREATE TABLE IF NOT EXISTS {MARKER} (id INTEGER PRIMARY KEY)")
    later = _later_tables()
    warnings = [
        f"Removed the table {name} of a later version. Its rows are in the site's previous data."
        for name in filter(_has_rows, later)
    ]
    _drop_tables([*later, *filter(_belongs_to_site, tables.names())])
    create_schema(manifest)
    existing = set(tables.names())
    with connection.constraint_checks_disabled():
        for table in manifest.tables:
            if table.name in existing and _belongs_to_site(table.name):
                with gzip.open(folder / table.member) as lines:
                    tables.load(table, lines)
    ContentType.objects.clear_cache()
    call_command("migrate", verbosity=0)
    remaining = existing.intersection(tables.names())
    for table in manifest.tables:  # SQLite resets the counter of a table that a migration copies.
        if table.name in remaining:
            tables.raise_counter(table)
    MasterSeat.objects.update(owner="", lease_until=None, workers=0)
    return warnings + [
        f"The table {table.name} is not part of the site, so it was not restored. Its rows are in "
        f"{table.member} in the backup."
        for table in manifest.tables
        if table.name not in existing or not _belongs_to_site(table.name)
    ]


def create_schema(manifest: Manifest) -> None:
    """Create the tables as they were after the backup's migrations."""
    wanted = {(app, name) for app, name in manifest.migrations}
    executor = MigrationExecutor(connection)
    # Creating tables from the models is much faster, but gives the same schema only on SQLite.
    if connection.vendor == "sqlite" and wanted == set(executor.loader.disk_migrations):
        create_tables(executor.loader)
        return
    plan = executor.migration_plan(executor.loader.graph.leaf_nodes())
    executor.migrate([], [step for step in plan if (step[0].app_label, step[0].name) in wanted])


def mark_complete() -> None:
    if connection.vendor == "sqlite":
        tables.run("PRAGMA synchronous=FULL")
    tables.run(f"DROP TABLE {MARKER}")


def _belongs_to_site(table: str) -> bool:
    labels = {"django", *_SSO_APPS, *(config.label for config in apps.get_app_configs())}
    return table.partition("_")[0] in labels


def _later_tables() -> list[str]:
    """Return the tables of apps from a later version, which this version lacks.

    Those apps are known from the applied migrations. Any other unknown table is the operator's.
    """
    recorded = MigrationRecorder(connection).applied_migrations()
    labels = {app for app, _ in recorded}
    labels.update(
        one.partition(".")[0] for one in migration_journal.unfinished_migrations(connection)
    )
    prefixes = tuple(f"{label}_" for label in labels)
    return [one for one in tables.names() if one.startswith(prefixes) and not _belongs_to_site(one)]


def _has_rows(table: str) -> bool:
    return bool(tables.run(f"SELECT 1 FROM {tables.quoted(table)} LIMIT 1"))


def _drop_tables(names: list[str]) -> None:
    """Drop the tables. The migrations table goes last, as a repeated restore needs it."""
    with connection.constraint_checks_disabled():
        for name in sorted(names, key=lambda name: name == _MIGRATIONS):
            tables.run(f"DROP TABLE {tables.quoted(name)}")


@contextmanager
def sqlite_draft() -> Iterator[Path]:
    """Yield the path for a new SQLite database beside the site's, and delete it afterwards."""
    draft = Path(f"{_sqlite_file()}.restoring")
    _delete(draft, _SQLITE_SUFFIXES)
    try:
        draft.touch(0o600)
        yield draft
    finally:
        _delete(draft, _SQLITE_SUFFIXES)


@contextmanager
def connected_to(draft: Path) -> Iterator[None]:
    """Send all queries to another SQLite file. Data migrations use the default connection."""
    name = connection.settings_dict["NAME"]
    connection.close()
    connection.settings_dict["NAME"] = str(draft)
    try:
        yield
    finally:
        connection.close()
        connection.settings_dict["NAME"] = name


def copy_from(draft: Path) -> None:
    """Overwrite the site's SQLite database with the file `draft`, in one transaction."""
    tables.run("PRAGMA synchronous=FULL")
    with connection.wrap_database_errors, closing(sqlite3.connect(draft)) as source:
        source.backup(connection.connection)
    if tables.run("PRAGMA quick_check") != [("ok",)]:
        raise BackupError("The database differs from what was written. Check the disk.")


def replace_damaged(draft: Path, suffix: str) -> Path:
    """Replace the site's damaged SQLite file with `draft`, and return the old file's new path."""
    connection.close()
    file = _sqlite_file()
    for part in _SQLITE_SUFFIXES:
        if os.path.exists(f"{file}{part}"):
            os.link(f"{file}{part}", f"{file}{suffix}{part}")
    _delete(file, _SQLITE_SUFFIXES[:-1])
    draft.replace(file)
    destination.sync_folder(file.parent)
    return Path(f"{file}{suffix}")


def _sqlite_file() -> Path:
    return Path(connection.settings_dict["NAME"]).resolve()


def _delete(file: Path, suffixes: tuple[str, ...]) -> None:
    for suffix in suffixes:
        Path(f"{file}{suffix}").unlink(missing_ok=True)
