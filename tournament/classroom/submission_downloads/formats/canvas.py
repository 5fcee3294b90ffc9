"""Canvas: files named `NAME_[LATE_]USERID_FILEID_FILENAME`, all in one folder."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator
from typing import NamedTuple

from pacman_engine.teams.upload.errors import quote_name
from pacman_engine.teams.upload.file_selection import FileReferences
from tournament.classroom.submission_downloads.contents import Person, Superseded
from tournament.classroom.submission_downloads.submission import Submission
from tournament.classroom.submission_downloads.timestamps import TIMESTAMP, time_of
from tournament.classroom.submission_downloads.tree import Entry, peek

NAME = "Canvas"
_ANONYMOUS = re.compile(
    r"(?P<late>LATE_)?anon_(?P<late_too>LATE_)?(?P<user>[A-Za-z0-9]+)_"
    r"(?:(?P<id>\d{1,20})_(?P<file>.+)|(?:text|link)\.html)"
)
_IDS = re.compile(r"(?=_(\d{1,20})_(?:(\d{1,20})_(.+)|(?:text|link)\.html)$)")
_LATE = re.compile(r"_(?:LATE|late)$")
_SUBMITTER = re.compile(r"[^A-Z\s]*")
_FINAL_TIMESTAMP = re.compile(rf"_{TIMESTAMP}(?:\.\D\w*)*$")
_COPY = re.compile(
    r"(?P<stem>.+)-(?:(?P<number>\d{1,2})|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})"
    r"(?P<suffix>(?:\.tar)?\.\w+)?"
)
_LAST_COPY_NUMBER = 7  # Later copies get a UUID.
_SOURCE_BYTES = 20_000_000


class _File(NamedTuple):
    """The parts of a file's name. `filename` is empty for a text entry or a link."""

    submitter: str
    user: str
    file_id: str
    filename: str
    late: bool


def select(folder: Entry) -> list[Entry]:
    found = [(child, parts) for child in folder.children if (parts := _readings(child.name))]
    work = [child for child in folder.children if _may_be_code(child)]
    matching = [parts for child, parts in found if _may_be_code(child)]
    # Names such as team_1_2_final.zip also match, so short IDs count only if they are the rule.
    if any(len(part.file_id) >= 4 for parts in matching for part in parts):
        return [child for child, _ in found]
    has_text_entry = any(not parts[0].filename for _, parts in found)
    is_rule = 2 * len(matching) > len(work) or (has_text_entry and not work)
    return [child for child, _ in found] if is_rule else []


def submissions(entries: list[Entry], warn: Callable[[str], None]) -> Iterator[Submission]:
    readings = [_readings(entry.name) for entry in entries]
    usual = Counter(len(parts[0].file_id) for parts in readings if len(parts) == 1)
    # Canvas gives a user one name. Other names merely resemble its pattern, and share a number
    # such as a course code.
    by_user: dict[tuple[str, str], list[tuple[_File, Entry]]] = defaultdict(list)
    for entry, parts in zip(entries, readings, strict=True):
        best = max(parts, key=lambda part: _plausibility(part, usual))
        by_user[best.submitter, best.user].append((best, entry))
    for files in by_user.values():
        yield _submission(sorted(files, key=lambda file: -int(file[0].file_id or 0)))


def _may_be_code(entry: Entry) -> bool:
    return entry.is_source or entry.is_archive or entry.is_folder


def _readings(name: str) -> list[_File]:
    """Return every way to split a name. Both NAME and FILENAME may contain `_` and digits."""
    if found := _ANONYMOUS.fullmatch(name):
        user, late = found["user"], bool(found["late"] or found["late_too"])
        return [_File(f"anon_{user}", user, found["id"] or "", found["file"] or "", late)]
    # The numbers in a name such as s310_2026_10_05_21_03_00.zip are not IDs.
    stamp = _FINAL_TIMESTAMP.search(name)
    ids_end = stamp.start() if stamp and time_of(stamp) else len(name)
    readings = []
    for found in _IDS.finditer(name):
        submitter, late_marks = _LATE.subn("", name[: found.start()])
        if _SUBMITTER.fullmatch(submitter) and found.end(2) <= ids_end:
            readings.append(
                _File(submitter, found[1], found[2] or "", found[3] or "", bool(late_marks))
            )
    return readings


def _plausibility(part: _File, usual: Counter[int]) -> tuple[bool, bool, int, bool]:
    """Score one way to split a file name. `usual` counts unambiguous file IDs by their length."""
    is_year = re.fullmatch(r"20[1-4]\d", part.user) is not None
    digits = min(len(part.user), len(part.file_id), 3)
    return part.late, usual[len(part.file_id)] > 0, digits, not is_year


def _submission(files: list[tuple[_File, Entry]]) -> Submission:
    """Combine one user's files, which are sorted newest first."""
    newest, first = files[0]
    uploads = [(part.filename, entry) for part, entry in files if part.filename]
    code = FileReferences(
        peek(entry, _SOURCE_BYTES // len(uploads)) for _, entry in uploads if entry.is_source
    )
    kept: dict[str, Entry] = {}
    remarks, superseded = [], []
    for filename, entry in uploads:
        newer = kept.setdefault(_original_name(filename, entry, code), entry)
        if newer is not entry:
            superseded.append(Superseded(entry.path, newer.path))
            remarks.append(f"Skipped {quote_name(filename)} because there is a newer copy.")
    members = [member for name, entry in kept.items() for member in entry.members(name)]
    return Submission(
        key=f"canvas:{newest.user}",
        name=newest.submitter or f"user {newest.user}",
        path=next((entry for _, entry in uploads if _may_be_code(entry)), first).path,
        attempts=[members],
        superseded=tuple(superseded),
        label=newest.user,
        people=(Person(name=newest.submitter, platform_id=newest.user),),
        remarks=tuple(remarks),
        late=any(part.late for part, _ in files),
        problem="" if uploads else "Only text or a link was submitted, and no file.",
    )


def _original_name(filename: str, entry: Entry, code: FileReferences) -> str:
    """Remove the suffix, such as "-1", that Canvas adds to a file that was uploaded before.

    A real name may also end in "-1", so a name that the student's code refers to has priority.
    """
    names, likely = [filename], filename
    while copy := _COPY.fullmatch(names[-1]):
        names.append(copy["stem"] + (copy["suffix"] or ""))
        is_series = copy["number"] and not entry.is_source and _builds_name(code, copy["stem"])
        is_from_canvas = 0 < int(copy["number"] or 1) <= _LAST_COPY_NUMBER and not is_series
        if is_from_canvas and likely == names[-2]:
            likely = names[-1]
    used = (name for name in names if _is_used(code, name, entry.is_source))
    return next(used, likely) if len(names) > 1 else filename


def _is_used(code: FileReferences, name: str, is_source: bool) -> bool:
    if not is_source:
        return code.mentions_file(name)
    module = name.rpartition(".")[0]
    if module.isidentifier():
        return module in ("myTeam", "my_team") or code.imports_module(module)
    is_main = module.startswith(("myTeam", "my_team"))
    return not is_main and any(code.mentions_file(q + module) for q in ("'", '"'))


def _builds_name(code: FileReferences, stem: str) -> bool:
    """Return True if the code seems to compute names such as f"{stem}-{number}.npy"."""
    return any(code.mentions_file(f"{stem}-{mark}") for mark in "{%*'\"")
