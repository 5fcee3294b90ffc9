"""One student's row of the gradebook, as a card on the staff's page for that student."""

from __future__ import annotations

from dataclasses import dataclass

from tournament.classroom.grades.gradebook.cells import Cell
from tournament.classroom.grades.gradebook.table import row_of
from tournament.classroom.grades.gradebook.totals import Total
from tournament.domain.courses.models import Enrolment

from .gradebook_cells import text_of, url_pattern


@dataclass(frozen=True)
class GradeLine:
    name: str
    url: str
    grade: str
    status: str
    is_released: bool

    @property
    def status_class(self) -> str:
        return "tone-good" if self.is_released else "soft"


@dataclass(frozen=True)
class StudentGrades:
    lines: list[GradeLine]
    total: Total | None

    @property
    def shows_total(self) -> bool:
        return self.total is not None and self.total.is_complete

    @property
    def is_incomplete(self) -> bool:
        return bool(self.total and self.total.missing)

    @property
    def total_label(self) -> str:
        return "Total so far" if self.total and self.total.pending else "Total"


def student_grades(person: Enrolment) -> StudentGrades | None:
    """Return the card with a student's grades, or None if the course has no gradings."""
    book, row = row_of(person)
    url, lines = url_pattern("grades:override", arguments=2), []
    for grading in book.gradings:
        cell = row.cells.get(grading.pk)
        status = "Missing" if grading.pk in book.graded else "Not graded yet"
        is_out = any(one.is_graded_by(grading) for one in book.disqualified.get(person.pk, ()))
        lines.append(
            GradeLine(
                name=grading.name,
                url=url.format(grading.pk, person.pk),
                grade=text_of(cell) if cell else "",
                status=_cell_status(cell, is_disqualified=is_out) if cell else status,
                is_released=bool(cell and cell.is_published and not cell.is_outdated),
            )
        )
    return StudentGrades(lines, row.total) if lines else None


def _cell_status(cell: Cell, *, is_disqualified: bool) -> str:
    status = "Released" if cell.is_published else "Not released"
    if cell.is_outdated:
        status = f"Next release: {text_of(cell.upcoming).lower()}"
    notes = {
        "provisional": cell.is_provisional,
        "overridden": cell.is_overridden,
        "kept above the recalculated grade": cell.is_kept,
        "disqualified": is_disqualified,
    }
    return ", ".join([status, *(note for note, applies in notes.items() if applies)])
