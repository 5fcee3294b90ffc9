"""Brightspace: a folder per attempt, named `USERID-FOLDERID - [LOGIN ]NAME - Oct 5, 2026 933 PM`.

An attempt contains only the files that were sent that time, so a user's attempts are merged.
"""

from __future__ import annotations

import re
import unicodedata
from collections import defaultdict
from collections.abc import Callable, Iterator
from datetime import datetime
from itertools import takewhile

from tournament.classroom.submission_downloads.contents import Person
from tournament.classroom.submission_downloads.submission import Submission
from tournament.classroom.submission_downloads.tree import DownloadFile, Entry

NAME = "Brightspace"
_ENTRY = re.compile(
    r"(?P<user>\d+)-\d+ - (?P<name>.*?) - (?P<time>(?:(?! - ).){0,25}\b\d{4}\b(?:(?! - ).){3,30})"
    r"(?: - (?P<file>.+))?"
)
_TIME = re.compile(
    r"(?P<date>.+?),? (?:at )?(?P<hour>\d{1,2}) ?[-:_.h]? ?(?P<minute>\d\d)"
    r" ?(?:(?P<half>[ap])\.? ?m\.?)?(?: ?\(\d+\))?"
)
# The first letters of each month in English, French, Spanish, Portuguese, Dutch and German.
_MONTHS = (
    *("jan|ene", "f[eé][bv]", "m[aä]r|mrt", "a[pvb]r", "ma[yi]|mei", "jun|juin", "jul|juil"),
    *("aug|ao[uû]|ago", "se[pt]", "o[cku]t", "nov", "d[eéi][cz]"),
)
_LOGIN = re.compile(r"[a-z][a-z0-9._@+-]*|[A-Za-z]{0,4}\d{4,}\w*|\S+@\S+")
_NAME_PARTICLES = frozenset({"al", "bin", "da", "de", "del", "di", "el", "la", "le", "van", "von"})


def select(folder: Entry) -> list[Entry]:
    return [child for child in folder.children if _ENTRY.fullmatch(child.name)]


def submissions(entries: list[Entry], warn: Callable[[str], None]) -> Iterator[Submission]:
    by_user: dict[str, list[tuple[re.Match[str], Entry]]] = defaultdict(list)
    for entry in entries:
        if found := _ENTRY.fullmatch(entry.name):
            by_user[found["user"]].append((found, entry))
    for user, items in by_user.items():
        times = {found["time"]: _parse_time(found["time"]) for found, _ in items}
        items.sort(
            key=lambda item: (times[item[0]["time"]] or datetime.min, item[0]["time"]), reverse=True
        )
        attempts: dict[str, list[DownloadFile]] = defaultdict(list)
        for found, entry in items:
            attempts[found["time"]] += entry.members(found["file"] or "")
        person = _person(user, [found["name"] for found, _ in items])
        names = sorted({found["name"].partition(" - ")[0] for found, _ in items})
        if len(names) > 1:
            warn(f"The attempts of {', '.join(names)} have the ID {user} and were merged.")
        is_unordered = len(times) > 1 and None in times.values()
        yield Submission(
            key=f"brightspace:{user}",
            name=person.name or f"user {user}",
            path=items[0][1].path,
            attempts=list(attempts.values()),
            label=user,
            people=(person,),
            submitted_at=times[items[0][0]["time"]],
            problem="The dates of the attempts are in an unknown format, so the newest cannot be "
            "determined. Download them with Brightspace set to English."
            if is_unordered
            else "",
        )


def _person(user: str, names: list[str]) -> Person:
    """Return the submitter. For a group's folders named `GROUP - MEMBER`, keep the shared part."""
    columns = zip(*(name.split(" - ") for name in names), strict=False)
    shared = [column[0] for column in takewhile(lambda parts: len(set(parts)) == 1, columns)]
    name = (" - ".join(shared) or names[0]).removeprefix(". ")
    login, _, rest = name.partition(" ")
    is_name = login in _NAME_PARTICLES or (login.isalpha() and rest[:1].islower()) or rest.isdigit()
    if not rest or is_name or not _LOGIN.fullmatch(login):
        return Person(name=name, platform_id=user)
    email = login if "@" in login else ""
    return Person(name=rest.removeprefix(". "), email=email, login=login, platform_id=user)


def _parse_time(text: str) -> datetime | None:
    found = _TIME.fullmatch(unicodedata.normalize("NFKC", text).lower())
    if not found:
        return None
    numbers = re.findall(r"\d+", found["date"])
    months = [n for n, month in enumerate(_MONTHS, 1) if re.search(rf"\b({month})", found["date"])]
    hour = int(found["hour"])
    if found["half"]:
        hour = hour % 12 + (12 if found["half"] == "p" else 0)
    try:
        if len(numbers) == 3 and len(numbers[0]) == 4:
            year, month, day = map(int, numbers)
        else:
            (day, year), (month,) = sorted(map(int, numbers)), months
        return datetime(year, month, day, hour, int(found["minute"]))
    except ValueError, OverflowError:
        return None
