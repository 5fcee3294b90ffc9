"""The course total that a platform will calculate from this site's columns.

No tool can read that total or its settings. By default, Moodle and Canvas add up a student's points
and the columns' maxima, and skip the columns in which the student has no grade. Canvas calls that
the current score. Its final score counts those columns as 0.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import suppress
from decimal import Decimal
from typing import NamedTuple

from tournament.classroom.grades import released
from tournament.classroom.grades.gradebook.totals import percent_of
from tournament.classroom.grades.released import Values
from tournament.core.database.folding import fold
from tournament.core.errors import Refusal
from tournament.domain.courses.models import Enrolment

from .grade_plan import Plan, SectionPlan
from .messages import Column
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
        """The percentage points between the platform's total and ours, or 0 for mere rounding."""
        distance = Decimal() if self.here is None else abs(self.percent - self.here)
        return distance if distance > Decimal("0.05") else Decimal()


def is_known(plan: Plan) -> bool:
    """Return True if `plan` has read every column from the platform, where teachers may edit it."""
    return all(
        all(one in part.readings for one in part.others) and all(part.unused.values())
        for part in plan.sections
    )


class Prediction(NamedTuple):
    """Each student's predicted total in the platform, sorted by `difference`, largest first.

    `unused` has the columns that get no grades from this course, but may count in those totals.
    """

    totals: list[CourseTotal]
    unused: list[Column]


def predict(plan: Plan) -> Prediction:
    """Predict the platform's course totals once `plan`'s grades are sent, except undecided ones.

    The list of totals is empty unless `is_known(plan)`.
    """
    if not is_known(plan):
        unused = (pair for part in plan.sections for pair in part.unused.items())
        return Prediction([], [column for column, found in unused if not found or found.results])
    course, own = plan.selection.course, Values()
    with suppress(Refusal):  # no column has a weight
        own = released.total_values(course, missing_as_zero=True)
    people = course.enrolments.filter(has_left=False).select_related("user")
    by_id = {one.lti_id: one for one in people}
    totals, counted = [], []
    for part in plan.sections:
        user_ids = part.section.members.values_list("user_id", flat=True)
        members = [by_id[one] for one in user_ids if one in by_id]
        columns = list(_columns(part, members))
        for column, found in part.unused.items():
            if found and any(found.points_of(one) is not None for one in members):
                counted.append(column)
        for person in members:
            if graded := [one for one in columns if person.pk in one[1]]:
                points = sum((values[person.pk] for _, values in graded), Decimal())
                most = sum((maximum for maximum, _ in graded), Decimal())
                here = own.grades.get(person.pk)
                percent = here and percent_of(here.value, here.most)
                totals.append(CourseTotal(person, part.section, points, most, percent))
    totals.sort(key=lambda one: (-one.difference, fold(str(one.person)), one.person.pk))
    return Prediction(totals, counted)


def _columns(
    part: SectionPlan, people: list[Enrolment]
) -> Iterator[tuple[Decimal, Mapping[int, Decimal]]]:
    """Yield each column's maximum, and its grades by enrolment ID, including the queued ones."""
    columns = [(part.comparison, {row.person.pk: row.value for row in part.rows if row.is_ready})]
    for other in part.others:
        found, transfer = part.readings[other], other.transfer
        is_sending = transfer and not (transfer.is_over or transfer.is_superseded)
        waiting = (one for one in found.earlier.values() if one.state == SentGrade.State.WAITING)
        columns.append(
            (
                found,
                {one.person_id: found.rescaled(one, one.value) for one in waiting if is_sending},
            )
        )
    columns += [(found, {}) for found in part.unused.values() if found]
    for found, coming in columns:
        points = {one.pk: found.points_of(one) for one in people} | coming
        yield found.maximum, {pk: value for pk, value in points.items() if value is not None}
