"""The gradebook as a table for download, and its totals as grades for a learning platform."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import partial

from tournament.classroom.grades import calculated, disqualifications
from tournament.classroom.grades.models import Grade, Grading
from tournament.classroom.grades.overrides import EXCUSED
from tournament.classroom.grades.platform_export.export import Source
from tournament.classroom.grades.selectors import grade_warnings
from tournament.classroom.grades.sending_guard import sending_obstacles
from tournament.core.errors import Refusal
from tournament.core.number_parsing import format_number
from tournament.core.obstacles import Obstacle
from tournament.core.plurals import counted, listed
from tournament.domain.agents.enrolled_people import borrowed_addresses
from tournament.domain.courses.models import Course, Enrolment
from tournament.results.exports.rows import Columns as ExportColumns
from tournament.results.exports.rows import Rows

from .cells import Columns
from .table import Gradebook, Row, rows_of, students
from .totals import Total, share_of
from .weights import unanswered

TOTAL_TITLE = "Term grade"  # Canvas and Moodle treat some titles with "total" as calculated columns
_NAMES_LISTED = 10
CURRENT, RELEASED = "current", "released"


def table_rows(course: Course, grades: str = CURRENT) -> Rows[Row]:
    """Return a row for each student, including those who left the course with a grade.

    See `load_gradebook` for `grades`.

    A missing grade is an empty cell, and so is an incomplete total. `notes` explains both. An
    excuse is `EX`. Writes nothing, because downloads are built from a read-only snapshot.
    """
    book, rows = load_gradebook(course, grades)
    headings, stale = _headings(book.gradings), [] if grades == RELEASED else _stale_gradings(book)
    borrowed = borrowed_addresses(course)
    totals: ExportColumns[Row] = {
        "total": lambda row: (
            float(row.total.value) if row.total and row.total.is_complete else None
        ),
        "total_out_of": lambda row: float(row.total.most) if row.total else None,
    }
    columns: ExportColumns[Row] = {
        "full_name": lambda row: str(row.person),
        "email": lambda row: "" if row.person.pk in borrowed else row.person.address,
        "login": lambda row: row.person.login,
        "number": lambda row: row.person.number,
        "team": lambda row: row.team,
        **{heading: partial(_exported, pk) for pk, heading in headings.items()},
        **({} if book.total_obstacle else totals),
        "notes": lambda row: " ".join(_notes(book, row, stale, grades)),
        "provisional": lambda row: ", ".join(one.name for one in _provisional(book, row)),
        "sanctions": lambda row: disqualifications.describe(
            book.disqualified.get(row.person.pk, [])
        ),
    }
    return Rows(columns, rows)


def table_obstacles(course: Course, grades: str) -> list[Obstacle]:
    if not unanswered(list(course.gradings.all())):  # saves loading the grades twice
        return []
    return sending_obstacles(load_gradebook(course, grades)[0], is_for_staff=True)


def total_source(course: Course, *, missing_as_zero: bool, released: bool = False) -> Source:
    """Return the students' totals for export. Raises Refusal if the gradebook has no total.

    Also raises Refusal while unreleased grades that the total needs are being recalculated. A
    student with a missing grade is left out unless `missing_as_zero` is true.
    """
    book, rows = load_gradebook(course, RELEASED if released else CURRENT)
    if book.total_obstacle:
        raise Refusal(book.total_obstacle)
    outdated = [one for one in _stale_gradings(book) if one.weight and not released]
    for grading in outdated:
        calculated.enqueue_if_outdated(grading)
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
        book=book,
        no_grade_note="This person has no total. A weighted grade is missing, or all are excused.",
    )


def total_grade(person: Enrolment, total: Total) -> Grade:
    grade = Grade(person=person, value=total.value, most=total.most, reason=total.explanation())
    grade.is_provisional = bool(total.provisional)
    return grade


def _provisional(book: Gradebook, row: Row) -> list[Grading]:
    cells = ((one, row.cells.get(one.pk)) for one in book.gradings)
    return [one for one, cell in cells if cell and cell.is_provisional]


def _exported(grading: int, row: Row) -> float | str | None:
    cell = row.cells.get(grading)
    if cell is None:
        return None
    return EXCUSED if cell.is_excused else float(cell.value)


def load_gradebook(course: Course, grades: str = CURRENT) -> tuple[Gradebook, list[Row]]:
    """Return the gradebook and its rows, with the `CURRENT` or only the `RELEASED` grades.

    For any other `grades`, a cell has its released grade or else its current one, as in the API.
    """
    current = list(students(course))
    book = Gradebook.of(Columns.of(course), [one.pk for one in current])
    if grades in (CURRENT, RELEASED):
        book = book.current() if grades == CURRENT else book.released(course.pk)
    former = [one for one in students(course, has_left=True) if book.cells.get(one.pk)]
    return book, rows_of(book, [*current, *former])


def _stale_gradings(book: Gradebook) -> list[Grading]:
    return [one for one in book.gradings if not (one.is_manual or calculated.is_current(one))]


def bring_up_to_date(gradings: Iterable[Grading]) -> None:
    """Calculate what the background worker has yet to, so that a file has no outdated grade."""
    for one in gradings:
        if not (one.is_manual or _is_running(one) or calculated.is_current(one)):
            calculated.refresh(one)


def _is_running(grading: Grading) -> bool:
    return grading.tournament is not None and grading.tournament.is_live


def _headings(gradings: Sequence[Grading]) -> dict[int, str]:
    """Return a unique column heading for each grading, keyed by grading ID."""
    headings: dict[int, str] = {}
    for grading in gradings:
        share = share_of(grading, gradings)
        weight = "" if share is None else f", weight {format_number(share)}%"
        heading = f"{grading} (out of {format_number(grading.most)}{weight})"
        headings[grading.pk] = (
            f"{heading} #{grading.pk}" if heading in headings.values() else heading
        )
    return headings


def _notes(book: Gradebook, row: Row, stale: list[Grading], grades: str) -> Iterator[str]:
    if row.person.has_left:
        yield "Left the course."
    for grading in book.gradings:
        if cell := row.cells.get(grading.pk):
            notes = cell.labels
            if grading in stale:
                notes.append("not yet recalculated")
            if cell.most != grading.most:
                notes.append(f"out of {format_number(cell.most)}")
            if grading in book.unweighted:
                notes.append("left out of the total, because it has no weight")
            if grading in book.pending:
                notes.append("not yet part of the total")
        elif grades == RELEASED:
            notes = ["no released grade"]
        else:
            notes = ["no grade" if grading.pk in book.graded else "not graded yet"]
        if notes:
            yield f"{grading}: {', '.join(notes)}."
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
        (grading, row.cells[grading.pk])
        for grading in book.counted
        for row in rows
        if grading.pk in row.cells
    ]
    if outdated := [grading for grading, cell in cells if cell.is_outdated]:
        yield f"The totals use released grades that are out of date: {_names(outdated)}."
    if kept := [grading for grading, cell in cells if cell.is_kept]:
        yield f"The totals use grades that are kept above the recalculated ones: {_names(kept)}."


def _names(gradings: list[Grading]) -> str:
    return ", ".join(f"“{one}”" for one in dict.fromkeys(gradings))
