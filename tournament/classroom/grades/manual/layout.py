"""Working out which columns of a sheet name the students, and which one has the marks."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from tournament.classroom.grades.entries import is_entry
from tournament.classroom.rosters.headings import (
    IDENTIFYING,
    NAMES,
    PERSONAL,
    Meaning,
    meaning_of,
    normalise,
)
from tournament.classroom.rosters.table_reader import Rows

from .sheet import Sheet
from .students import StudentFinder

_SAMPLE_LINES = 50


@dataclass(frozen=True)
class Layout:
    """A sheet's columns by their index. `header` is empty if the sheet has none."""

    header: list[str]
    body: Rows
    identifiers: dict[int, Meaning]
    names: list[int]
    marks: list[int]  # every column that could have the marks

    def title(self, column: int) -> str:
        heading = cell(self.header, column)
        return f"“{heading}”" if heading else f"column {column + 1}"

    def titled(self, name: str) -> list[int]:
        """Return the columns whose heading is `name`, apart from a note such as "(out of 20)"."""
        return [
            at
            for at, heading in enumerate(self.header)
            if normalise(name) in {normalise(heading), normalise(heading.rpartition("(")[0])} - {""}
            and at not in (*self.identifiers, *self.names)
        ]


def layout_of(sheet: Sheet, finder: StudentFinder) -> Layout:
    start = _body_start(sheet.rows, finder)
    header, body = sheet.rows[start - 1][1] if start else [], sheet.rows[start:]
    meanings = {at: meaning for at, text in enumerate(header) if (meaning := meaning_of(text))}
    identifiers = {at: one for at, one in meanings.items() if one in IDENTIFYING}
    names = [at for at, one in meanings.items() if one in NAMES]
    width = max((len(cells) for _, cells in body), default=0)
    others = [at for at in range(width) if at not in meanings]

    if not identifiers:
        found, names = _columns_by_content(body[:_SAMPLE_LINES], finder, others, names)
        identifiers = dict.fromkeys(found, Meaning.IDENTIFIER)
    marks = [
        at
        for at in others
        if at not in (*identifiers, *names) and any(is_entry(cell(row, at)) for _, row in body)
    ]
    return Layout(header, body, identifiers, names, marks)


def cell(cells: list[str], column: int) -> str:
    return cells[column] if column < len(cells) else ""


def _columns_by_content(
    rows: Rows, finder: StudentFinder, others: list[int], names: list[int]
) -> tuple[list[int], list[int]]:
    """Return the columns of identifiers and those of names, whichever match the most rows.

    A given name can be another student's username, so a few matches prove little.
    """

    def matches(is_match: Callable[[str], bool], columns: list[int]) -> int:
        texts = (" ".join(cell(cells, at) for at in columns).strip() for _, cells in rows)
        return sum(map(is_match, filter(None, texts)))

    # A heading such as "Student" may stand above names, logins or email addresses.
    scores = {
        at: matches(lambda text: "@" in text or finder.is_identifier(text), [at])
        for at in [*others, *(names if len(names) == 1 else [])]
    }
    pairs = [[at, at + 1] for at in others if at + 1 in others]
    choices = [names] if names else [[at] for at in others] + pairs
    best = max(choices, key=lambda columns: matches(finder.is_name, columns), default=[])
    named, top = matches(finder.is_name, best), max(scores.values(), default=0)
    if top and top >= named:
        found = [at for at, score in scores.items() if score == top]
        return found, [at for at in names if at not in found]
    return [], best if named else names


def _body_start(rows: Rows, finder: StudentFinder) -> int:
    """Return the number of rows above the first student. The last of them is the header.

    A row that may be a student's is never taken for a title, so that no marks are dropped unseen.
    """
    for at, (_, cells) in enumerate(rows[:_SAMPLE_LINES]):
        has_marks = any(map(is_entry, cells))
        is_student = any("@" in one or finder.is_identifier(one) for one in cells if one)
        is_header = any(meaning_of(one) in PERSONAL for one in cells)
        if is_header and not (is_student and has_marks):
            return at + 1
        if has_marks or is_student or any(map(finder.is_name, cells)):
            return at
    return 0
