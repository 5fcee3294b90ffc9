"""The gradebook as a table for download, and its totals as grades for a learning platform."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any

from tournament.classroom.grades import calculated, disqualifications
from tournament.classroom.grades.models import Grade, Grading
from tournament.classroom.grades.overrides import EXCUSED
from tournament.classroom.grades.platform_export.export import Source
from tournament.classroom.grades.selectors import grade_warnings
from tournament.core.errors import Refusal
from tournament.core.number_parsing import format_number
from tournament.core.plurals import counted, listed
from tournament.domain.courses.models import Course, Enrolment

from .cells import Cell, Columns
from .table import Gradebook, Row, rows_of, students
from .totals import Total, share_of

TOTAL_TITLE = "Term grade"  # Canvas and Moodle treat some titles with "total" as calculated columns
_NAMES_LISTED = 10


def table_rows(course: Course) -> Iterator[dict[str, Any]]:
    """Yield a row for each student, including those who left the course with a grade.

    A missing grade is an empty cell, and so is an incomplete total. `notes` explains both. An
    excuse is `EX`. Writes nothing, because downloads are built from a read-only snapshot.
    """
    book, rows = load_gradebook(course)
    headings, stale = _headings(book.schemes), _stale_schemes(book, rows)
    for row in rows:
        person, total = row.person, row.total
        grades = {heading: _exported(row.cells.get(pk)) for pk, heading in headings.items()}
        totals: dict[str, float | None] = {}
        if total is not None:
            totals["total"] = float(total.value) if total.is_complete else None
            totals["total_out_of"] = float(total.most)
        yield {
            "full_name": str(person),
            "email": person.address,
            "login": person.login,
            "number": person.number,
            "team": row.team,
            **grades,
            **totals,
            "notes": " ".join(_notes(book, row, stale)),
            "provisional": ", ".join(one.name for one in _provisional(book, row)),
            "sanctions": disqualifications.describe(book.disqualified.get(person.pk, [])),
        }


def total_source(course: Course, *, missing_as_zero: bool) -> Source:
    """Return the students' totals for export. Raises Refusal if the gradebook has no total.

    Also raises Refusal while unpublished grades that the total needs are being recalculated.
    A student with a missing grade is left out unless `missing_as_zero` is true.
    """
    book, rows = load_gradebook(course)
    if book.total_obstacle:
        raise Refusal(book.total_obstacle)
    outdated = [one for one in _stale_schemes(book, rows) if one.weight]
    for scheme in outdated:
        calculated.enqueue_if_outdated(scheme)
    # The grades of a running tournament change all the time, so they only cause a warning.
    if stale := [one for one in outdated if not _is_running(one)]:
        raise Refusal(
            f"The grades of {_names(stale)} are being recalculated. Try again in a moment."
        )
    totals = [(row, row.total) for row in rows if row.total and row.total.parts]
    incomplete = [row for row, total in totals if total.missing]
    exported = [(row, total) for row, total in totals if missing_as_zero or not total.missing]
    grades = [total_grade(row.person, total) for row, total in exported]
    warnings = list(_total_warnings(book, [row for row, _ in exported]))
    warnings += grade_warnings(course.pk, grades)
    if incomplete:
        names = listed([str(row.person) for row in incomplete], _NAMES_LISTED)
        effect = "count as 0" if missing_as_zero else "prevent a total"
        warnings.append(
            f"Missing grades {effect} for {counted(len(incomplete), 'student')}: {names}."
        )
    return Source(
        course_id=course.pk,
        title=TOTAL_TITLE,
        most=book.counted_share,
        grades=grades,
        warnings=warnings,
        no_grade_note="This person has no total. A weighted grade is missing, or all are excused.",
    )


def total_grade(person: Enrolment, total: Total) -> Grade:
    grade = Grade(person=person, value=total.value, most=total.most, reason=total.explanation())
    grade.is_provisional = bool(total.provisional)
    return grade


def _provisional(book: Gradebook, row: Row) -> list[Grading]:
    cells = ((one, row.cells.get(one.pk)) for one in book.schemes)
    return [one for one, cell in cells if cell and cell.is_provisional]


def _exported(cell: Cell | None) -> float | str | None:
    if cell is None:
        return None
    return EXCUSED if cell.is_excused else float(cell.value)


def load_gradebook(course: Course) -> tuple[Gradebook, list[Row]]:
    current = list(students(course))
    book = Gradebook.of(Columns.of(course), [one.pk for one in current])
    former = [one for one in students(course, has_left=True) if one.pk in book.cells]
    return book, rows_of(book, [*current, *former])


def _stale_schemes(book: Gradebook, rows: list[Row]) -> list[Grading]:
    """Return the schemes with unpublished grades that no longer match the results."""
    stale = []
    for scheme in book.schemes:
        cells = [row.cells[scheme.pk] for row in rows if scheme.pk in row.cells]
        is_published = cells and all(cell.is_published for cell in cells)
        if not (is_published or scheme.is_manual or calculated.is_current(scheme)):
            stale.append(scheme)
    return stale


def _is_running(scheme: Grading) -> bool:
    return scheme.tournament is not None and scheme.tournament.is_live


def _headings(schemes: Sequence[Grading]) -> dict[int, str]:
    """Return a unique column heading for each scheme, keyed by scheme ID."""
    headings: dict[int, str] = {}
    for scheme in schemes:
        share = share_of(scheme, schemes)
        weight = "" if share is None else f", weight {format_number(share)}%"
        heading = f"{scheme} (out of {format_number(scheme.most)}{weight})"
        headings[scheme.pk] = f"{heading} #{scheme.pk}" if heading in headings.values() else heading
    return headings


def _notes(book: Gradebook, row: Row, stale: list[Grading]) -> Iterator[str]:
    if row.person.has_left:
        yield "Left the course."
    for scheme in book.schemes:
        if cell := row.cells.get(scheme.pk):
            notes = cell.labels
            if scheme in stale and not cell.is_published:
                notes.append("not yet recalculated")
            if cell.most != scheme.most:
                notes.append(f"out of {format_number(cell.most)}")
            if scheme in book.pending:
                notes.append("not yet part of the total")
        else:
            notes = ["no grade" if scheme.pk in book.graded else "not graded yet"]
        if notes:
            yield f"{scheme}: {', '.join(notes)}."
    yield from _total_notes(book, row)


def _total_notes(book: Gradebook, row: Row) -> Iterator[str]:
    if row.total is None:
        yield book.total_obstacle
    elif row.total.missing:
        yield "No total, because a weighted grade is missing."
    elif not row.total.parts:
        yield "No total, because the student is excused from everything that has been graded."


def _total_warnings(book: Gradebook, rows: list[Row]) -> Iterator[str]:
    if book.pending:
        yield (
            f"Not graded yet: {_names(book.pending)}. The total covers only the other"
            f" {format_number(book.counted_share)}% of the term, and is scaled to the column's"
            " maximum."
        )
    if running := [one for one in book.counted if _is_running(one)]:
        yield f"These grades come from a tournament that has not finished: {_names(running)}."
    cells = [
        (scheme, row.cells[scheme.pk])
        for scheme in book.counted
        for row in rows
        if scheme.pk in row.cells
    ]
    if unpublished := [scheme for scheme, cell in cells if not cell.is_published]:
        yield (
            f"The totals include grades that are not released: {_names(unpublished)}. The file"
            " reveals them to students, even if the results are hidden."
        )
    if outdated := [scheme for scheme, cell in cells if cell.is_outdated]:
        yield f"The totals use released grades that are out of date: {_names(outdated)}."
    if kept := [scheme for scheme, cell in cells if cell.is_kept]:
        yield f"The totals use grades that are kept above the recalculated ones: {_names(kept)}."


def _names(schemes: list[Grading]) -> str:
    return ", ".join(f"“{one}”" for one in dict.fromkeys(schemes))
