"""Moodle: folders named `NAME_ID_assignsubmission_file`, or files with that prefix."""

from __future__ import annotations

import hashlib
import os
import re
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator
from dataclasses import replace

from pacman_engine.teams.upload.unzip import Limits, Member
from tournament.classroom.submission_downloads.contents import Person
from tournament.classroom.submission_downloads.submission import Submission
from tournament.classroom.submission_downloads.tree import Entry, peek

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
    files: dict[tuple[str, str], list[Member]] = defaultdict(list)
    paths: dict[tuple[str, str], str] = {}
    for entry in entries:
        found = _ENTRY.fullmatch(entry.name)
        if found and found["kind"] == "submission":
            submitter = found["name"].strip("_ "), found["id"]
            paths.setdefault(submitter, entry.path)
            if found["plugin"] not in _WITHOUT_FILES:
                files[submitter] += entry.members(found["file"] or "")
    yield from _merge_groups(
        [
            Submission(
                key=f"moodle:{number}",
                name=f"Participant {number}" if name.lower() in _ANONYMOUS else name,
                path=path,
                attempts=[files[name, number]],
                label=number,
                people=(Person(name=name, platform_id=number),),
                problem="" if files[name, number] else "Only text was submitted, and no file.",
            )
            for (name, number), path in paths.items()
        ]
    )


def _merge_groups(found: list[Submission]) -> Iterator[Submission]:
    """Merge the copies of a group's submission that older versions name `GROUP-MEMBER`."""
    prefixes = Counter(one.name.partition("-")[0] for one in found if "-" in one.name)
    copies: dict[tuple[str, str], list[Submission]] = defaultdict(list)
    for one in found:
        prefix, _, member = one.name.partition("-")
        if prefixes[prefix] > 1 and " " in member.strip() and not one.problem:
            copies[prefix, _digest(one)].append(one)
        else:
            yield one
    for group in copies.values():
        names = [one.name for one in group]
        name = os.path.commonprefix(names).rpartition("-")[0]  # noqa: RUF071 (not paths)
        if len(set(names)) == 1:
            yield from group
            continue
        people = tuple(
            replace(one.people[0], name=one.name[len(name) + 1 :].strip()) for one in group
        )
        remark = f"{len(group)} members of the group have identical files and play as one team."
        yield replace(
            group[0], key=f"moodle:group:{name}", name=name, people=people, remarks=(remark,)
        )


def _digest(submission: Submission) -> str:
    digest = hashlib.sha256()
    for member in submission.attempts[0]:
        digest.update(f"{member.path}\0{member.size}\0".encode())
        digest.update(peek(member, Limits().upload_bytes))
    return digest.hexdigest()
