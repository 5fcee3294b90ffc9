"""Which row of an export gets which grade, and what is to be said about rows beforehand."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from decimal import Decimal

from tournament.courses.models import Enrolment
from tournament.rosters.headings import Meaning, key, meaning_of
from tournament.rosters.table import text_in

from .models import Grade
from .platforms import BRIGHTSPACE, CANVAS, MOODLE, PARTICIPANT, WORKSHEET
from .rule import rounded
from .sheet import NEW, Sheet, number_in

MOODLES_MOST = 100
_DAMAGED = re.compile(r"\d([.,]\d+)?E\+\d+", re.IGNORECASE)


@dataclass
class Row:
    """Without a `value` it is left out, since an empty cell erases a grade; the `note` says why."""

    line: int
    cells: list[str]
    name: str
    person: Enrolment | None = None
    value: Decimal | None = None
    reason: str = ""
    note: str = ""


def fill(
    sheet: Sheet, column: int, most: Decimal, grades: Sequence[Grade], people: Iterable[Enrolment]
) -> list[Row]:
    """The rows of people, with grades out of `most`."""
    book, by_person = _Book(people), {one.person: one for one in grades}
    named = (Meaning.FIRST, Meaning.LAST, Meaning.NAME)
    names = [at for at in sheet.kept if meaning_of(sheet.header[at]) in named]
    rows = []
    for line, cells in sheet.people:
        name = " ".join(text_in(cells, at) for at in names or sheet.identifying)
        person, note = book.find({one: text_in(cells, at) for at, one in sheet.identifying.items()})
        rows.append(Row(line, cells, name, person, note=note))
    times, hindrances = Counter(row.person for row in rows), _Hindrances(sheet, column)
    for row in rows:
        if why := hindrances.of(row.cells):
            row.note = why
        elif row.person and times[row.person] > 1:
            row.note = f"{row.person} is in several rows."
        elif row.person and row.person not in by_person:
            row.note = "Has no grade here."
        elif row.person:
            _give(row, by_person[row.person], most, hindrances)
    return rows


def _give(row: Row, grade: Grade, most: Decimal, hindrances: _Hindrances) -> None:
    value, limit = rounded(grade.value * most / grade.most), hindrances.limit
    if limit is not None and value > limit:
        row.note = f"{value} is above the column's maximum of {limit}."
        return
    row.value, row.reason = value, grade.reason.replace("\n", " ")
    if most != grade.most:
        row.reason += f" Together {grade}, which is {value} of {most.normalize():f}."
    old = hindrances.old(row.cells)
    if old not in ("", "-") and number_in(old) != value:
        row.note += f" Takes the place of {old}."
    if hindrances.sheet.platform is MOODLE and value > MOODLES_MOST:
        row.note += f" Moodle refuses more than {MOODLES_MOST} unless it allows unlimited grades."


class _Hindrances:
    """What the platform would misread or refuse, and what it holds that must stay."""

    def __init__(self, sheet: Sheet, column: int) -> None:
        self.sheet, self.column, self.limit = sheet, column, sheet.most(column)
        self._locks = sheet.columns("can be changed|kann geändert|peut être modifiée|puede ser")
        self._ids = [*sheet.identifying, *sheet.columns("^ID$")]
        needed = Meaning.EMAIL if sheet.platform is MOODLE else Meaning.LOGIN
        has_others = sheet.platform in (CANVAS, WORKSHEET, BRIGHTSPACE)
        self._keys = [
            at for at, one in sheet.identifying.items() if one == needed and not has_others
        ]

    def old(self, cells: list[str]) -> str:
        return "" if self.column == NEW else text_in(cells, self.column)

    def of(self, cells: list[str]) -> str:
        """Why this row is left out, or an empty string."""
        header, platform = self.sheet.header, self.sheet.platform
        if not self.sheet.kept[-1] <= len(cells) <= self.sheet.width:
            return f"It has {len(cells)} cells, the header {len(header)}."
        for at in self._ids:
            if _DAMAGED.fullmatch(cell := text_in(cells, at)):
                return f"A spreadsheet has made {cell} of its {header[at]}. Export the file again."
            if not cell and at in self._keys:
                return f"{platform.name} finds people by their {header[at]}, which is empty."
        if platform is WORKSHEET and not PARTICIPANT.fullmatch(text_in(cells, 0)):
            return "It has no number of a participant, so Moodle would skip it."
        if platform is BRIGHTSPACE and text_in(cells, self.sheet.kept[-1]) != "#":
            return "It does not end with #, so Brightspace would refuse it."
        if any(key(text_in(cells, at)) in ("no", "nein", "non") for at in self._locks):
            return "This grade is locked in Moodle."
        if platform is CANVAS and text_in(cells, 0) == "Student, Test":
            return "The test student of Canvas."
        states = {"EX": "Is excused, and stays so.", "N/A": "Does not have this assignment."}
        return states.get(self.old(cells).upper(), "")


class _Book:
    """The people of a course. What its roster says goes before what they typed themselves."""

    def __init__(self, people: Iterable[Enrolment]) -> None:
        self._roster: defaultdict[tuple[bool, str], set[Enrolment]] = defaultdict(set)
        self._accounts: defaultdict[str, set[Enrolment]] = defaultdict(set)
        for one in people:
            for is_number, text in ((False, one.email), (False, one.login), (True, one.number)):
                self._roster[is_number, text.casefold()].add(one)
            for text in (one.address, one.login or one.user.username):
                self._accounts[text.casefold()].add(one)

    def find(self, cells: dict[Meaning, str]) -> tuple[Enrolment | None, str]:
        """Who this is, and what is to be said of that. A name alone tells nobody."""
        texts = {one: text.removeprefix("#").casefold() for one, text in cells.items()}
        keys = [(one == Meaning.NUMBER, text) for one, text in texts.items() if text]
        listed = {person for one in keys for person in self._roster[one]}
        found = listed or {person for _, text in keys for person in self._accounts[text]}
        if not found:
            return None, "Nobody of this course has this address, login or number."
        if len(found) > 1:
            return None, f"It could be {' or '.join(sorted(map(str, found)))}."
        (person,) = found
        return (
            person,
            "" if listed else f"Found by the account {person.user.username}, not the roster.",
        )
