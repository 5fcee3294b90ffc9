"""The gradebook's cells, read from published grades, calculated grades and overrides."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from decimal import Decimal
from functools import cache
from typing import Any, NamedTuple

from django.db.models import Case, Field, OuterRef, Q, Subquery, Value, When

from tournament.classroom.grades import overrides
from tournament.classroom.grades.hundredths import from_hundredths, hundredths
from tournament.classroom.grades.models import CalculatedGrade, Grade, Grading
from tournament.classroom.grades.overrides import Mark, SchemeOverrides
from tournament.classroom.grades.preview import kept_mark
from tournament.classroom.grades.team_marks import Sanctions
from tournament.domain.courses.models import Course

UNPUBLISHED, OVERRIDDEN, OUTDATED = "not published", "overridden", "out of date"
KEPT, EXCUSED = "kept above the recalculated grade", "excused"
_NO_RESULT = -1  # the result of a grade that comes from overrides alone
_COMPARED = (
    *("grading", "person", "team", "entry__team", "value", "most", "is_excused", "sanctions"),
    *("reason", "outline", "base_value", "base_reason", "base_outline", "is_provisional"),
)


class Cell(NamedTuple):
    """A student's published grade, or else their calculated grade after overrides.

    If `is_outdated`, `upcoming` is the grade that publishing would give, or None for no grade.
    """

    value: Decimal
    most: Decimal
    is_published: bool
    is_overridden: bool
    is_outdated: bool = False
    is_kept: bool = False
    is_excused: bool = False
    upcoming: Cell | None = None
    is_provisional: bool = False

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
"""Cells by enrolment ID, and then by scheme ID."""


@dataclass(frozen=True)
class Columns:
    """A course's grading schemes with their overrides, for all students or for one `person`."""

    course: Course
    schemes: list[Grading]
    overrides: Mapping[int, SchemeOverrides]
    person: int | None = None

    @classmethod
    def of(cls, course: Course, person: int | None = None) -> Columns:
        changes = overrides.of_course(course.pk, person=person, explains=False)
        return cls(course, list(course.gradings.all()), changes, person)


def load_cells(columns: Columns) -> Cells:
    (bases, provisional), changes = _calculated_marks(columns), columns.overrides
    readers = {
        one.pk: _ColumnReader(
            one, bases[one.pk], changes.get(one.pk) or SchemeOverrides(), one.pk in provisional
        )
        for one in columns.schemes
    }
    cells: defaultdict[int, dict[int, Cell]] = defaultdict(dict)
    differing = []
    for row in _published_rows(columns):
        key, pk, person = row[:3]
        if cell := readers[pk].not_kept(person, row[3:]):
            cells[person][pk] = cell
        else:
            differing.append(key)
    for grade, sanctions in _with_current_sanctions(differing):
        cells[grade.person_id][grade.grading_id] = readers[grade.grading_id].changed(
            grade, sanctions
        )
    for pk, reader in readers.items():
        for person, mark in reader.current.items():
            if pk not in cells[person]:
                cells[person][pk] = reader.unpublished(mark)
    return dict(cells)


class _ColumnReader:
    """Makes the cells of one column. Equal grades, such as those of teammates, share a cell."""

    def __init__(
        self, scheme: Grading, bases: dict[int, Mark], own: SchemeOverrides, is_provisional: bool
    ) -> None:
        self.is_provisional = is_provisional
        self.scheme, self.most, self.bases, self.own = scheme, scheme.most, bases, own
        self.current = _with_overrides(bases, own, self.most)
        self._known: dict[object, Cell] = {}

    def unpublished(self, mark: Mark) -> Cell:
        if not (cell := self._known.get(mark)):
            is_overridden = mark.is_overridden and not (self.scheme.is_manual or mark.is_excused)
            cell = Cell(mark.value, self.most, False, is_overridden, is_excused=mark.is_excused)
            self._known[mark] = cell = cell._replace(is_provisional=self.is_provisional)
        return cell

    def not_kept(self, person: int, stored: tuple[Any, ...]) -> Cell | None:
        """Return the cell of a row of `_published_rows`, or None if the grade may be kept."""
        base, now = self.bases.get(person), self.current.get(person)
        if cell := self._known.get((base, now, stored)):
            return cell
        value, most, result, is_excused, team, is_provisional = stored
        if not now or from_hundredths(most) != self.most:
            return None
        # An override can hide a changed result, so the values before overrides are compared too.
        result = None if result == _NO_RESULT else from_hundredths(result)
        latest, before = self.unpublished(now), (from_hundredths(value), is_excused)
        cell = latest._replace(is_published=True, is_provisional=is_provisional)
        if (result, *before) != (base.value if base else None, now.value, now.is_excused):
            has_risen = base and result is not None and result < base.value and team == now.team
            if not (has_risen or is_provisional):
                return None
            if before != (now.value, now.is_excused):
                cell = Cell(before[0], self.most, True, cell.is_overridden, True, False, is_excused)
                cell = cell._replace(upcoming=latest, is_provisional=is_provisional)
        self._known[base, now, stored] = cell
        return cell

    def changed(self, grade: Grade, sanctions: Sanctions | None) -> Cell:
        base, now = self.bases.get(grade.person_id), self.current.get(grade.person_id)
        # Without calculated grades, nothing is known about whether the published ones are current.
        is_known = bool(self.scheme.calculated_from) or self.scheme.is_manual
        kept = kept_mark(grade, base, now, sanctions, self.own, self.most) if is_known else None
        upcoming = self.unpublished(best) if (best := kept or now) else None
        is_outdated = is_known and not (upcoming and _is_same(upcoming, grade))
        return Cell(
            grade.value,
            grade.most,
            is_published=True,
            is_overridden=upcoming is not None and upcoming.is_overridden,
            is_outdated=is_outdated,
            is_kept=kept is not None and (now is None or kept.value != now.value),
            is_excused=grade.is_excused,
            upcoming=upcoming if is_outdated else None,
            is_provisional=grade.is_provisional,
        )


def _is_same(cell: Cell, grade: Grade) -> bool:
    if cell.is_excused or grade.is_excused:
        return cell.is_excused == grade.is_excused
    return (cell.value, cell.most) == (grade.value, grade.most)


def _published_rows(columns: Columns) -> Iterable[tuple[Any, ...]]:
    """Return the keys of each published grade, and then its numbers in hundredths."""
    grades = Grade.objects.filter(grading__in=[one.pk for one in columns.schemes])
    if columns.person:
        grades = grades.filter(person=columns.person)
    result = Case(
        When(base_value__isnull=False, then=hundredths("base_value")),
        When(base_reason=None, then=hundredths("value")),
        default=Value(_NO_RESULT),
        output_field=Field(),
    )
    numbers = (hundredths("value"), hundredths("most"), result)
    return grades.values_list(
        "pk", "grading", "person", *numbers, "is_excused", "team", "is_provisional"
    )


def _with_current_sanctions(keys: list[int]) -> list[tuple[Grade, Sanctions | None]]:
    recalculated = CalculatedGrade.objects.filter(
        grading=OuterRef("grading"), person=OuterRef("person")
    )
    grades = Grade.objects.filter(pk__in=keys).select_related("entry").only(*_COMPARED)
    annotated = grades.annotate(sanctions_now=Subquery(recalculated.values("sanctions")))
    return [(one, one.sanctions_now) for one in annotated]


def _calculated_marks(columns: Columns) -> tuple[dict[int, dict[int, Mark]], set[int]]:
    """Return the calculated grades before overrides, and the IDs of the provisional schemes.

    The grades are keyed by scheme ID and then by enrolment ID.
    """
    provisional = set()
    calculated: dict[int, dict[int, Mark]] = {one.pk: {} for one in columns.schemes}
    rows = CalculatedGrade.objects.filter(grading__in=calculated)
    if columns.person:  # whom a team's override reaches depends on who is graded with the team
        teams = {team for own in columns.overrides.values() for team in own.teams}
        rows = rows.filter(Q(person=columns.person) | Q(entry__team__in=teams))
    mark = cache(lambda value, team: Mark(from_hundredths(value), team))
    fields = ("grading", "person", hundredths("value"), "entry__team", "is_provisional")
    for pk, person, value, team, is_provisional in rows.values_list(*fields):
        calculated[pk][person] = mark(value, team)
        if is_provisional:
            provisional.add(pk)
    return calculated, provisional


def _with_overrides(
    marks: dict[int, Mark], own: SchemeOverrides, maximum: Decimal
) -> dict[int, Mark]:
    if not (own.people or own.teams):
        return marks
    affected = {
        person: mark
        for person, mark in marks.items()
        if person in own.people or person in own.members or mark.team in own.teams
    }
    return marks | overrides.apply(own, affected, maximum)
