"""Reading only the Python files of a submission, for code that is compared and never played.

The upload reader decides whether a team can play, so it rejects files for reasons that do not
matter here, and its messages address a student.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import cast

from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.file_selection import cleaned
from pacman_engine.teams.upload.sizes import format_size
from pacman_engine.teams.upload.source_encoding import normalise_source
from pacman_engine.teams.upload.untar import is_tar
from pacman_engine.teams.upload.unzip import Limits
from tournament.classroom.submission_downloads.agent_files import is_main_name
from tournament.classroom.submission_downloads.archives import TemporarySpaceError, open_archive
from tournament.classroom.submission_downloads.attempts import MAX_ARCHIVES, MAX_NESTING
from tournament.classroom.submission_downloads.contents import DownloadError, Skipped
from tournament.classroom.submission_downloads.limits import Usage
from tournament.classroom.submission_downloads.submission import Submission
from tournament.classroom.submission_downloads.tree import (
    ARCHIVE_SUFFIX,
    SOURCE_SUFFIX,
    UNSUPPORTED_ARCHIVE_SUFFIX,
    DownloadFile,
    peek,
    printable,
)

MAX_FILES = 5_000
REPLACED = "A newer attempt replaces it."
_LIMITS = Limits()
_LARGE_FILE = 1_000_000  # Larger Python files are usually data tables.
_FAULTS = {"link": "Links are not followed.", "parent": "Its path points outside the archive."}


@dataclass
class CodeFiles:
    """A submission's Python files by path. A path includes the archives that the file is in.

    `locations` has each file's path in the download. `unread` lists the files that may contain code
    and could not be read.
    """

    sources: dict[str, bytes] = field(default_factory=dict)
    locations: dict[str, str] = field(default_factory=dict)
    unread: list[Skipped] = field(default_factory=list)


def read_code(submission: Submission, unpacked: Usage) -> CodeFiles:
    """Read the Python files, within the size limit `unpacked`. Raises `TemporarySpaceError`."""
    files = [file for attempt in submission.attempts for file in attempt]
    reader = _Reader(unpacked, sum(file.size for file in files))
    if len(files) == 1 and (files[0].fault or _is_misnamed_archive(files[0])):
        reader.read_archive(files[0], 0)
    else:
        for attempt in submission.attempts:
            reader.read(attempt, 0)
    return reader.code


def _is_misnamed_archive(file: DownloadFile) -> bool:
    data = b"" if ARCHIVE_SUFFIX.search(file.path) else peek(file, _LIMITS.upload_bytes)
    try:
        return data.startswith(b"PK\x03\x04") or is_tar(data)
    except ArchiveError:
        return True  # Opening it reports the damage.


class _Reader:
    """Reads one submission's Python files. `size` is its size in bytes before unpacking."""

    def __init__(self, unpacked: Usage, size: int) -> None:
        self.code = CodeFiles()
        self._unpacked = unpacked
        self._archives = self._entries = self._bytes = 0
        self._max_bytes = min(_LIMITS.unpacked_bytes, max(2 * _LARGE_FILE, _LIMITS.ratio * size))

    def read(self, files: Sequence[DownloadFile], depth: int) -> None:
        for file in files:
            if file.fault and _may_hide_code(file.path, file.fault):
                self._skip_fault(file, file.fault)
        readable = cast("list[DownloadFile]", cleaned([one for one in files if not one.fault]))
        for file in sorted(readable, key=_priority):
            if SOURCE_SUFFIX.search(file.path):
                self._read_source(file)
            elif ARCHIVE_SUFFIX.search(file.path):
                self.read_archive(file, depth)
            elif UNSUPPORTED_ARCHIVE_SUFFIX.search(file.path):
                self._skip(file, "Only .zip, .tar and .tar.gz archives are read.")
            elif file.path.endswith(".ipynb"):
                self._skip(file, "Notebooks are not read.")

    def read_archive(self, file: DownloadFile, depth: int) -> None:
        self._archives += 1
        if file.fault:
            self._skip_fault(file, file.fault)
        elif depth >= MAX_NESTING:
            self._skip(file, "It is inside too many other archives.")
        elif self._archives > MAX_ARCHIVES:
            self._skip(file, f"Only {MAX_ARCHIVES} archives are read in each solution.")
        else:
            try:
                self._unpack(file, depth)
            except TemporarySpaceError:
                raise
            except DownloadError as error:
                self._skip(file, str(error).replace(file.location, "The archive", 1))

    def _unpack(self, file: DownloadFile, depth: int) -> None:
        limits = self._unpacked.limits
        self._unpacked.add(file.location)
        usage = Usage(replace(limits, entries=limits.entries - self._entries))
        try:
            with open_archive(file.entry, usage, _LIMITS.upload_bytes) as root:
                self._entries += usage.entries
                self.read(list(root.members(file.path)), depth + 1)
        finally:
            self._unpacked.size += usage.size

    def _read_source(self, file: DownloadFile) -> None:
        sources = self.code.sources
        if self._bytes + file.size > self._max_bytes or len(sources) >= MAX_FILES:
            limit = f"{MAX_FILES:,} Python files and {format_size(self._max_bytes)} of code"
            self._skip(file, f"It exceeds this solution's limit of {limit}.")
            return
        self._bytes += file.size
        try:
            data = file.read()
        except ArchiveError as error:
            self._skip_fault(file, error)
            return
        with suppress(ArchiveError):  # Code that cannot run may still have been copied.
            data = normalise_source(file.path, data)[0]
        if sources.setdefault(file.path, data) != data:
            self._skip(file, REPLACED)
        self.code.locations.setdefault(file.path, file.location)

    def _skip_fault(self, file: DownloadFile, fault: ArchiveError) -> None:
        self._skip(file, _FAULTS.get(fault.code, fault.sentence))

    def _skip(self, file: DownloadFile, reason: str) -> None:
        self.code.unread.append(Skipped(file.location, printable(reason)))


def _may_hide_code(path: str, fault: ArchiveError) -> bool:
    """Return True if an unreadable file may hold code. A damaged one may really be a folder."""
    suffixes = (SOURCE_SUFFIX, ARCHIVE_SUFFIX, UNSUPPORTED_ARCHIVE_SUFFIX)
    return fault.code in ("damaged", "depth") or any(one.search(path) for one in suffixes)


def _priority(file: DownloadFile) -> tuple[bool, bool, bool, int, str]:
    """Order the files so that the likeliest agents are read before a limit is reached."""
    path = file.path
    is_source = SOURCE_SUFFIX.search(path) is not None
    return not is_main_name(path), not is_source, file.size > _LARGE_FILE, path.count("/"), path
