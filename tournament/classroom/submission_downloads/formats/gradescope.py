"""Gradescope: folders named `submission_N`, and their submitters in `submission_metadata.yml`."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator

from tournament.classroom.submission_downloads.formats.gradescope_metadata import (
    Record,
    read_metadata,
)
from tournament.classroom.submission_downloads.names import MAX_NAME, short_digest
from tournament.classroom.submission_downloads.submission import Submission
from tournament.classroom.submission_downloads.tree import Entry

NAME = "Gradescope"
_METADATA = ("submission_metadata.yml", "submission_metadata.yaml")
_SUBMISSION = re.compile(r"submission_(\d+)(?:\.\w+)?")
_EXPORT = re.compile(r"assignment_\d+_export.*")


def select(folder: Entry) -> list[Entry]:
    metadata = [child for child in folder.children if child.name in _METADATA]
    found = {
        child: match[1] for child in folder.children if (match := _SUBMISSION.fullmatch(child.name))
    }
    # A student may also keep versions in folders such as submission_1.
    has_long_ids = len(found) > 1 and all(len(number) >= 4 for number in found.values())
    if metadata or has_long_ids or _EXPORT.fullmatch(folder.name):
        return [*metadata, *found] if found else []
    return []


def submissions(entries: list[Entry], warn: Callable[[str], None]) -> Iterator[Submission]:
    metadata = next((entry for entry in entries if entry.name in _METADATA), None)
    records = read_metadata(metadata) if metadata else {}
    export = entries[0].path.rpartition("/")[0]
    unknown = 0
    for entry in entries:
        if entry.name not in _METADATA:
            name = entry.name.partition(".")[0]
            record = records.pop(name, Record())
            unknown += not record.people
            yield _submission(name, entry.path, record, entry)
    for name, record in records.items():
        if _SUBMISSION.fullmatch(name):
            yield _submission(name, f"{export}/{name}", record, None)
    if unknown:
        warn(
            f"{export}/{_METADATA[0]} is missing, damaged or incomplete. Teams whose submitters "
            f"are unknown ({unknown}) are named after their folders."
        )


def _submission(folder: str, path: str, record: Record, entry: Entry | None) -> Submission:
    # The number of a submission changes when the group submits again, so it is not the key.
    ids = sorted((one.email or one.student_id or one.name).casefold() for one in record.people)
    submitters = short_digest(",".join(ids), 16) if ids else folder
    key = f"gradescope:{submitters}"
    names = sorted(one.name for one in record.people if one.name)
    name = ", ".join(names)
    if len(name) > MAX_NAME and len(names) > 1:
        name = f"{names[0]} +{len(names) - 1}"
    return Submission(
        key=key,
        name=name or folder,
        path=path,
        attempts=[list(entry.members())] if entry else [],
        label=short_digest(key),
        people=record.people,
        submitted_at=record.created_at,
        problem="" if entry else "The metadata lists this submission, but its folder is missing.",
        advice=f"It was submitted by {', '.join(names)}." if names else "",
    )
