"""Assigning grades to the rows of a gradebook export, with a note on each row for the preview."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from decimal import Decimal

from tournament.classroom.grades.models import Grade
from tournament.classroom.marks.text import rounded
from tournament.classroom.tables.cells import NO_GRADE
from tournament.classroom.tables.headings import Meaning
from tournament.classroom.tables.person_index import PersonIndex
from tournament.classroom.tables.table_reader import cell_text
from tournament.core.number_parsing import format_number, parse_number
from tournament.domain.agents.models import MergedAccount
from tournament.domain.courses.models import Enrolment

from .earlier_feedback import EarlierExplanations
from .feedback import ExistingFeedback, read_feedback
from .matching import find_person
from .participants import ParticipantIndex, graded_team
from .sheet import NEW, Sheet

PERCENT = Decimal(100)
NO_GRADE_NOTE = "This person has no grade in this column."
EXCUSED_NOTE = "This student is excused. Excuse the student in your learning platform too."
_SCIENTIFIC_NOTATION = re.compile(r"\d([.,]\d+)?E\+\d+", re.IGNORECASE)


@dataclass
class Row:
    """One person's row in a gradebook, with the grade to write into it.

    A row whose `value` is None is left out of the export, because importing an empty cell would
    erase the existing grade. `note` then gives the reason.
    """

    line: int
    cells: list[str]
    name: str
    person: Enrolment | None = None
    value: Decimal | None = None
    reason: str = ""
    note: str = ""
    overwrites: str = ""  # the row's existing grade, if it differs from `value`
    existing: ExistingFeedback = field(default_factory=ExistingFeedback)
    is_above_maximum: bool = False


def fill(
    sheet: Sheet,
    column: int,
    maximum: Decimal,
    grades: Sequence[Grade],
    people: Iterable[Enrolment],
    *,
    as_percent: bool = False,
    merged: Sequence[MergedAccount] = (),
    participants: ParticipantIndex | None = None,
    earlier: EarlierExplanations | None = None,
    no_grade_note: str = NO_GRADE_NOTE,
) -> list[Row]:
    """Return a `Row` for each person in the sheet, with that person's grade filled in.

    Grades are scaled to `maximum`, or converted to percentages if `as_percent` is set. Worksheet
    rows that match no student in a team are looked up in `participants`.
    """
    index, by_person = PersonIndex(people, merged), {one.person: one for one in grades}
    named = (Meaning.FIRST, Meaning.LAST, Meaning.NAME)
    names = [at for at in sheet.copied_columns if sheet.meanings.get(at) in named]
    limit = PERCENT if as_percent else sheet.most(column)
    earlier = earlier or EarlierExplanations()
    rows = []
    for line, cells in sheet.people:
        name = " ".join(cell_text(cells, at) for at in names or sheet.identifying or [0])
        person, note = find_person(
            index, {one: cell_text(cells, at) for at, one in sheet.identifying.items()}
        )
        rows.append(Row(line, cells, name, person, note=note))
    times, checks = Counter(row.person for row in rows), _RowChecks(sheet, column)
    for row in rows:
        grade = by_person.get(row.person) if row.person else None
        if problem := checks.skip_reason(row.cells):
            grade, row.note = None, problem
        elif row.person and times[row.person] > 1:
            grade, row.note = None, f"{row.person} appears in more than one row."
        else:
            if row.person and not grade:
                row.note = no_grade_note
            if participants and not (grade and _is_personal(grade)):
                match = participants.find(row.cells)
                if match.is_memberless or not sheet.identifying:
                    grade, row.note = match.grade, match.note
        if grade:
            _assign_grade(row, grade, PERCENT if as_percent else maximum, limit, checks)
        if row.value is not None:
            row.existing = read_feedback(sheet.comment(row.cells, column), row.reason, earlier)
            row.note += f" {sheet.row_note(row.cells)}".rstrip()
    return rows


def scaled(grade: Grade, maximum: Decimal) -> tuple[Decimal, str]:
    """Return a grade's value and explanation for a platform's column with this maximum."""
    value = rounded(grade.value * maximum / grade.most)
    if maximum == grade.most:
        return value, grade.reason
    return value, f"{grade.reason}\nTotal: {grade}, scaled to {value} of {format_number(maximum)}."


def _is_personal(grade: Grade) -> bool:
    """Return True unless the grade is only the 0 of a student who was in no team."""
    return bool(graded_team(grade) or grade.value or grade.base_reason is not None)


def _assign_grade(
    row: Row, grade: Grade, maximum: Decimal, limit: Decimal | None, checks: _RowChecks
) -> None:
    if grade.is_excused:
        row.note = EXCUSED_NOTE
        return
    (value, reason), sheet = scaled(grade, maximum), checks.sheet
    if limit is not None and value > limit:
        above = f"{value} is above the column's maximum of {format_number(limit)}."
        row.is_above_maximum = True
        if sheet.above_maximum:
            row.note = f"{above} {sheet.above_maximum}"
            return
        row.note += f" {above}" if limit else ""
    row.value, row.reason = value, reason.replace("\n", " ")
    old = checks.current_grade(row.cells)
    if old not in NO_GRADE and parse_number(old) != value:
        row.overwrites = old
        row.note += f" Overwrites {old}."


class _RowChecks:
    """Checks for gradebook rows that must be left out of the export.

    The platform would misread or reject such a row, or its value must not be overwritten.
    """

    def __init__(self, sheet: Sheet, column: int) -> None:
        self.sheet, self.column = sheet, column

    def current_grade(self, cells: list[str]) -> str:
        return "" if self.column == NEW else cell_text(cells, self.column)

    def skip_reason(self, cells: list[str]) -> str:
        sheet, header = self.sheet, self.sheet.header
        if not sheet.copied_columns[-1] <= len(cells) <= sheet.width:
            return f"The header has {len(header)} cells, but this row has {len(cells)}."
        for at in sheet.id_columns:
            if _SCIENTIFIC_NOTATION.fullmatch(cell := cell_text(cells, at)):
                return (
                    f"A spreadsheet program has changed the value in the “{header[at]}” column to"
                    f" {cell}. Export the file again, and upload it without opening it."
                )
            if not cell and at in sheet.key_columns:
                return f"“{header[at]}” is empty, so {sheet.platform} cannot identify this person."
        states = {
            "EX": "This student is excused from the assignment.",
            "N/A": "This student was not given the assignment.",
        }
        return sheet.row_problem(cells) or states.get(self.current_grade(cells).upper(), "")
