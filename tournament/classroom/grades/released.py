"""The grades that students can see, of one column or as the term's total, to pass them on."""

from __future__ import annotations

from dataclasses import dataclass, field
from decimal import Decimal

from tournament.core.errors import Refusal
from tournament.core.number_parsing import format_number
from tournament.core.plurals import listed
from tournament.domain.courses.models import Course

from . import selectors
from .gradebook.exports import TOTAL_TITLE, load_gradebook, total_grade
from .gradebook.table import Gradebook
from .gradebook.totals import PERCENT
from .models import Grade, Grading
from .platform_export.fill import EXCUSED_NOTE
from .selectors import grade_warnings


@dataclass
class Released:
    """`left_out` has the reason for each student whose grade is withheld, by enrolment ID."""

    title: str
    most: Decimal
    grades: list[Grade] = field(default_factory=list)
    left_out: dict[int, str] = field(default_factory=dict)
    warnings: list[str] = field(default_factory=list)


def of_scheme(grading: Grading) -> Released:
    """Raises Refusal if no grade has been released."""
    grades = list(grading.grades.order_by("pk"))
    if not grades:
        raise Refusal("These grades have not been released yet.")
    if not all(one.most for one in grades):
        raise Refusal("This column has no marks.")
    found, hidden = Released(grading.name, grades[-1].most), selectors.hidden(grading.course_id)
    for grade in grades:
        if (grading.pk, grade.person_id) in hidden:
            found.left_out[grade.person_id] = "The grade would reveal results that are hidden."
        elif grade.is_excused:
            found.left_out[grade.person_id] = EXCUSED_NOTE
        else:
            found.grades.append(grade)
    preview = selectors.preview_of(grading, with_users=False)
    if preview.differs or preview.is_pending:
        found.warnings.append("Changes that have not been released are not included.")
    found.warnings += grade_warnings(grading.course_id, found.grades)
    return found


def totals(course: Course, *, missing_as_zero: bool) -> Released:
    """Return the totals of the released columns. Raises Refusal if none of them has a weight."""
    whole, rows = load_gradebook(course)
    hidden = selectors.hidden(course.pk)
    cells = {
        person: {pk: c for pk, c in own.items() if c.is_published and (pk, person) not in hidden}
        for person, own in whole.cells.items()
    }
    book = Gradebook(whole.schemes, cells, whole.graded & {pk for c in cells.values() for pk in c})
    if not book.counted:
        raise Refusal("There is no total yet, because no weighted column has been released.")
    found = Released(TOTAL_TITLE, PERCENT)
    for row in rows:
        total = book.total(cells.get(row.person.pk, {}))
        missing = total.missing if total else []
        if waiting := [one.name for one in missing if one.pk in row.cells]:
            found.left_out[row.person.pk] = f"A grade is not released yet: {listed(waiting)}."
        elif missing and not missing_as_zero:
            names = listed([one.name for one in missing])
            found.left_out[row.person.pk] = f"A grade is missing: {names}."
        elif total and total.most:
            found.grades.append(total_grade(row.person, total))
        else:
            found.left_out[row.person.pk] = EXCUSED_NOTE
    if book.pending:
        found.warnings.append(
            f"Not released yet: {listed([one.name for one in book.pending])}. The total covers"
            f" only the other {format_number(book.counted_share)}% of the term, and is scaled to"
            " the column's maximum."
        )
    found.warnings += grade_warnings(course.pk, found.grades)
    return found
