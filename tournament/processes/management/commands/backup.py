"""`manage.py backup FILE`: save the database, stored files, runtime images and keys in one file."""

from __future__ import annotations

import sys
from pathlib import Path
from typing import Any

from django.conf import settings
from django.core.management.base import BaseCommand, CommandError, CommandParser
from django.db import connection
from django.template.defaultfilters import pluralize

from tournament.core.database.migration_journal import unfinished_migrations
from tournament.core.files.disk import size_text
from tournament.core.plurals import counted
from tournament.processes.backup import creation
from tournament.processes.backup.command import STREAM, reported_errors


class Command(BaseCommand):
    help = (
        "Save the database, the stored files, the runtime images and the keys in one file, and "
        "verify it. The site can keep running. Exits with status 1 if the backup was saved without "
        "some missing or damaged files, and with status 2 if no backup was saved."
    )
    requires_system_checks: list[str] = []

    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument(
            "file", metavar="FILE", help="the tar file to create or replace; - for standard output"
        )

    def handle(self, *args: Any, file: str, **options: Any) -> None:
        if unfinished := unfinished_migrations(connection):
            raise CommandError(
                f"The migration {min(unfinished)} is unfinished, so a backup could not be restored."
                " Run `manage.py migrate` first.",
                returncode=2,
            )
        if file == STREAM:
            if sys.stdout.isatty():
                raise CommandError("Redirect standard output to a file or a pipe.", returncode=2)
            with reported_errors(f"{settings.VAR} or standard output"):
                report = creation.back_up_to_stream(sys.stdout.buffer)
        else:
            if file.endswith("/"):
                raise CommandError(f"Name a file, such as {file}contest.tar.", returncode=2)
            with reported_errors(file):
                report = creation.back_up(Path(file))
        if options["verbosity"]:
            output = self.stderr if file == STREAM else self.stdout
            output.write(_summary("the backup" if file == STREAM else file, report), str)
            for note in report.notes:
                output.write(f"note: {note}", str)
        for problem in report.problems:
            self.stderr.write(f"warning: {problem}")
        if report.problems:
            raise SystemExit(1)


def _summary(name: str, report: creation.Report) -> str:
    return (
        f"Saved and verified {name} ({size_text(report.size)}): {report.rows:,} database rows, "
        f"{report.files:,} stored file{pluralize(report.files)} and "
        f"{counted(report.images, 'runtime image')}."
    )
