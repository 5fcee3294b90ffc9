"""`manage.py prune`: apply the retention period and delete the files that nothing needs."""

from __future__ import annotations

import logging
from argparse import SUPPRESS
from collections.abc import Sequence
from typing import Any

from django.conf import settings
from django.core.management.base import BaseCommand, CommandError, CommandParser

from pacman_engine.teams.upload.sizes import format_size
from tournament.core.database.status import pending_migrations
from tournament.core.errors import Refusal
from tournament.core.files import store
from tournament.core.plurals import counted
from tournament.processes.migrate import NEWER_DATABASE_ERROR, unknown_migrations
from tournament.processes.pruning.plan import File
from tournament.processes.pruning.sweep import Report, prune

log = logging.getLogger(__name__)

BLOCKED = "A backup, a restore or another prune is running. Try again when it has finished."
MAX_ERRORS_SHOWN = 5


class Command(BaseCommand):
    help = (
        "Free disk space: apply RETENTION_DAYS, then delete the stored files that nothing has "
        "needed for an hour. This is safe while the site runs. Use -v 2 to list every file."
    )
    requires_system_checks: list[str] = []

    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument(
            "--dry-run", action="store_true", help="show what would be deleted, and change nothing"
        )
        parser.add_argument(
            "--orphans",
            action="store_true",
            help="also delete stored files that the database has no record of, if they are more "
            "than a day old",
        )
        parser.add_argument(
            "--force",
            action="store_true",
            help="with --orphans, delete them even if the database seems to be wrong or old",
        )
        parser.add_argument("--periodic", action="store_true", help=SUPPRESS)  # for the master

    def handle(self, *args: Any, **options: Any) -> None:
        if options["force"] and not options["orphans"]:
            raise CommandError("--force can only be used with --orphans.", returncode=2)
        if problems := pending_migrations():
            raise CommandError(f"Nothing was pruned: {problems[0]}.", returncode=2)
        if unknown := unknown_migrations():  # Its new columns may refer to files.
            raise CommandError(NEWER_DATABASE_ERROR.format(unknown[0]), returncode=2)
        try:
            report = prune(
                dry_run=options["dry_run"],
                delete_orphans=options["orphans"],
                force=options["force"],
                is_periodic=options["periodic"],
            )
        except store.DeletionBlocked as error:
            if options["periodic"]:
                return
            raise CommandError(BLOCKED) from error
        except Refusal as error:
            raise CommandError(str(error), returncode=2) from error
        if options["periodic"]:
            _log(report)
        elif options["verbosity"]:
            self._print(report, dry_run=options["dry_run"], with_names=options["verbosity"] > 1)
        if report.errors:
            failed = f"Could not delete {counted(len(report.errors), 'file')}:"
            raise CommandError("\n  ".join([failed, *report.errors[:MAX_ERRORS_SHOWN]]))

    def _print(self, report: Report, *, dry_run: bool, with_names: bool) -> None:
        write = self.stdout.write
        deleted = "Would delete" if dry_run else "Deleted"
        if settings.RETENTION_DAYS is None:
            write("Retention is off, because RETENTION_DAYS is not set.")
        else:
            period = f"Retention ({counted(settings.RETENTION_DAYS, 'day')})"
            verb = "would remove" if dry_run else "removed"
            removed = f"{verb} the replays, logs and GIFs of {report.expired}"
            write(f"{period}: {removed if report.expired else 'nothing has expired'}.")
        if report.deleted:
            write(f"{deleted} {_total(report.deleted)}:")
            self._print_kinds(report.deleted, with_names)
        elif not report.errors:
            write("No files are due for deletion.")
        if report.waiting:
            verb = "would be" if dry_run else "will be"
            write(f"{_total(report.waiting)} {verb} deleted after a one-hour grace period:")
            self._print_kinds(report.waiting, with_names)
        if report.sessions:
            write(f"{deleted} {counted(report.sessions, 'expired session')}.")
        if report.orphans:
            write(
                f"{'Would keep' if dry_run else 'Kept'} {_total(report.orphans)} that the database "
                "has no record of. If this is the site's current database, --orphans deletes them."
            )
            if with_names:
                self._print_kinds(report.orphans, with_names)
        if dry_run:
            write("This was a dry run. Nothing was changed.")

    def _print_kinds(self, files: Sequence[File], with_names: bool) -> None:
        for kind in sorted({file.kind for file in files}):
            own = [file for file in files if file.kind == kind]
            size = format_size(sum(file.size for file in own))
            self.stdout.write(f"  {kind:<26}{len(own):>9,}{size:>11}")
            for file in sorted(own) if with_names else ():
                self.stdout.write(f"    {file.name}  {format_size(file.size)}")


def _total(files: Sequence[File]) -> str:
    count = f"{len(files):,} file{'' if len(files) == 1 else 's'}"
    return f"{count} ({format_size(sum(file.size for file in files))})"


def _log(report: Report) -> None:
    if report.expired:
        log.info("Retention removed the replays, logs and GIFs of %s", report.expired)
    if report.deleted:
        log.info("Pruning deleted %s", _total(report.deleted))
