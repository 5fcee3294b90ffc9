"""The gradebook's cells and rows, read from published grades, calculated grades and overrides."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from functools import cached_property
from typing import NamedTuple

from django.db.models import Exists, OuterRef, Q, QuerySet, Subquery

from tournament.classroom.grades import overrides
from tournament.classroom.grades.models import CalculatedGrade, Grade, Grading
from tournament.classroom.grades.overrides import Mark, SchemeOverrides
from tournament.classroom.grades.preview import kept_mark
from tournament.domain.agents.enrolled_people import people
from tournament.domain.courses.models import Course, CourseRole, Enrolment

from .totals import Total, Weighting, total_of, weight_sum

UNPUBLISHED, OVERRIDDEN, OUTDATED = "not published", "overridden", "out of date"
KEPT = "kept above the recalculated grade"


class Cell(NamedTuple):
    """A student's published grade, or else their calculated grade after overrides."""

    value: Decimal
    most: Decimal
    is_published: bool
    is_overridden: bool
    is_outdated: bool = False
    is_kept: bool = False
    is_excused: bool = False

    @property
    def labels(self) -> list[str]:
        states = (not self.is_published, self.is_overridden, self.is_outdated, self.is_kept)
        labels = (UNPUBLISHED, OVERRIDDEN, OUTDATED, KEPT)
        return [label for label, applies in zip(labels, states, strict=True) if applies]


Cells = Mapping[int, Mapping[int, Cell]]
"""Cells by enrolment ID, and then by scheme ID."""


@dataclass(frozen=True)
class Columns:
    """A course's grading schemes with their overrides."""

    course: Course
    schemes: list[Grading]
    overrides: Mapping[int, SchemeOverrides]

    @classmethod
    def of(cls, course: Course) -> Columns:
        return cls(course, list(course.gradings.all()), overrides.of_course(course.pk))


@dataclass(frozen=True)
class Gradebook:
    """A course's schemes and grades, and which schemes count towards the total so far."""

    schemes: Sequence[Grading]
    cells: Cells
    graded: frozenset[int]  # IDs of the schemes in which every student is expected to have a grade

    @classmethod
    def of(cls, columns: Columns, enrolled: Sequence[int]) -> Gradebook:
        """Load all grades. `enrolled` has the current students' enrolment IDs.

        A scheme is graded if it has grades from results. A scheme that has only overrides is graded
        once more than half of the `enrolled` students have a grade in it. An early override thus
        leaves the other students' totals alone, and a scheme that staff fill in by hand counts.
        """
        cells, graded = load_cells(columns), _schemes_with_results(columns.course)
        for one in columns.schemes:
            if one.pk not in graded:
                with_grade = sum(one.pk in cells.get(person, {}) for person in enrolled)
                if 2 * with_grade > len(enrolled):
                    graded.add(one.pk)
        return cls(columns.schemes, cells, frozenset(one.pk for one in columns.schemes) & graded)

    @cached_property
    def counted(self) -> list[Grading]:
        return [one for one in self.schemes if one.weight and one.pk in self.graded]

    @cached_property
    def pending(self) -> list[Grading]:
        return [one for one in self.schemes if one.weight and one.pk not in self.graded]

    @property
    def weight_sum(self) -> Decimal:
        return weight_sum(self.schemes)

    @cached_property
    def weighting(self) -> Weighting:
        """The shares for a student without an excuse."""
        return Weighting(self.counted, self.weight_sum)

    @property
    def counted_share(self) -> Decimal:
        return self.weighting.most

    @cached_property
    def total_obstacle(self) -> str:
        """The reason why there is no total, or "" if there is one."""
        if not self.weight_sum:
            return "There is no total, because no weights have been set."
        if not self.counted:
            return "There is no total yet, because no weighted column has been graded."
        return ""

    def total(self, own: Mapping[int, Cell]) -> Total | None:
        if self.total_obstacle:
            return None
        return total_of(own, self.schemes, self.counted, self.pending)


@dataclass(frozen=True)
class Row:
    person: Enrolment
    team: str  # the student's current team
    cells: Mapping[int, Cell]
    total: Total | None


def students(course: Course, *, has_left: bool = False) -> QuerySet[Enrolment]:
    found = people(course, "left" if has_left else "").filter(role=CourseRole.STUDENT)
    return found.select_related(None).select_related("user")


def load_cells(columns: Columns) -> Cells:
    maxima = {one.pk: one.most for one in columns.schemes}
    bases = _calculated_marks(columns.schemes)
    current = {
        pk: _with_overrides(marks, columns.overrides.get(pk), maxima[pk])
        for pk, marks in bases.items()
    }
    cells: defaultdict[int, dict[int, Cell]] = defaultdict(dict)
    for pk, marks in current.items():
        for person, mark in marks.items():
            cells[person][pk] = Cell(mark.value, maxima[pk], False, mark.is_overridden)
    # Without calculated grades, nothing is known about whether the published ones are current.
    is_calculated = {one.pk: bool(one.calculated_from) for one in columns.schemes}
    published = Grade.objects.filter(grading__in=maxima)
    differing = []
    for key, pk, person, value, most, old_base in published.values_list(
        "pk", "grading", "person", "value", "most", "base_value"
    ):
        base, now = bases[pk].get(person), cells[person].get(pk)
        cells[person][pk] = Cell(value, most, True, now is not None and now.is_overridden)
        # An override can hide a changed result, so the values before overrides are compared too.
        before = (value if old_base is None else old_base, value, most)
        if is_calculated[pk] and not (base and now and (base.value, now.value, now.most) == before):
            differing.append(key)
    recalculated = CalculatedGrade.objects.filter(
        grading=OuterRef("grading"), person=OuterRef("person")
    )
    changed = Grade.objects.filter(pk__in=differing).select_related("entry")
    for grade in changed.annotate(sanctions_now=Subquery(recalculated.values("sanctions"))):
        pk, person = grade.grading_id, grade.person_id
        own, latest = columns.overrides.get(pk) or SchemeOverrides(), current[pk].get(person)
        base = bases[pk].get(person)
        best = kept_mark(grade, base, latest, grade.sanctions_now, own, maxima[pk]) or latest
        is_kept = best is not None and (latest is None or best.value != latest.value)
        is_outdated = best is None or (best.value, maxima[pk]) != (grade.value, grade.most)
        is_overridden = best is not None and best.is_overridden
        cells[person][pk] = Cell(grade.value, grade.most, True, is_overridden, is_outdated, is_kept)
    return dict(cells)


def rows_of(book: Gradebook, enrolments: Iterable[Enrolment]) -> list[Row]:
    """Return the rows of people who were loaded with `students`."""
    rows = []
    for person in enrolments:
        own = book.cells.get(person.pk, {})
        rows.append(Row(person, vars(person)["team_name"] or "", own, book.total(own)))
    return rows


def load_rows(
    columns: Columns, book: Gradebook, keys: Sequence[int], *, has_left: bool
) -> list[Row]:
    """Return the rows of the enrolments in `keys`, in that order."""
    found = students(columns.course, has_left=has_left).order_by().in_bulk(keys)
    return rows_of(book, (found[pk] for pk in keys if pk in found))


def _schemes_with_results(course: Course) -> set[int]:
    """Return the IDs of the schemes with a grade that does not come from overrides alone."""
    calculated = CalculatedGrade.objects.filter(grading=OuterRef("pk"))
    published = Grade.objects.filter(
        Q(base_reason=None) | Q(base_value__isnull=False), grading=OuterRef("pk")
    )
    found = course.gradings.filter(Exists(calculated) | Exists(published))
    return set(found.values_list("pk", flat=True))


def _calculated_marks(schemes: Sequence[Grading]) -> dict[int, dict[int, Mark]]:
    """Return the calculated grades before overrides, by scheme ID and then by enrolment ID."""
    calculated: dict[int, dict[int, Mark]] = {one.pk: {} for one in schemes}
    rows = CalculatedGrade.objects.filter(grading__in=calculated)
    for pk, person, value, team in rows.values_list("grading", "person", "value", "entry__team"):
        calculated[pk][person] = Mark(value, team)
    return calculated


def _with_overrides(
    marks: dict[int, Mark], own: SchemeOverrides | None, maximum: Decimal
) -> dict[int, Mark]:
    if not own:
        return marks
    affected = {
        person: mark
        for person, mark in marks.items()
        if person in own.people or person in own.members or mark.team in own.teams
    }
    return marks | overrides.apply(own, affected, maximum)
