"""A submission that has been located in a download but not read yet."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime

from tournament.classroom.submission_downloads.contents import Person, Superseded
from tournament.classroom.submission_downloads.tree import DownloadFile


@dataclass(frozen=True)
class Submission:
    """One submitter's files. Fields that `FoundTeam` also has mean the same here.

    - `name` is the name in the download, which may not be a valid team name.
    - `attempts` has the files of each attempt to merge, newest first.
    - `superseded` lists the submitter's other files, which are not read.
    - `other_paths` lists the files outside `path`. It is set when reading empties `attempts`.
    - `main` is the path of the main file, if the download determines it.
    - `label` distinguishes the submitter from others with the same name.
    - `problem` is a reason to skip the submission without reading it.
    - `advice` is appended to the reason if the submission is skipped.
    - `warning` is shown to the instructor if the submission is accepted.
    - `unsearched` says why an archive was taken for one team without looking inside it.
    """

    key: str
    name: str
    path: str
    attempts: Sequence[Sequence[DownloadFile]] = ()
    superseded: tuple[Superseded, ...] = ()
    other_paths: tuple[str, ...] = ()
    main: str = ""
    former_key: str = ""
    label: str = ""
    people: tuple[Person, ...] = ()
    remarks: tuple[str, ...] = ()
    submitted_at: datetime | None = None
    late: bool = False
    baseline: bool = False
    problem: str = ""
    advice: str = ""
    warning: str = ""
    unsearched: str = ""


def newest_attempt_advice(attempts: int) -> str:
    """Return advice on how to use an earlier attempt, or "" if there is only one attempt."""
    if attempts == 1:
        return ""
    return f"This is the newest of {attempts} attempts. To use an earlier one, remove this one."
