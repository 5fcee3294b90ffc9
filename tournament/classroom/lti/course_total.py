"""The course total that a platform will calculate from this site's columns.

No tool can read that total or its settings. By default, Moodle and Canvas add up a student's points
and the columns' maxima, and skip the columns in which the student has no grade.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import suppress
from decimal import Decimal
from typing import NamedTuple

from tournament.classroom.grades import released
from tournament.classroom.grades.gradebook.totals import percent_of
from tournament.classroom.grades.released import Values
from tournament.classroom.marks.text import rounded
from tournament.core.database.folding import fold
from tournament.core.errors import Refusal
from tournament.domain.courses.models import Enrolment

from .grade_plan import OtherColumn, Plan, SectionPlan
from .models import Connection, SentGrade


class CourseTotal(NamedTuple):
    """One student's total in the platform. `here` is their total on this site, in percent."""

    person: Enrolment
    section: Connection
    points: Decimal
    most: Decimal
    here: Decimal | None

    @property
    def percent(self) -> Decimal:
        return percent_of(self.points, self.most)

    @property
    def difference(self) -> Decimal:
        """The distance in percentage points, unless rounding alone can explain it."""
        distance = Decimal() if self.here is None else abs(self.percent - self.here)
        return distance if distance > Decimal("0.05") else Decimal()


def course_totals(plan: Plan) -> list[CourseTotal]:
    """Return the totals after sending the grades that need no tick, largest difference first.

    The other columns are not read again, so they count as they were last seen.
    """
    course, own = plan.selection.course, Values()
    with suppress(Refusal):  # no column has a weight
        own = released.total_values(course, missing_as_zero=True)
    people = course.enrolments.filter(has_left=False).select_related("user")
    by_id = {one.lti_id: one for one in people}
    totals = []
    for part in plan.sections:
        columns = list(_columns(part))
        for user_id in part.section.members.values_list("user_id", flat=True):
            person = by_id.get(user_id)
            if person and (graded := [one for one in columns if person.pk in one[1]]):
                points = sum((values[person.pk] for _, values in graded), Decimal())
                most = sum((maximum for maximum, _ in graded), Decimal())
                here = own.grades.get(person.pk)
                percent = here and percent_of(here.value, here.most)
                totals.append(CourseTotal(person, part.section, points, most, percent))
    return sorted(totals, key=lambda one: (-one.difference, fold(str(one.person)), one.person.pk))


def _columns(part: SectionPlan) -> Iterator[tuple[Decimal, Mapping[int, Decimal]]]:
    """Yield each column's maximum, and its grades by enrolment ID."""
    after = ((row.person.pk, row.value if row.is_ready else row.old) for row in part.rows)
    yield part.maximum, {pk: value for pk, value in after if value is not None}
    for other in part.others:
        if other.transfer:
            maximum = rounded(other.column.maximum or other.transfer.maximum)
            yield maximum, dict(_sent(other, maximum / other.transfer.maximum))


def _sent(other: OtherColumn, factor: Decimal) -> Iterator[tuple[int, Decimal]]:
    grades = SentGrade.objects.filter(transfer=other.transfer)
    for person, state, value, seen in grades.values_list("person", "state", "value", "seen"):
        if (there := value if state == SentGrade.State.WAITING else seen) is not None:
            yield person, rounded(there * factor)
