"""Reconciliation of a download's files with the submissions that were found in it.

Files that no submission contains or lists as superseded are reported, so none is silently lost if
the parser of a download format overlooks it.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field

from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.unzip import Limits
from tournament.classroom.submission_downloads.agent_files import is_agent, sources
from tournament.classroom.submission_downloads.attempts import read_whole, unpack
from tournament.classroom.submission_downloads.contents import Skipped, Superseded
from tournament.classroom.submission_downloads.submission import Submission
from tournament.classroom.submission_downloads.tree import (
    ARCHIVE_SUFFIX,
    UNSUPPORTED_ARCHIVE_SUFFIX,
    DownloadFile,
    Entry,
    peek,
)

_UNCLAIMED = "The file may contain an agent, but it is not part of any submission."


@dataclass
class Leftovers:
    """The files outside every submission: `skipped` if they may contain code, else `ignored`."""

    skipped: list[Skipped] = field(default_factory=list)
    ignored: list[str] = field(default_factory=list)

    def reconcile(self, root: Entry, found: Iterable[Submission]) -> Iterator[Submission]:
        """Yield the submissions in `root`, and then record the files that none of them has."""
        claimed: set[str] = set()
        for submission in found:
            claimed.update(file.location for attempt in submission.attempts for file in attempt)
            claimed.update(one.path for one in submission.superseded)
            if submission.problem:
                claimed.add(submission.path)
            yield submission
        for file in _unclaimed(root, claimed):
            if _may_contain_code(file):
                self.skipped.append(Skipped(file.path, _UNCLAIMED))
            else:
                self.ignored.append(file.path)


def _unclaimed(entry: Entry, claimed: set[str]) -> Iterator[Entry]:
    if entry.path in claimed:
        return
    if not (entry.is_folder or entry.is_searched):
        yield entry
    for child in entry.children:
        yield from _unclaimed(child, claimed)


def _may_contain_code(file: Entry) -> bool:
    is_packed = file.is_archive or UNSUPPORTED_ARCHIVE_SUFFIX.search(file.name) is not None
    return is_packed or (file.is_source and file.size > 0) or is_agent(peek(file))


def unused_versions(
    submission: Submission, main: str, digests: Mapping[str, str], limits: Limits
) -> list[Superseded]:
    """Return the submitted files whose code was dropped from the team that plays.

    These are files that a newer merged attempt replaces, and other agents that the upload reader
    left out. `digests` has the SHA-256 of each file that was kept, including `main`.
    """
    if sum(map(len, submission.attempts)) == 1:
        return []
    kept, unused, by = set(digests.values()), [], ""
    for age, attempt in enumerate(submission.attempts):
        for file in attempt:
            code = {hashlib.sha256(data).hexdigest(): data for data in _code_in(file, limits)}
            dropped = [data for digest, data in code.items() if digest not in kept]
            if digests[main] in code and not by:
                by = file.location
            elif dropped and (age or any(map(is_agent, dropped))):
                unused.append(file.location)
    return [Superseded(path, by or submission.path) for path in unused]


def _code_in(file: DownloadFile, limits: Limits) -> Iterator[bytes]:
    if file.path.lower().endswith((".py", ".pyw", ".txt")):
        yield peek(file, limits.unpacked_bytes)
    elif ARCHIVE_SUFFIX.search(file.path):
        try:
            inner = unpack(read_whole(file, limits), limits)
        except ArchiveError:
            return  # The team's remarks name the archive.
        yield from sources(inner).values()
