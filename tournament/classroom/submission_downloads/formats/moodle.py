"""Moodle: folders named `NAME_ID_assignsubmission_file`, or files with that prefix.

ID is a participant number or a group's ID. Only the default group, which holds the students without
a group, has none.
"""

from __future__ import annotations

import hashlib
import re
from collections import defaultdict
from collections.abc import Callable, Iterator
from dataclasses import replace

from pacman_engine.teams.upload.unzip import Limits
from tournament.classroom.submission_downloads.contents import Person, Superseded
from tournament.classroom.submission_downloads.formats import teams
from tournament.classroom.submission_downloads.formats.prefixes import common_prefix
from tournament.classroom.submission_downloads.submission import Submission
from tournament.classroom.submission_downloads.tree import DownloadFile, Entry, peek

NAME = "Moodle"
_ENTRY = re.compile(
    r"(?P<name>.*?)(?:_(?P<id>\d+))?_assign(?P<kind>submission|feedback)_(?P<plugin>[^\W_]+)"
    r"(?:_(?P<file>.*)|\.\w+)?",
    re.DOTALL,
)
_WITHOUT_FILES = ("onlinetext", "comments")
# Moodle's word for an anonymous participant, in common languages.
ANONYMOUS = frozenset(
    {"", "participant", "participante", "partecipante", "teilnehmer", "teilnehmerin", "deelnemer"}
    | {"deltagare", "deltager", "deltaker", "uczestnik", "участник", "参加者", "参与者", "参与人"}
)
_PARTICIPANT_KEY = re.compile(r"moodle:\d+(?::.*)?")
_GROUP_KEY = "moodle:group-id:"
# Moodle escapes a name for HTML, and then removes the characters that file names may not have.
_ESCAPED = {"amp;": "&", "lt;": "<", "gt;": ">", "quot;": '"', "#039;": "'"}
_REMOVED = str.maketrans("_", " ", "&<>\"`|':\\/")


def has_participant_key(key: str) -> bool:
    return _PARTICIPANT_KEY.fullmatch(key) is not None


def has_group_key(key: str) -> bool:
    return key.startswith(_GROUP_KEY)


def group_key(participant_key: str) -> str:
    """Convert a participant's key, such as "moodle:42", to the key of the group with that ID."""
    return _GROUP_KEY + participant_key.removeprefix("moodle:")


def is_anonymous(team_name: str) -> bool:
    return re.fullmatch(r"Participant \d+", team_name) is not None


def cleaned_name(name: str) -> str:
    """Return a name without the characters that Moodle drops from file names, for comparisons."""
    return " ".join(_unescaped(name).translate(_REMOVED).split())


def _unescaped(name: str) -> str:
    return re.sub("|".join(_ESCAPED), lambda found: _ESCAPED[found[0]], name)


def select(folder: Entry) -> list[Entry]:
    return [child for child in folder.children if _ENTRY.fullmatch(child.name)]


def submissions(entries: list[Entry], warn: Callable[[str], None]) -> Iterator[Submission]:
    files: dict[tuple[str, str], list[DownloadFile]] = defaultdict(list)
    firsts: dict[tuple[str, str], Entry] = {}
    for entry in entries:
        found = _ENTRY.fullmatch(entry.name)
        if found and found["kind"] == "submission":
            submitter = found["name"].strip("_ "), found["id"] or ""
            firsts.setdefault(submitter, entry)
            if found["plugin"] not in _WITHOUT_FILES:
                files[submitter] += entry.members(found["file"] or "")
    names = {name for name, _ in firsts}
    is_blind = len(names) == 1 and len(firsts) > 2  # in any language
    has_groups = any(not number for _, number in firsts)
    submitted = []
    for (name, number), first in firsts.items():
        is_hidden = number and (is_blind or name.lower() in ANONYMOUS)
        key = f"moodle:{number}"
        former_key = key if number else teams.submission(first, ()).key
        submitted.append(
            Submission(
                key=group_key(key) if has_groups else key,
                former_key=former_key if has_groups else "",
                name=f"Participant {number}" if is_hidden else _unescaped(name),
                path=first.path,
                attempts=[files[name, number]],
                label=number,
                people=(Person(name=name, platform_id=number),) if number else (),
                problem="" if files[name, number] else "Only text was submitted, and no file.",
            )
        )
    yield from submitted if has_groups else _merge_copies(submitted, warn)


def _merge_copies(found: list[Submission], warn: Callable[[str], None]) -> Iterator[Submission]:
    """Merge the copies of a group's submission, which older Moodle versions name `GROUP-MEMBER`.

    Names such as Jean-Luc Moreau and Jean-Pierre Dubois look the same. Identical copies are thus
    merged only if GROUP cannot be a given name, or if the whole download is named this way.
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
    shared = common_prefix([one.name for one in group])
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
