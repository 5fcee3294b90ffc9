"""Released grades, of one grading or the term's total, for sending to a learning platform."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass, field
from decimal import Decimal

from tournament.core.errors import Refusal
from tournament.core.number_parsing import format_number
from tournament.core.plurals import listed
from tournament.domain.courses.models import Course, CourseRole

from . import selectors
from .gradebook.cells import Columns
from .gradebook.exports import TOTAL_TITLE, total_grade
from .gradebook.table import Gradebook
from .gradebook.totals import PERCENT, Total
from .hundredths import from_hundredths, hundredths
from .models import Grade, Grading
from .platform_export.fill import EXCUSED_NOTE
from .rules import Mark
from .selectors import grade_warnings


@dataclass
class Released:
    """Grades to send. `left_out` maps enrolment IDs to the reason why a grade is withheld."""

    title: str
    most: Decimal
    book: Gradebook
    grades: list[Grade] = field(default_factory=list)
    left_out: dict[int, str] = field(default_factory=dict)
    warnings: list[str] = field(default_factory=list)


@dataclass
class Values:
    """Grades to send, without the costly explanations. Both fields are keyed by enrolment ID.

    `left_out` has the reason why a grade is withheld.
    """

    grades: dict[int, Mark] = field(default_factory=dict)
    left_out: dict[int, str] = field(default_factory=dict)


def column_values(course: int, gradings: Collection[int]) -> dict[int, Values]:
    found, hidden = {pk: Values() for pk in gradings}, selectors.hidden(course)
    grades = Grade.objects.filter(grading__in=gradings, most__gt=0)
    fields = ("grading", "person", hundredths("value"), hundredths("most"), "is_excused")
    for pk, person, value, most, is_excused in grades.values_list(*fields):
        if reason := _withheld((pk, person) in hidden, is_excused):
            found[pk].left_out[person] = reason
        else:
            found[pk].grades[person] = Mark(from_hundredths(value), from_hundredths(most))
    return found


def total_values(course: Course, *, missing_as_zero: bool, book: Gradebook | None = None) -> Values:
    """Return students' released totals without explanations. `book` is the gradebook, if loaded."""
    _, given, left_out = _totals(course, missing_as_zero, book)
    return Values({pk: Mark(total.value, total.most) for pk, total in given.items()}, left_out)


def of_grading(grading: Grading) -> Released:
    """Return the grading's released grades for sending. Raises Refusal if there are none."""
    grades = list(grading.grades.order_by("pk"))
    if not grades:
        raise Refusal("These grades have not been released yet.")
    if not all(one.most for one in grades):
        raise Refusal("This column has no marks.")
    hidden, given, left_out = selectors.hidden(grading.course_id), [], {}
    for grade in grades:
        if reason := _withheld((grading.pk, grade.person_id) in hidden, grade.is_excused):
            left_out[grade.person_id] = reason
        else:
            given.append(grade)
    book = Gradebook.of_grades(grading, given)
    found = Released(grading.name, grades[-1].most, book, given, left_out)
    preview = selectors.preview_of(grading, with_users=False)
    if preview.differs or preview.is_pending:
        found.warnings.append("Changes that have not been released are not included.")
    found.warnings += grade_warnings(grading.course_id, found.grades, grading)
    return found


def totals(course: Course, *, missing_as_zero: bool) -> Released:
    """Return the totals of the released gradings. Raises Refusal if none of them has a weight."""
    book, given, left_out = _totals(course, missing_as_zero)
    people = course.enrolments.select_related("user")
    grades = [total_grade(one, given[one.pk]) for one in people if one.pk in given]
    found = Released(TOTAL_TITLE, PERCENT, book, grades, left_out)
    if book.pending:
        found.warnings.append(
            f"Not released yet: {listed([one.name for one in book.pending])}. The total covers"
            f" only the other {format_number(book.counted_share)}% of the term, and is scaled to"
            " the column's maximum."
        )
    found.warnings += grade_warnings(course.pk, found.grades)
    return found


def _totals(
    course: Course, missing_as_zero: bool, whole: Gradebook | None = None
) -> tuple[Gradebook, dict[int, Total], dict[int, str]]:
    """Return (gradebook of released grades, students' totals, reasons for missing totals)."""
    people = dict(course.enrolments.filter(role=CourseRole.STUDENT).values_list("pk", "has_left"))
    whole = whole or Gradebook.of(Columns.of(course), [pk for pk in people if not people[pk]])
    book = whole.released(course.pk)
    cells = book.cells
    if not book.counted:
        raise Refusal("There is no total yet, because no weighted column has been released.")
    given, left_out = {}, {}
    for person in (pk for pk, has_left in people.items() if not has_left or pk in cells):
        total = book.total(cells.get(person, {}))
        missing = total.missing if total else []
        if waiting := [one.name for one in missing if one.pk in whole.cells.get(person, {})]:
            left_out[person] = f"A grade is not released yet: {listed(waiting)}."
        elif missing and not missing_as_zero:
            left_out[person] = f"A grade is missing: {listed([one.name for one in missing])}."
        elif total and total.most:
            given[person] = total
        else:
            left_out[person] = EXCUSED_NOTE
    return book, given, left_out


def _withheld(is_hidden: bool, is_excused: bool) -> str:
    if is_hidden:
        return "The grade would reveal results that are hidden."
    return EXCUSED_NOTE if is_excused else ""
