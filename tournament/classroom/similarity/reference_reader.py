"""Reading the reference solutions in a file or folder, under their own names and paths.

Solutions are found like a class's submissions. The rules for naming teams and for accepting uploads
do not apply to them. This module does not use the database.
"""

from __future__ import annotations

import posixpath
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import NamedTuple

from pacman_engine.teams.upload.junk import is_attachment
from pacman_engine.teams.upload.unzip import Limits
from tournament.classroom.submission_downloads.code_files import REPLACED, CodeFiles, read_code
from tournament.classroom.submission_downloads.decoding import check_decoded
from tournament.classroom.submission_downloads.discovery import Discovery
from tournament.classroom.submission_downloads.formats import teams
from tournament.classroom.submission_downloads.limits import DownloadLimits, Usage
from tournament.classroom.submission_downloads.reader import check_count, list_path
from tournament.classroom.submission_downloads.submission import Submission
from tournament.classroom.submission_downloads.tree import (
    ARCHIVE_SUFFIX,
    SOURCE_SUFFIX,
    printable,
)

from .code_selection import ENGINE_FILE, UNUSED, select_agents

_MAX_LISTED = 200  # Files left out of one solution. The rest are counted.
_NO_AGENT = "No Python file in it defines createTeam or create_team."
_UNCLAIMED = "It is not part of any solution."
_SOURCE_FOLDERS = ("src", "source", "code")


class Solution(NamedTuple):
    """A reference solution. `path` is the folder or archive with its files, or its only file."""

    name: str
    path: str
    files: dict[str, str]


class ReferenceReader:
    """Finds reference solutions in `path`, and reports relative paths. Raises DownloadError."""

    def __init__(
        self, path: Path, exclude: Sequence[Path], limits: DownloadLimits, encoding: str = ""
    ) -> None:
        self._path, self._unpacked = path, Usage(limits)
        self._discovery = Discovery(
            Usage(limits), Limits().upload_bytes, newest_only=False, encoding=encoding
        )
        self._root = list_path(path, exclude, self._discovery)
        self._left_out: dict[str, str] = {}

    def solutions(self) -> Iterator[Solution]:
        """Yield the solutions. Afterwards, raise NotUnicode if their names need an encoding."""
        for count, submission in enumerate(self._discovery.search(self._root), 1):
            check_count(count, self._path, self._unpacked.limits)
            self._left_out |= {one.path: REPLACED for one in submission.superseded}
            if submission.problem:
                self._left_out[submission.path] = submission.problem
            elif solution := self._read(submission):
                yield solution
        check_decoded(self._discovery.decoders)
        self._left_out |= {one.path: _UNCLAIMED for one in self._discovery.leftovers.skipped}

    def left_out(self) -> list[tuple[str, str]]:
        """Return (path, reason) for the files skipped so far, `UNUSED` and `ENGINE_FILE` last."""
        rows = [(self._relative(path), reason) for path, reason in self._left_out.items()]
        return sorted(rows, key=lambda row: (row[1] == ENGINE_FILE, row[1] == UNUSED, row[0]))

    def _read(self, submission: Submission) -> Solution | None:
        code = read_code(submission, self._unpacked)
        files, reasons = select_agents(code.sources)
        left_out = [(one.path, one.reason) for one in code.unread]
        by_importance = sorted(reasons.items(), key=lambda row: row[1] == ENGINE_FILE)
        left_out += [(code.locations[path], reason) for path, reason in by_importance]
        self._left_out.update(left_out[:_MAX_LISTED])
        if rest := left_out[_MAX_LISTED:]:
            self._left_out[submission.path] = f"{len(rest):,} more of its files are left out."
        if not files:
            if code.sources or not (left_out or is_attachment(submission.path)):
                self._left_out.setdefault(submission.path, _NO_AGENT)
            return None
        return self._solution(submission, code, files)

    def _solution(self, submission: Submission, code: CodeFiles, files: dict[str, str]) -> Solution:
        """Build a solution whose file names are relative to their common folder."""
        folder = posixpath.commonpath([posixpath.dirname(path) for path in files])
        inside = {path.removeprefix(f"{folder}/"): text for path, text in files.items()}
        path = submission.path
        if folder:
            first = next(iter(files))
            path = code.locations[first].rsplit("/", first.count("/") - folder.count("/"))[0]
        return Solution(self._name(submission, path), self._relative(path), inside)

    def _name(self, submission: Submission, path: str) -> str:
        if not teams.is_named_after_entry(submission):
            return printable(submission.name)  # A learning platform's name for the submitter.
        name = submission.path.rpartition("/")[2]
        if submission.path == self._root.path != path and not self._root.is_repository:
            # The given file or folder only wraps the solution, and its name is shown anyway.
            inner = self._relative(path).partition("/")[0]
            name = name if inner in _SOURCE_FOLDERS else inner
        return SOURCE_SUFFIX.sub("", ARCHIVE_SUFFIX.sub("", name)) or name

    def _relative(self, path: str) -> str:
        root = self._root.path
        return printable(self._root.name) if path == root else path.removeprefix(f"{root}/")
