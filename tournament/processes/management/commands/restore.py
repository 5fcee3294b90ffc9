"""`manage.py restore FILE`: replace the site's data with a backup."""

from __future__ import annotations

import shutil
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from tempfile import TemporaryFile
from typing import IO, Any

from django.conf import settings
from django.core.management.base import BaseCommand, CommandError, CommandParser

from tournament.processes.backup import restoration
from tournament.processes.backup.archive import CHUNK
from tournament.processes.backup.command import STREAM, reported_errors


class Command(BaseCommand):
    help = (
        "Verify a file made by `backup`, and restore the site from it. A running site is "
        "unavailable while its database is replaced. If the command is interrupted, run it again."
    )
    requires_system_checks: list[str] = []

    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument("file", metavar="FILE", help="the backup; - for standard input")
        parser.add_argument(
            "--overwrite",
            action="store_true",
            help="replace a site that already has data, after saving that data in VAR_DIR",
        )

    def handle(self, *args: Any, file: str, overwrite: bool, **options: Any) -> None:
        self._is_quiet = not options["verbosity"]
        with reported_errors(settings.VAR), _opened(file) as source:
            warnings = restoration.restore(source, overwrite=overwrite, write=self._write)
        for warning in warnings:
            self.stderr.write(f"warning: {warning}")
        self._write("Restored and verified the site.")

    def _write(self, line: str) -> None:
        if not self._is_quiet:
            self.stdout.write(line)
            self.stdout.flush()


@contextmanager
def _opened(name: str) -> Iterator[IO[bytes]]:
    """Open the backup. A pipe is copied to a temporary file, because the backup is read twice."""
    if name == STREAM and sys.stdin.isatty():
        raise CommandError("Redirect standard input from a backup.", returncode=2)
    with open(0 if name == STREAM else name, "rb", CHUNK, closefd=name != STREAM) as source:
        if source.seekable():
            yield source
            return
        with TemporaryFile(dir=settings.VAR) as copy:
            shutil.copyfileobj(source, copy, CHUNK)
            yield copy
