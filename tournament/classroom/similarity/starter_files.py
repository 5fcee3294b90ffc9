"""Reading the starter code that staff give to the similarity check. It needs no database."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from pacman_engine.teams.upload.sizes import format_size
from pacman_engine.teams.upload.strip_literals import source_text
from pacman_engine.teams.upload.unzip import Limits
from tournament.classroom.submission_downloads.code_files import read_code
from tournament.classroom.submission_downloads.contents import DownloadError
from tournament.classroom.submission_downloads.discovery import Discovery
from tournament.classroom.submission_downloads.formats import teams
from tournament.classroom.submission_downloads.limits import DownloadLimits, Usage
from tournament.classroom.submission_downloads.reader import list_path
from tournament.core.plurals import listed

from .fingerprints import fingerprints_of

MAX_BYTES = 2_000_000
"""Fingerprints are stored in one row, and read for every comparison."""


class StarterFiles(NamedTuple):
    """Starter code that was read. `files` has its paths, and `notes` name what was unreadable."""

    fingerprints: frozenset[int]
    files: list[str]
    notes: list[str]


def read_starter_files(path: Path, exclude: Sequence[Path] = ()) -> StarterFiles:
    """Read every Python file in a file, folder or archive. Raises DownloadError."""
    limits = DownloadLimits()
    root = list_path(path, exclude, Discovery(Usage(limits), Limits().upload_bytes))
    code = read_code(teams.submission(root, root.members()), Usage(limits))
    if sum(map(len, code.sources.values())) > MAX_BYTES:
        raise DownloadError(
            f"{root.name} has over {format_size(MAX_BYTES)} of Python code. Give only the files "
            "that students start from."
        )
    found = fingerprints_of({name: source_text(data) for name, data in code.sources.items()})
    unread = listed([f"{one.path} ({one.reason.rstrip('.')})" for one in code.unread])
    notes = [f"Not read as starter code: {unread}."] if unread else []
    if not found:
        problem = "too little Python code to recognise" if code.sources else "no Python file"
        raise DownloadError(" ".join([f"{root.name} contains {problem}.", *notes]))
    return StarterFiles(frozenset(found), sorted(code.sources), notes)
