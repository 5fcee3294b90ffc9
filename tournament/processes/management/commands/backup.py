"""`manage.py backup FILE`: save the database, stored files, runtime images and keys in one file."""

from __future__ import annotations

import sys
from pathlib import Path
from typing import Any

from django.conf import settings
from django.core.management.base import BaseCommand, CommandError, CommandParser
from django.template.defaultfilters import pluralize

from pacman_engine.teams.upload.sizes import format_size
from tournament.core.plurals import counted
from tournament.processes.backup import creation, nightly
from tournament.processes.backup.archive import CHUNK
from tournament.processes.backup.command import STREAM, reported_errors


class Command(BaseCommand):
    help = (
        "Save the database, the stored files, the runtime images and the keys in one file, and "
        "verify it. The site can keep running. Exits with status 1 if the backup was saved without "
        "some missing or damaged files, and with status 2 if no backup was saved."
    )
    requires_system_checks: list[str] = []

    def add_arguments(self, parser: CommandParser) -> None:
        target = parser.add_mutually_exclusive_group(required=True)
        target.add_argument(
            "file",
            metavar="FILE",
            nargs="?",
            help="the tar file to create or replace; - for standard output",
        )
        target.add_argument(
            "--nightly",
            action="store_true",
            help="save today's backup in BACKUP_DIR and keep the newest BACKUP_KEEP, as the master "
            "process does every night",
        )

    def handle(self, *args: Any, file: str | None, **options: Any) -> None:
        if file is None:
            with reported_errors(settings.VAR):
                path, report = nightly.back_up()
            name = str(path)
        elif file == STREAM:
            name, report = "the backup", _to_standard_output()
        else:
            name, report = file, _to_file(file)
        if options["verbosity"]:
            output = self.stderr if file == STREAM else self.stdout
            output.write(_summary(name, report), str)
            for note in report.notes:
                output.write(f"note: {note}", str)
        for problem in report.problems:
            self.stderr.write(f"warning: {problem}")
        if report.problems:
            raise SystemExit(1)


def _to_file(file: str) -> creation.Report:
    if file.endswith("/"):
        raise CommandError(f"Name a file, such as {file}contest.tar.", returncode=2)
    with reported_errors(file):
        creation.check_migrations()
        return creation.back_up(Path(file))


def _to_standard_output() -> creation.Report:
    if sys.stdout.isatty():
        raise CommandError("Redirect standard output to a file or a pipe.", returncode=2)
    # After a broken pipe, data left in the buffer of `sys.stdout` would change the exit status.
    with (
        reported_errors(f"{settings.VAR} or standard output"),
        open(sys.stdout.fileno(), "wb", CHUNK, closefd=False) as stream,
    ):
        creation.check_migrations()
        return creation.back_up_to_stream(stream)


def _summary(name: str, report: creation.Report) -> str:
    return (
        f"Saved and verified {name} ({format_size(report.size)}): {report.rows:,} database rows, "
        f"{report.files:,} stored file{pluralize(report.files)} and "
        f"{counted(report.images, 'runtime image')}."
    )
