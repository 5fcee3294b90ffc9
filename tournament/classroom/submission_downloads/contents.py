"""The teams that were found in a download, and the submissions that were skipped."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime

from pacman_engine.teams.engine_copies.signs import EngineCopy


class DownloadError(Exception):
    """Raised when an entire download cannot be read. `str()` is a message for the instructor."""


class TooManySubmissions(DownloadError):
    pass


@dataclass(frozen=True)
class Person:
    """A submitter, as far as the download identifies them. Unknown values are empty.

    `platform_id` is the learning platform's own number for the user, participant or group.
    """

    name: str = ""
    email: str = ""
    login: str = ""
    student_id: str = ""
    platform_id: str = ""


@dataclass(frozen=True)
class FoundTeam:
    """One team's submission in a download.

    - `key` identifies the submitter in later downloads of the same assignment, such as
      "canvas:4101".
    - `former_key` is a key under which an earlier import may have stored the submitter, but which
      may also be somebody else's.
    - `name` is a valid team name that no other team in the same `Download` has.
    - `path` is the submission's location in the download, for display.
    - `sha256` is the digest of the canonical zip, as in `TeamArchive.sha256`.
    - `files` maps the path of each file that was kept to the SHA-256 of the file as submitted.
    - `main` is the file that plays, and `other_agents` are the files that could play instead.
    - `remarks` are messages for the team about how its files were read, as in `TeamArchive`.
    - `submitted_at` is the time that the download states. It is naive if no zone is stated.
    """

    key: str
    name: str
    path: str
    sha256: str
    files: Mapping[str, str]
    people: tuple[Person, ...] = ()
    remarks: tuple[str, ...] = ()
    submitted_at: datetime | None = None
    late: bool = False
    baseline: bool = False
    former_key: str = ""
    main: str = ""
    other_agents: tuple[str, ...] = ()


@dataclass(frozen=True)
class Skipped:
    """A submission that cannot play. `reason` is a message for the instructor.

    `other_paths` are its files that are not at or under `path`, as in a download without folders.
    `name` is the team's name, if the files are a team's. `choices` are its possible main files.
    `people` is None unless this is the only submission of a student team.
    """

    path: str
    reason: str
    other_paths: tuple[str, ...] = ()
    name: str = ""
    choices: tuple[str, ...] = ()
    people: tuple[Person, ...] | None = None


@dataclass(frozen=True)
class Superseded:
    """A file or folder that does not play, because the attempt at `by` replaces it."""

    path: str
    by: str


@dataclass(frozen=True)
class Download:
    """Everything that was read from one or more downloads.

    `formats` has the names of the recognised formats, such as "Canvas". `warnings` are messages for
    the instructor, for example about two people with the same name.

    Every file is part of a team or a skipped submission, or is listed in `superseded` or `ignored`.
    `ignored` has the paths of receipts, notes and other files that contain no code.

    `engines` has the contest engine found in each student submission, or None. It includes skipped
    submissions, but not superseded ones. `own_engine` is the first engine found in a baseline.
    """

    teams: tuple[FoundTeam, ...]
    skipped: tuple[Skipped, ...] = ()
    formats: tuple[str, ...] = ()
    warnings: tuple[str, ...] = ()
    superseded: tuple[Superseded, ...] = ()
    ignored: tuple[str, ...] = ()
    engines: tuple[EngineCopy | None, ...] = ()
    own_engine: EngineCopy | None = None
