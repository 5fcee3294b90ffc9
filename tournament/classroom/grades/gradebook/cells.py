"""The gradebook's cells, read from published grades, calculated grades and overrides."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from decimal import Decimal
from functools import cache
from typing import Any, NamedTuple

from django.db.models import Case, Field, OuterRef, Q, Subquery, Value, When
from django.db.models.functions import Coalesce

from tournament.classroom.grades import overrides
from tournament.classroom.grades.hundredths import from_hundredths, hundredths
from tournament.classroom.grades.models import CalculatedGrade, Grade, Grading
from tournament.classroom.grades.overrides import Mark, SchemeOverrides
from tournament.classroom.grades.preview import ReleasedResult, is_protected, kept_mark, rescaled
from tournament.domain.courses.models import Course

UNPUBLISHED, OVERRIDDEN, OUTDATED = "not published", "overridden", "out of date"
KEPT, EXCUSED = "kept above the recalculated grade", "excused"
_NO_RESULT = -1  # the result of a grade that comes from overrides alone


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
    kept = {}
    for row in _published_rows(columns):
        key, pk, person = row[:3]
        cells[person][pk], uses_protection = readers[pk].published(person, row[3:])
        if uses_protection:
            kept[key] = row
    for key in _unprotected(kept):
        _, pk, person = kept[key][:3]
        cells[person][pk], _ = readers[pk].published(person, kept[key][3:], may_keep=False)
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
        self._known: dict[Mark, Cell] = {}
        self._published: dict[object, tuple[Cell, bool]] = {}

    def unpublished(self, mark: Mark) -> Cell:
        if not (cell := self._known.get(mark)):
            is_overridden = mark.is_overridden and not (self.scheme.is_manual or mark.is_excused)
            cell = Cell(mark.value, self.most, False, is_overridden, is_excused=mark.is_excused)
            self._known[mark] = cell = cell._replace(is_provisional=self.is_provisional)
        return cell

    def published(
        self, person: int, stored: tuple[Any, ...], *, may_keep: bool = True
    ) -> tuple[Cell, bool]:
        """Return the cell of a row of `_published_rows`, and whether its result is kept."""
        base, now = self.bases.get(person), self.current.get(person)
        has_own_override = person in self.own.people or person in self.own.members
        key = (base, now, stored, may_keep, has_own_override and person)
        if found := self._published.get(key):
            return found
        value, most, result = map(from_hundredths, stored[:3])
        is_excused, team, is_provisional = stored[3:]
        # Without calculated grades, nothing is known about whether the published ones are current.
        is_known = bool(self.scheme.calculated_from) or self.scheme.is_manual
        kept, has_result = None, stored[2] != _NO_RESULT
        if is_known and may_keep and not is_provisional:
            earlier = Mark(rescaled(result, most, self.most), team) if has_result else None
            kept = kept_mark(ReleasedResult(person, team, earlier), base, now, self.own, self.most)
        upcoming = self.unpublished(best) if (best := kept or now) else None
        is_outdated = is_known and not (upcoming and _is_same(upcoming, value, most, is_excused))
        cell = Cell(
            value,
            most,
            is_published=True,
            is_overridden=upcoming is not None and upcoming.is_overridden,
            is_outdated=is_outdated,
            is_kept=kept is not None and (now is None or kept.value != now.value),
            is_excused=is_excused,
            upcoming=upcoming if is_outdated else None,
            is_provisional=is_provisional,
        )
        self._published[key] = found = cell, kept is not None
        return found


def _is_same(cell: Cell, value: Decimal, most: Decimal, is_excused: bool) -> bool:
    if cell.is_excused or is_excused:
        return cell.is_excused == is_excused
    return (cell.value, cell.most) == (value, most)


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
    team = Coalesce("team", "entry__team", output_field=Field())
    return grades.values_list(
        "pk", "grading", "person", *numbers, "is_excused", team, "is_provisional"
    )


def _unprotected(keys: Iterable[int]) -> list[int]:
    """Return those of the grades that have new sanctions, which are too large to load for all."""
    recalculated = CalculatedGrade.objects.filter(
        grading=OuterRef("grading"), person=OuterRef("person")
    )
    grades = Grade.objects.filter(pk__in=list(keys)).only("is_provisional", "sanctions", "reason")
    annotated = grades.annotate(sanctions_now=Subquery(recalculated.values("sanctions")))
    return [one.pk for one in annotated if not is_protected(one, one.sanctions_now)]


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
