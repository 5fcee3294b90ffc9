"""The folder structures of downloaded submissions, with one module per format.

Each learning platform's module implements `Platform`. `teams.py` names the teams in folders that no
platform created.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Protocol

from tournament.classroom.submission_downloads.formats import (
    blackboard,
    brightspace,
    canvas,
    gradescope,
    moodle,
)
from tournament.classroom.submission_downloads.submission import Submission
from tournament.classroom.submission_downloads.tree import Entry


class Platform(Protocol):
    NAME: str

    def select(self, folder: Entry) -> list[Entry]:
        """Return the children of `folder` that this platform created, judging by their names."""

    def submissions(
        self, entries: list[Entry], warn: Callable[[str], None]
    ) -> Iterator[Submission]:
        """Yield one submission per submitter from the selected entries."""


# Canvas is last because its file names are the least distinctive.
PLATFORMS: tuple[Platform, ...] = (moodle, blackboard, brightspace, gradescope, canvas)
