"""Searching, filtering and sorting the gradebook's rows."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property

from tournament.classroom.grades.models import Grading
from tournament.domain.agents.enrolled_people import matching
from tournament.domain.courses.models import Course

from .cells import Cell, Columns
from .table import Gradebook, students
from .totals import fraction

NAME, TOTAL = "name", "total"


@dataclass(frozen=True)
class Summary:
    """A gradebook's grades by column."""

    book: Gradebook

    def cells(self, grading: Grading) -> dict[int, Cell]:
        pk = grading.pk
        return {person: own[pk] for person, own in self.book.cells.items() if pk in own}

    def values(self, key: str) -> dict[int, float]:
        """Return a column's numbers by enrolment ID. `key` is `TOTAL` or a grading's ID."""
        if key == TOTAL:
            return self._complete_totals
        grading = next(one for one in self.book.gradings if str(one.pk) == key)
        most = grading.most
        # A grade may have been published before the grading's maximum changed.
        return {
            person: float(cell.value if cell.most == most else fraction(cell) * most)
            for person, cell in self.cells(grading).items()
            if not cell.is_excused
        }

    @cached_property
    def _complete_totals(self) -> dict[int, float]:
        if self.book.total_obstacle:
            return {}
        # Teammates usually have the very same cell objects, and those belong to one column each.
        known: dict[tuple[int, ...], float | None] = {}
        found = {}
        for person, own in self.book.cells.items():
            if (key := tuple(map(id, own.values()))) not in known:
                known[key] = self._total(own)
            if (total := known[key]) is not None:
                found[person] = total
        return found

    def _total(self, own: Mapping[int, Cell]) -> float | None:
        weighting = self.book.weighting
        if any(cell.is_excused for cell in own.values()):
            # The student has other shares, so the total so far may have another maximum.
            total = self.book.total(own)
            return float(fraction(total) * weighting.most) if total and total.is_complete else None
        return float(weighting.value(own)) if own.keys() >= weighting.weights.keys() else None


def summary_of(columns: Columns, enrolled: Sequence[int]) -> Summary:
    return Summary(Gradebook.of(columns, enrolled))


def find_students(course: Course, *, has_left: bool = False, search: str = "") -> list[int]:
    """Return the enrolment IDs of the students whose details or team match, ordered by name."""
    found = students(course, has_left=has_left)
    keys = list(found.values_list("pk", flat=True))
    if not search:
        return keys
    matches = matching(found, search, "team_name")
    return [pk for pk in keys if pk in matches]


def with_missing_grades(people: Sequence[int], book: Gradebook) -> list[int]:
    """Return the enrolment IDs in `people` that lack a grade in a column that has been graded."""
    return [pk for pk in people if not book.cells.get(pk, {}).keys() >= book.graded]


def sort(people: Sequence[int], values: Mapping[int, float], *, descending: bool) -> list[int]:
    """Sort people by their value. Ties keep their order, and people without a value come last."""
    valued = sorted(filter(values.__contains__, people), key=values.__getitem__, reverse=descending)
    return valued + [pk for pk in people if pk not in values]
