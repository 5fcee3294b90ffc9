"""Blackboard: files named `TITLE_LOGIN_attempt_TIME_FILENAME`, and a receipt for each attempt."""

from __future__ import annotations

import re
import unicodedata
from collections import defaultdict
from collections.abc import Callable, Collection, Iterator
from dataclasses import dataclass, field
from itertools import pairwise

from tournament.classroom.submission_downloads.contents import Person, Superseded
from tournament.classroom.submission_downloads.formats.prefixes import common_prefix
from tournament.classroom.submission_downloads.submission import Submission, newest_attempt_advice
from tournament.classroom.submission_downloads.timestamps import parse_time
from tournament.classroom.submission_downloads.tree import Entry, peek

NAME = "Blackboard"
# The word "attempt" is translated in other languages.
_ENTRY = re.compile(
    r"(?P<prefix>[^_]*_.+?)_(?P<word>[^\W\d_]+)_(?P<time>\d{4}(?:-\d\d){5})(?:\.txt|_(?P<file>.+))"
)
_SUBMITTER = re.compile(r"(?P<name>.*?) ?(?:\((?P<login>[^()]+)\))?")


@dataclass
class _Attempt:
    receipt: Entry | None = None
    files: dict[str, Entry] = field(default_factory=dict)


def select(folder: Entry) -> list[Entry]:
    found = [(child, match) for child in folder.children if (match := _ENTRY.fullmatch(child.name))]
    words = {"attempt"} | {match["word"] for _, match in found if not match["file"]}
    return [child for child, match in found if match["word"] in words]


def submissions(entries: list[Entry], warn: Callable[[str], None]) -> Iterator[Submission]:
    attempts: dict[str, dict[str, _Attempt]] = defaultdict(lambda: defaultdict(_Attempt))
    for entry in entries:
        if found := _ENTRY.fullmatch(entry.name):
            attempt = attempts[found["prefix"]][found["time"]]
            if found["file"]:
                attempt.files[found["file"]] = entry
            else:
                attempt.receipt = entry
    people = {prefix: _submitter(prefix, its) for prefix, its in attempts.items()}
    titles = {prefix.removesuffix(one.login) for prefix, one in people.items() if one.login}
    for prefix, its in attempts.items():
        login = people[prefix].login or _guess_login(prefix, titles, attempts)
        time = max(its)
        newest = its[time]
        names = _original_names(newest)
        shown = next(iter(newest.files.values()), newest.receipt)
        path = shown.path if shown else prefix
        older = (file for at, one in its.items() if at != time for file in one.files.values())
        yield Submission(
            key=f"blackboard:{login.casefold()}",
            name=people[prefix].name or login,
            path=path,
            attempts=[
                [
                    member
                    for name, entry in newest.files.items()
                    for member in entry.members(names.get(entry.name) or name)
                ]
            ],
            superseded=tuple(Superseded(file.path, path) for file in older),
            label=login,
            people=(Person(name=people[prefix].name, login=login),),
            submitted_at=parse_time(time),
            problem="" if newest.files else "The attempt contains no files.",
            advice=newest_attempt_advice(len(its)),
        )


def _values(receipt: Entry | None) -> list[str]:
    """Return the values of a receipt's `Label: value` lines. The labels depend on the language."""
    text = receipt.decoder.text(peek(receipt)) if receipt else ""
    lines = unicodedata.normalize("NFC", text).splitlines()
    return [line.partition(":")[2].strip()[:500] for line in lines if ":" in line]


def _submitter(prefix: str, attempts: dict[str, _Attempt]) -> Person:
    for time in sorted(attempts, reverse=True):
        values = _values(attempts[time].receipt)
        if values and (found := _SUBMITTER.fullmatch(values[0])):
            if found["login"] and prefix.casefold().endswith(f"_{found['login']}".casefold()):
                return Person(name=found["name"], login=prefix[-len(found["login"]) :])
            return Person(name=found["name"], login=found["login"] or "")
    return Person()


def _guess_login(prefix: str, titles: Collection[str], prefixes: Collection[str]) -> str:
    """Guess the login in a `TITLE_LOGIN` prefix. `titles` are the known `TITLE_` beginnings."""
    if known := [title for title in titles if prefix.startswith(title) and title != prefix]:
        return prefix.removeprefix(max(known, key=len))
    shared = common_prefix(prefixes) if prefixes else ""
    if len(prefixes) > 1 and "_" in shared:
        return prefix[shared.rindex("_") + 1 :]
    last_word = prefix.rpartition(" ")[2]
    if " " in prefix and "_" in last_word:
        return last_word.partition("_")[2]
    return prefix.rpartition("_")[2]


def _original_names(attempt: _Attempt) -> dict[str, str]:
    """Map the names in the download to the names that the student gave the files."""
    stored = {entry.name for entry in attempt.files.values()}
    return {
        name: re.split(r"[/\\]", original)[-1]
        for original, name in pairwise(_values(attempt.receipt))
        if name in stored and original.rpartition(".")[2] == name.rpartition(".")[2]
    }
