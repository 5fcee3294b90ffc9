"""The entry point of the `run` command, which reports every expected error as one message."""

from __future__ import annotations

import io
import json
import signal
import sys
from collections.abc import Sequence
from dataclasses import replace

from django.core.exceptions import ImproperlyConfigured
from django.core.management.base import CommandError
from django.db import DatabaseError

from pacman_engine.text_decoding import NotUnicode
from tournament.classroom.marks.doubts import scheme_doubts
from tournament.classroom.submission_downloads.contents import DownloadError
from tournament.classroom.submission_downloads.listing import as_json
from tournament.core.code_pages import request_for_encoding
from tournament.core.errors import Refusal
from tournament.processes.run import output
from tournament.processes.run.advice import rules_notes
from tournament.processes.run.django_setup import set_up_django
from tournament.processes.run.errors import DISK_FULL, RESUME, RunError, is_disk_full
from tournament.processes.run.game import read_library
from tournament.processes.run.marks_check import check_marks
from tournament.processes.run.options import Options, parse_options
from tournament.processes.run.private_folder import claim_folders
from tournament.processes.run.references import read_references
from tournament.processes.run.starter_code import read_starter_code
from tournament.processes.run.submissions import read_submissions
from tournament.web.static_report.folder import FolderError

FAILED = 2
INTERRUPTED = 130
_EXPECTED = (RunError, DownloadError, FolderError, Refusal, CommandError, ImproperlyConfigured)


def main(arguments: Sequence[str], *, program: str) -> int:
    """Run the command and return its exit code. Django must not have been set up yet."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(errors="backslashreplace")  # for names that the locale lacks
    try:
        options = parse_options(arguments, program)
        return _dry_run(options) if options.dry_run else _run(options)
    except KeyboardInterrupt:
        print(f"\nStopped. {RESUME}", file=sys.stderr)
        return INTERRUPTED
    except (*_EXPECTED, NotUnicode, OSError, DatabaseError) as error:
        if "--traceback" in arguments:
            raise
        output.write(f"{program}: {_describe(error)}", file=sys.stderr)
        return FAILED


def _dry_run(options: Options) -> int:
    _, options = read_library(options)
    download = read_submissions(options)
    check_marks(options, {team.name: team.baseline for team in download.teams})
    doubts = scheme_doubts(options.marks.scheme) if options.marks else []
    notes = (
        *download.warnings,
        *rules_notes(download, options),
        *doubts,
        *read_references(options).notes,
        *read_starter_code(options).notes,
    )
    download = replace(download, warnings=notes)
    if options.json:
        print(json.dumps(as_json(download), indent=1))
    else:
        output.write(*output.download_lines(download), *output.team_lines(download.teams))
        output.write(*output.unused_lines(download), *output.skipped_lines(download.skipped))
    return 0


def _run(options: Options) -> int:
    for path in options.submissions:
        if not path.exists():  # A typo must not leave a new private folder behind.
            raise RunError(f"{path} does not exist.")
    _, (library, options) = options.rules, read_library(options)  # Both can raise RunError.
    references, starter_code = read_references(options), read_starter_code(options)
    with claim_folders(options.out.resolve(), options.private_folder) as folder:
        set_up_django(options, folder)

        from tournament.processes.run.steps import run_tournament

        return run_tournament(options, library, folder, references, starter_code)


def _describe(error: Exception) -> str:
    if is_disk_full(error):
        return DISK_FULL
    if isinstance(error, NotUnicode):
        return request_for_encoding(error, "--encoding")
    if isinstance(error, OSError):
        subject = f"Cannot use {error.filename}: " if error.filename else ""
        return f"{subject}{error.strerror or error}."
    if isinstance(error, DatabaseError):
        return (
            f"Cannot use the database in the private folder: {error}. Check the disk for free "
            f"space and errors. {RESUME}"
        )
    return str(error)
