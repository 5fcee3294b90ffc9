"""Moodle: folders named `NAME_ID_assignsubmission_file`, or files with that prefix."""

from __future__ import annotations

import hashlib
import os
import re
from collections import defaultdict
from collections.abc import Callable, Iterator
from dataclasses import replace

from pacman_engine.teams.upload.unzip import Limits
from tournament.classroom.submission_downloads.contents import Person, Superseded
from tournament.classroom.submission_downloads.submission import Submission
from tournament.classroom.submission_downloads.tree import DownloadFile, Entry, peek

NAME = "Moodle"
_ENTRY = re.compile(
    r"(?P<name>.*?)_(?P<id>\d+)_assign(?P<kind>submission|feedback)_(?P<plugin>[^\W_]+)"
    r"(?:_(?P<file>.*)|\.\w+)?",
    re.DOTALL,
)
_WITHOUT_FILES = ("onlinetext", "comments")
_ANONYMOUS = ("", "participant")


def select(folder: Entry) -> list[Entry]:
    return [child for child in folder.children if _ENTRY.fullmatch(child.name)]


def submissions(entries: list[Entry], warn: Callable[[str], None]) -> Iterator[Submission]:
    files: dict[tuple[str, str], list[DownloadFile]] = defaultdict(list)
    paths: dict[tuple[str, str], str] = {}
    for entry in entries:
        found = _ENTRY.fullmatch(entry.name)
        if found and found["kind"] == "submission":
            submitter = found["name"].strip("_ "), found["id"]
            paths.setdefault(submitter, entry.path)
            if found["plugin"] not in _WITHOUT_FILES:
                files[submitter] += entry.members(found["file"] or "")
    found_all = [
        _submission(name, number, path, files[name, number])
        for (name, number), path in paths.items()
    ]
    yield from _merge_copies(found_all, warn)


def _submission(name: str, number: str, path: str, files: list[DownloadFile]) -> Submission:
    return Submission(
        key=f"moodle:{number}",
        name=f"Participant {number}" if name.lower() in _ANONYMOUS else name,
        path=path,
        attempts=[files],
        label=number,
        people=(Person(name=name, platform_id=number),),
        problem="" if files else "Only text was submitted, and no file.",
    )


def _merge_copies(found: list[Submission], warn: Callable[[str], None]) -> Iterator[Submission]:
    """Merge the copies of a group's submission that older versions name `GROUP-MEMBER`.

    Jean-Luc Moreau and Jean-Pierre Dubois fit that pattern too, so identical files are not enough.
    The prefix must be impossible as a given name, or the whole download must follow the pattern.
    """
    by_prefix: dict[str, list[Submission]] = defaultdict(list)
    for one in found:
        prefix, _, member = one.name.partition("-")
        if " " in member.strip() and not one.problem:
            by_prefix[prefix].append(one)
        else:
            yield one
    copies: dict[tuple[str, str], list[Submission]] = defaultdict(list)
    for prefix, group in by_prefix.items():
        for one in group:
            copies[prefix, _digest(one) if len(group) > 1 else ""].append(one)
    repeated = {prefix for (prefix, _), group in copies.items() if len(group) > 1}
    is_rule = all("-" in one.name for one in found) and (
        len(repeated) > 1 or not all(map(str.isalpha, by_prefix))
    )
    for (prefix, _), group in copies.items():
        names = [one.name for one in group]
        if len(set(names)) == 1:
            yield from group
        elif is_rule or not prefix.replace(" ", "").isalpha():
            yield _merged(group)
        else:
            warn(f"{' and '.join(names)} submitted identical files, and play as separate teams.")
            yield from group


def _merged(group: list[Submission]) -> Submission:
    first, *others = group
    shared = os.path.commonprefix([one.name for one in group])  # noqa: RUF071 (not paths)
    name = shared.rpartition("-")[0]
    return replace(
        first,
        key=f"moodle:group:{name}",
        name=name,
        superseded=tuple(
            Superseded(file.location, first.path) for one in others for file in one.attempts[0]
        ),
        people=tuple(
            replace(one.people[0], name=one.name[len(name) + 1 :].strip()) for one in group
        ),
        remarks=(f"{len(group)} members of the group have identical files and play as one team.",),
    )


def _digest(submission: Submission) -> str:
    digest = hashlib.sha256()
    for member in submission.attempts[0]:
        digest.update(f"{member.path}\0{member.size}\0".encode())
        digest.update(peek(member, Limits().upload_bytes))
    return digest.hexdigest()
