"""The gradebook's cells: each grade as `grades/rules.py` decides it, without its explanation."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass
from decimal import Decimal
from functools import cached_property
from typing import NamedTuple

from tournament.classroom.grades import overrides
from tournament.classroom.grades.comparison import stored_grades
from tournament.classroom.grades.models import Grade, Grading
from tournament.classroom.grades.rules import Decision, Overrides, decide
from tournament.domain.courses.models import Course

UNPUBLISHED, OVERRIDDEN, OUTDATED = "not published", "overridden", "out of date"
KEPT, EXCUSED = "kept above the recalculated grade", "excused"


class Cell(NamedTuple):
    """A student's released grade, or else their calculated grade after overrides.

    If `is_outdated`, `upcoming` is the grade that a release would give, or None for no grade.
    """

    value: Decimal
    most: Decimal
    is_published: bool
    is_overridden: bool
    is_excused: bool
    is_provisional: bool
    is_outdated: bool = False
    is_kept: bool = False
    upcoming: Cell | None = None

    @classmethod
    def of(cls, grade: Grade, *, is_published: bool) -> Cell:
        flags = (grade.base_reason is not None, grade.is_excused, grade.is_provisional)
        return cls(grade.value, grade.most, is_published, *flags)

    @property
    def labels(self) -> list[str]:
        states = (not self.is_published, self.is_overridden, self.is_outdated, self.is_kept)
        labels = (UNPUBLISHED, OVERRIDDEN, OUTDATED, KEPT)
        found = [label for label, applies in zip(labels, states, strict=True) if applies]
        return [EXCUSED, *found] if self.is_excused else found

    @property
    def latest(self) -> Cell | None:
        return self.upcoming if self.is_outdated else self


Cells = Mapping[int, Mapping[int, Cell]]
"""Cells by enrolment ID, and then by grading ID."""


def latest(own: Mapping[int, Cell]) -> dict[int, Cell]:
    """Return one student's cells as the next release would leave them."""
    return {pk: cell.latest for pk, cell in own.items() if cell.latest}


@dataclass(frozen=True)
class Columns:
    """A course's gradings and their overrides. `person` limits the overrides to one student's."""

    course: Course
    gradings: list[Grading]
    overrides: Mapping[int, Overrides]
    person: int | None = None

    @classmethod
    def of(cls, course: Course, person: int | None = None) -> Columns:
        changes = overrides.of_course(course.pk, person=person)
        return cls(course, list(course.gradings.all()), changes, person)

    @cached_property
    def left(self) -> set[int]:
        """The enrolment IDs of the people who have left the course."""
        left = self.course.enrolments.filter(has_left=True).order_by()
        return set(left.values_list("pk", flat=True))


def load_cells(columns: Columns) -> Cells:
    people = [columns.person] if columns.person else None
    calculated = stored_grades.calculated(columns.gradings, columns.overrides, people)
    released = stored_grades.released(columns.gradings, people)
    cells: defaultdict[int, dict[int, Cell]] = defaultdict(dict)
    for grading in columns.gradings:
        pk, most = grading.pk, grading.most
        own = columns.overrides.get(pk) or Overrides()
        decisions = decide(released[pk], calculated[pk], own, most, columns.left)
        is_provisional = any(mark.is_provisional for mark in calculated[pk].values())
        distinct = {id(one): one for one in decisions.values()}
        shared = {key: _cell(grading, one, is_provisional) for key, one in distinct.items()}
        for person in released[pk] | decisions:
            if cell := shared[id(decisions[person])]:
                cells[person][pk] = cell
        for person in columns.left & released[pk].keys():  # no result can change these
            cells[person][pk] = cells[person][pk]._replace(is_provisional=False)
    return dict(cells)


def _cell(grading: Grading, decision: Decision, is_provisional: bool) -> Cell | None:
    # Without calculated grades, nothing is known about whether the published ones are current.
    is_known = bool(grading.calculated_from) or grading.is_manual
    old, new = decision.old, decision.new if is_known else decision.recalculated
    is_overridden = bool(new and new.overrides and not (grading.is_manual or new.is_excused))
    is_outdated, upcoming = is_known and decision.changes_value, None
    if new and (is_outdated or not old):
        upcoming = Cell(new.value, new.most, False, is_overridden, new.is_excused, is_provisional)
    if not old:
        return upcoming
    shown = (old.value, old.most, True, is_overridden, old.is_excused, old.is_provisional)
    return Cell(*shown, is_outdated, is_known and decision.is_kept, upcoming)
