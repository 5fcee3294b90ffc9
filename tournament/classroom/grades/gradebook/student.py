"""The part of the gradebook that one student may see."""

from __future__ import annotations

from dataclasses import dataclass
from decimal import Decimal

from tournament.classroom.grades import description, selectors
from tournament.classroom.grades.models import Grade, Grading
from tournament.domain.courses.models import Course

from .totals import FULL_WEIGHT, Total, total_of, weight_sum


@dataclass(frozen=True)
class Item:
    """A scheme in which the student has a published grade, or that is shown to students."""

    scheme: Grading
    grade: Grade | None
    rules: list[str]  # empty unless the scheme is shown to students


@dataclass(frozen=True)
class Report:
    """A student's grades and total. `total` is None unless the weights add up to 100.

    The total has the student's published grades only. Weighted schemes without such a grade are
    listed in `total.pending` if they are shown to students, and summed in `unnamed_weight` if not.
    """

    items: list[Item]
    total: Total | None
    unnamed_weight: Decimal

    @property
    def open_weight(self) -> Decimal:
        """The weight of the schemes in which the student has no published grade."""
        return FULL_WEIGHT - self.total.most if self.total else Decimal()


def report_for(user_id: int, course: Course) -> Report:
    grades = {one.grading_id: one for one in selectors.own_grades(user_id, course)}
    schemes = list(course.gradings.select_related("tournament", "series"))
    rules = description.describe_all(one for one in schemes if one.is_shown_to_students)
    graded = [one for one in reversed(schemes) if one.pk in grades]
    announced = [one for one in schemes if one.pk in rules and one.pk not in grades]
    listed = [*graded, *announced]
    items = [Item(one, grades.get(one.pk), rules.get(one.pk, [])) for one in listed]
    if weight_sum(schemes) != FULL_WEIGHT:
        return Report(items, None, Decimal())
    return Report(items, total_of(grades, graded, announced), FULL_WEIGHT - weight_sum(listed))
