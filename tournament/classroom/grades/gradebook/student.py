"""The part of the gradebook that one student may see."""

from __future__ import annotations

from dataclasses import dataclass
from decimal import Decimal

from tournament.classroom.grades import selectors
from tournament.classroom.grades.grading_texts import description
from tournament.classroom.grades.models import Grade, Grading
from tournament.domain.courses.models import Course

from .totals import PERCENT, Total, percent_of, total_of, weight_sum
from .weights import unanswered


@dataclass(frozen=True)
class Item:
    """A grading in which the student has a released grade, or that is shown to students."""

    grading: Grading
    grade: Grade | None
    rules: list[str]  # empty unless the grading is shown to students
    share: Decimal | None = None  # of this student's total, in percent


@dataclass(frozen=True)
class Report:
    """A student's grades and total. `total` is None if no grading has a weight.

    It is also None while the student has a grade whose weight staff have yet to choose.

    The total has the student's released grades only. Weighted gradings without such a grade are
    listed in `total.pending` if they are shown to students, and summed in `unnamed_share` if not.
    """

    items: list[Item]
    total: Total | None
    unnamed_share: Decimal

    @property
    def open_share(self) -> Decimal:
        """The percentage of the term's total for which the student has no released grade yet."""
        return PERCENT - self.total.most if self.total else Decimal()


def report_for(user_id: int, course: Course) -> Report:
    grades = {one.grading_id: one for one in selectors.own_grades(user_id, course)}
    gradings = list(course.gradings.select_related("tournament", "series"))
    rules = description.describe_all(one for one in gradings if one.is_shown_to_students)
    graded = [one for one in reversed(gradings) if one.pk in grades]
    announced = [one for one in gradings if one.pk in rules and one.pk not in grades]
    listed = [*graded, *announced]
    total, whole = total_of(grades, gradings, graded, announced), weight_sum(gradings)
    shares = {part.grading: part.share for part in (*total.parts, *total.pending)}
    items = [
        Item(one, grades.get(one.pk), rules.get(one.pk, []), shares.get(one)) for one in listed
    ]
    unnamed = percent_of(whole - weight_sum(listed), whole - weight_sum(total.excused))
    has_total = whole and not any(one.pk in grades for one in unanswered(gradings))
    return Report(items, total if has_total else None, unnamed)
