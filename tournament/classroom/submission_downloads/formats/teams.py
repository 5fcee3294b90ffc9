"""The download format with one folder, archive, Python file or cloned repository per team.

A team's name depends only on its own file or folder and the parent folder, never on other teams.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import replace
from datetime import datetime

from tournament.classroom.submission_downloads.contents import Superseded
from tournament.classroom.submission_downloads.submission import Submission, newest_attempt_advice
from tournament.classroom.submission_downloads.timestamps import TIMESTAMP, sort_key, time_of
from tournament.classroom.submission_downloads.tree import DownloadFile, Entry
from tournament.domain.accounts.names import same_name_key

NUMBERED_NAMES = ("team", "group")
"""Words after which a number is a team's ID."""
_STAMPED = re.compile(rf"(?P<name>.+?)_{TIMESTAMP}(?: ?[A-Z]{{3,4}})?")
_BASELINE_PREFIX = "staff_team"
_KEY_PREFIX = "team:"
_CLONES = re.compile(r"(?P<assignment>.+)[-_ ]submissions(?:[-_ ].*)?", re.IGNORECASE)
_ASSIGNMENT_PREFIX = re.compile(
    r"(?:[^-]+-){0,3}?"
    r"(?:(?:(?:mini)?contest|assignment|project|tournament|competition|ctf|capture-the-flag)\d*-"
    r"|(?:hw|pa?)\d-)+(?:\d+-)?",
    re.IGNORECASE,
)


def format_name(entry: Entry) -> str:
    if entry.is_repository:
        return "Git repositories"
    return "Team folders" if entry.is_folder else "Team files"


def is_baseline(entry: Entry) -> bool:
    return _name_and_time(entry)[0].lower().startswith(_BASELINE_PREFIX)


def follows_convention(entry: Entry) -> bool:
    """Return True if the name has a timestamp, a staff prefix or an assignment prefix."""
    name, time = _name_and_time(entry)
    return time is not None or name != entry.stem or is_baseline(entry)


def submission(entry: Entry, files: Iterable[DownloadFile]) -> Submission:
    name, time = _name_and_time(entry)
    return Submission(
        key=_KEY_PREFIX + same_name_key(name),
        name=name,
        path=entry.path,
        attempts=[list(files)],
        submitted_at=time,
        baseline=is_baseline(entry),
    )


def is_named_after_entry(found: Submission) -> bool:
    """Return True if a file or folder name identifies the team, rather than a platform's ID."""
    return found.key.startswith(_KEY_PREFIX)


def newest(found: Iterable[Submission]) -> Iterator[Submission]:
    """Yield the submissions. Of timestamped ones with the same key, yield only the newest."""
    stamped: dict[str, list[Submission]] = defaultdict(list)
    for one in found:
        if one.submitted_at:
            stamped[one.key].append(one)
        else:
            yield one
    for attempts in stamped.values():
        last = max((one.submitted_at for one in attempts), key=sort_key)
        advice = newest_attempt_advice(len(attempts))
        first, *tied = [one for one in attempts if one.submitted_at == last]
        older = (Superseded(one.path, first.path) for one in attempts if one.submitted_at != last)
        yield replace(first, advice=advice, superseded=tuple(older))
        yield from (replace(one, advice=advice) for one in tied)


def _name_and_time(entry: Entry) -> tuple[str, datetime | None]:
    found = _STAMPED.fullmatch(entry.stem)
    # A number such as 20261005 without a time of day is more likely a student ID than a date.
    is_number = found and entry.stem[found.start("year") :].isdigit()
    if found and not is_number and (time := time_of(found)):
        return found["name"], time
    return _without_assignment(entry), None


def _without_assignment(entry: Entry) -> str:
    """Remove the assignment's name from the start of a repository's name."""
    name = entry.stem
    clones = _CLONES.fullmatch(entry.parent.stem) if entry.parent else None
    if clones and name.lower().startswith(f"{clones['assignment']}-".lower()):
        rest = name[len(clones["assignment"]) + 1 :]
        is_numbered = rest.isdigit() and clones["assignment"].lower() in NUMBERED_NAMES
        return name if is_numbered else rest or name
    prefix = _ASSIGNMENT_PREFIX.match(name) if entry.is_repository else None
    if prefix and any(letter.isalpha() for letter in name[prefix.end() :]):
        return name[prefix.end() :]
    return name
