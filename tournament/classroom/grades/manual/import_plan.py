"""Checking a sheet of marks against a manual column, without saving anything."""

from __future__ import annotations

import hashlib
from dataclasses import dataclass, field
from typing import NamedTuple

from django.utils.text import Truncator

from tournament.classroom.grades import overrides
from tournament.classroom.grades.entries import EXCUSE, Entry, parse_entry
from tournament.classroom.grades.models import Grading, Override
from tournament.core.errors import Refusal
from tournament.core.number_parsing import parse_number
from tournament.core.plurals import counted, listed
from tournament.domain.courses.models import Enrolment

from .layout import Layout, cell, layout_of
from .sheet import Sheet
from .students import Ambiguous, StudentFinder

_BLANKS = ("", "-", "\N{EN DASH}")


class Replacement(NamedTuple):
    person: Enrolment
    old: Entry
    new: Entry


@dataclass
class Plan:
    """A row with an empty cell does not change the student's grade."""

    entries: dict[Enrolment, Entry] = field(default_factory=dict)  # the new and changed grades
    replacements: list[Replacement] = field(default_factory=list)
    problems: list[str] = field(default_factory=list)
    unknown: list[str] = field(default_factory=list)  # the rows that match no student
    choices: dict[int, str] = field(default_factory=dict)  # if several columns could have marks
    notes: list[str] = field(default_factory=list)

    @property
    def digest(self) -> str:
        """A hash of the replacements, with which the user confirms exactly these."""
        changes = [(one.person.pk, str(one.old), str(one.new)) for one in self.replacements]
        return hashlib.sha256(repr(changes).encode()).hexdigest()


def plan_import(grading: Grading, sheet: Sheet, column: int | None = None) -> Plan:
    """Check every row. `column` is the index of the column with the marks, if the user chose it."""
    finder = StudentFinder(grading.course_id)
    layout, plan = layout_of(sheet, finder), Plan(notes=list(sheet.notes))
    plan.problems = _layout_problems(layout)
    if plan.problems or (column := _marks_column(plan, layout, grading.name, column)) is None:
        return plan
    _read_rows(plan, layout, column, finder, grading)
    if not (plan.entries or plan.problems):
        plan.problems.append(f"No student of this course has marks in {layout.title(column)}.")
    if layout.header and not layout.titled(grading.name):
        plan.notes.insert(0, f"The marks come from {layout.title(column)}.")
    current = overrides.apply(overrides.of_scheme(grading), {}, grading.most)
    for person, new in list(plan.entries.items()):
        if mark := current.get(person.pk):
            old = EXCUSE if mark.is_excused else Entry(Override.Kind.SET, mark.value)
            if old == new:
                del plan.entries[person]
            else:
                plan.replacements.append(Replacement(person, old, new))
    return plan


def _layout_problems(layout: Layout) -> list[str]:
    if not (layout.identifiers or layout.names):
        return [
            "No column names the students of this course. Add one with their email addresses,"
            " logins or student numbers."
        ]
    width = len(layout.header)
    return [
        f"Line {line} has more cells than the header. If a comma separates the cells, write 12.5"
        " instead of 12,5."
        for line, cells in layout.body
        if width > 1 and any(cells[width:])
    ]


def _marks_column(plan: Plan, layout: Layout, name: str, chosen: int | None) -> int | None:
    candidates = layout.titled(name) or layout.marks
    if len(candidates) == 1:
        return candidates[0]
    plan.choices = {at: layout.title(at) for at in candidates}
    if chosen in candidates:
        return chosen
    if not candidates:
        plan.problems.append(
            "No column has marks. Put each student's marks in a cell of their own."
        )
        return None
    advice = "" if layout.header else " If a comma separates the cells, write 12.5 instead of 12,5."
    titles = listed(list(plan.choices.values()))
    plan.problems.append(f"Several columns have numbers: {titles}. Choose one.{advice}")
    return None


def _read_rows(
    plan: Plan, layout: Layout, column: int, finder: StudentFinder, grading: Grading
) -> None:
    lines: dict[Enrolment, int] = {}
    named, rounded = [], 0
    for line, cells in layout.body:
        if (text := cell(cells, column)) in _BLANKS:
            continue
        keys = {at: (one, cells[at]) for at, one in layout.identifiers.items() if cell(cells, at)}
        name = " ".join(cell(cells, at) for at in layout.names).strip()
        try:
            # An unknown identifier beside a known name may well be another person's.
            person = finder.by_identifiers(keys) if keys else finder.by_name(name)
            if person is None:
                label = ", ".join(filter(None, [name, *(key for _, key in keys.values())]))
                plan.unknown.append(f"Line {line}: {Truncator(label).chars(80) or 'no name'}")
                continue
            if (first := lines.setdefault(person, line)) != line:
                raise Refusal(f"{person} is also on line {first}.")
            entry = parse_entry(text, grading.most, rounds=True)
        except (Ambiguous, Refusal) as error:
            plan.problems.append(f"Line {line}: {error}")
            continue
        if entry:
            plan.entries[person] = entry
            rounded += entry != EXCUSE and entry.value != parse_number(text)
            named += [] if keys else [str(person)]
    if named:
        plan.notes.append(f"Matched by name alone: {listed(named, 5)}.")
    if rounded:
        plan.notes.append(f"Rounded {counted(rounded, 'grade')} to two decimal places.")
