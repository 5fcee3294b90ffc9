"""One grading's current grades, with explanations loaded only for selected students.

Loading every explanation is too slow for a large course.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from decimal import Decimal
from functools import cached_property
from statistics import median

from tournament.classroom.grades import overrides
from tournament.classroom.grades.gradebook.cells import Columns, load_cells
from tournament.classroom.grades.models import Grading
from tournament.domain.courses.models import CourseRole

from . import unreleased
from .preview import Change


class Overview:
    """One grading's calculated and released grades, loaded without their explanations."""

    def __init__(self, grading: Grading) -> None:
        self.grading, self._overrides = grading, overrides.of_grading(grading)
        columns = Columns(grading.course, [grading], {grading.pk: self._overrides})
        self.cells = {person: own[grading.pk] for person, own in load_cells(columns).items()}
        self._left = columns.left
        self._latest = {pk: cell.latest for pk, cell in self.cells.items() if cell.latest}

    @cached_property
    def people(self) -> list[int]:
        """The enrolment IDs of everyone who gets a grade, best grade first, then by team."""
        by_team = self.grading.calculated.order_by("pk").values_list("person", flat=True)
        found = [pk for pk in dict.fromkeys([*by_team, *self._latest]) if pk in self._latest]
        return sorted(found, key=lambda pk: (self._latest[pk].is_excused, -self._latest[pk].value))

    @cached_property
    def students(self) -> set[int]:
        """The enrolment IDs of the graded people who have not left the course."""
        return self._latest.keys() - self._left

    @cached_property
    def groups(self) -> list[list[int]]:
        """Groups of enrolment IDs. Teammates whose grades are the same form one group."""
        teams = dict(self.grading.calculated.values_list("person", "entry__team"))
        teams |= self._overrides.members
        found: dict[object, list[int]] = defaultdict(list)
        for pk in self.people:
            is_alone = pk in self._overrides.people or not teams.get(pk)
            found[(pk,) if is_alone else (teams[pk], self.cells[pk])].append(pk)
        return list(found.values())

    @cached_property
    def is_provisional(self) -> bool:
        return self.grading.calculated.filter(is_provisional=True).exists()

    @cached_property
    def unreleased(self) -> int:
        return sum(not cell.is_published for cell in self.cells.values())

    @cached_property
    def changes(self) -> int:
        return self.unreleased + sum(cell.is_outdated for cell in self.cells.values())

    @cached_property
    def kept(self) -> int:
        return sum(cell.is_kept for cell in self.cells.values())

    @cached_property
    def spread(self) -> dict[str, Decimal]:
        cells = map(self._latest.__getitem__, self.students)
        values = sorted(cell.value for cell in cells if not cell.is_excused)
        if not values:
            return {}
        return {"lowest": values[0], "median": median(values), "highest": values[-1]}

    def ungraded(self) -> list[int]:
        """Return the IDs of the enrolments of current students who would get no grade."""
        enrolled = self.grading.course.enrolments.filter(role=CourseRole.STUDENT, has_left=False)
        return [pk for pk in enrolled.values_list("pk", flat=True) if pk not in self._latest]

    def rows(self, keys: Sequence[int]) -> list[Change]:
        """Return each enrolment's grade change with its explanation, in the order of `keys`."""
        rows = unreleased.rows(self.grading, only=keys, with_users=True)
        return sorted(rows, key=lambda row: keys.index(row.person.pk))
