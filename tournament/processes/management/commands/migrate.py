"""`manage.py migrate`: Django's command, made safe to stop or kill on MySQL and MariaDB too."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from typing import Any

from django.core.management.base import CommandError
from django.core.management.commands import migrate
from django.db import DatabaseError, connections

from tournament.core.database import leftover_tables, migration_journal
from tournament.processes.deferred_stop import DeferredStop

_LOCK = "CONCAT('migrate-', SHA2(DATABASE(), 224))"
# The options with which the command does not create every missing table.
_PARTIAL_RUNS = ("app_label", "fake", "fake_initial", "plan", "check_unapplied", "prune")
_UNEXPECTED_SCHEMA = (
    "The migration {migration} does not fit the database's tables ({reason}). An earlier version "
    "of the site may have been stopped during this migration. If the site has data, run `manage.py "
    "restore --overwrite FILE` with your newest backup. If the site is new, drop the database "
    "{database} and create it again. Then start the site."
)


class Command(migrate.Command):
    stealth_options = ("on_migration",)
    """`on_migration` is a function that is called with each migration before it is applied."""

    def handle(self, *args: Any, **options: Any) -> None:
        self._connection = connections[options["database"]]
        self._on_migration = options.get("on_migration") or (lambda migration: None)
        self._migration = None
        with DeferredStop() as self._stop:
            if self._connection.vendor != "mysql":
                super().handle(*args, **options)
                return
            with self._lock(), self._explained_errors(), ExitStack() as self._journal:
                migration_journal.remove_if_unused(self._connection)
                if not any(options[name] for name in _PARTIAL_RUNS):
                    self._remove_leftovers()
                super().handle(*args, **options)

    def _remove_leftovers(self) -> None:
        for table in leftover_tables.find(self._connection):
            copy = leftover_tables.remove(self._connection, table)
            rows = f"Its rows are now in {copy}, which you can drop." if copy else "It was empty."
            self.stderr.write(f"Removed the table {table}, which a later version had left. {rows}")

    def migration_progress_callback(
        self, action: str, migration: Any = None, fake: bool = False
    ) -> None:
        if action in ("apply_start", "unapply_start"):
            if self._stop.is_requested:
                self.stderr.write(
                    f"Stopped before the migration {migration}. It is safe to start again."
                )
                self._stop.stop_if_requested()
            self._migration = migration
            self._on_migration(migration)
        if self._connection.vendor == "mysql":
            if action == "apply_start":
                self._journal.enter_context(
                    migration_journal.journalled(self._connection, migration)
                )
            elif action == "apply_success":
                self._journal.close()
                self._migration = None
                migration_journal.remove_if_unused(self._connection)
        super().migration_progress_callback(action, migration, fake)

    @contextmanager
    def _lock(self) -> Iterator[None]:
        """Hold MySQL's migration lock. A killed process holds it until its last statement ends."""
        if not self._select(f"GET_LOCK({_LOCK}, 0)"):
            self.stderr.write("Waiting for another migration of this database to finish")
            while not self._select(f"GET_LOCK({_LOCK}, 1)"):
                self._stop.stop_if_requested()
        try:
            yield
        finally:
            with suppress(DatabaseError):  # A lost connection has lost its lock too.
                self._select(f"RELEASE_LOCK({_LOCK})")

    def _select(self, expression: str) -> Any:
        with self._connection.cursor() as cursor:
            cursor.execute(f"SELECT {expression}")
            return cursor.fetchone()[0]

    @contextmanager
    def _explained_errors(self) -> Iterator[None]:
        try:
            yield
        except DatabaseError as error:
            if self._migration is None or not migration_journal.means_already_done(error):
                raise
            message = _UNEXPECTED_SCHEMA.format(
                migration=self._migration,
                reason=error.args[-1],
                database=self._connection.settings_dict["NAME"],
            )
            raise CommandError(message, returncode=2) from error
