"""Exporting grades into a learning platform's gradebook file, with a preview and warnings."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from decimal import Decimal
from functools import cached_property
from typing import Any

from django.utils.text import Truncator

from tournament.classroom.grades import calculated, selectors
from tournament.classroom.grades.gradebook.table import Gradebook
from tournament.classroom.grades.models import Grade, Grading
from tournament.classroom.grades.sending_guard import sending_obstacles
from tournament.classroom.marks.text import format_score, rounded
from tournament.classroom.tables.cells import is_text_column
from tournament.classroom.tables.import_questions import examples
from tournament.core.number_parsing import format_number
from tournament.core.obstacles import Obstacle
from tournament.core.plurals import counted, listed
from tournament.domain.agents.enrolled_people import merges
from tournament.domain.courses.models import Enrolment

from .earlier_feedback import EarlierExplanations
from .feedback import Feedback, cannot_keep_comments, combine
from .fill import NO_GRADE_NOTE, PERCENT, Row, fill
from .matching import has_title
from .memberless_teams import memberless_grades
from .participants import ParticipantIndex
from .sheet import NEW, Sheet

_STATUSES = ("ex", "needs grading", "in progress")
"""Status texts that learning platforms write in an otherwise numeric grade column."""
_LOSSY = "Moodle exports comments without their links, lists and formatting."


@dataclass(frozen=True)
class Source:
    """The grades to export: those of one grading, or the term's totals."""

    course_id: int
    title: str
    most: Decimal
    grades: list[Grade]
    warnings: list[str]
    book: Gradebook
    grading: Grading | None = None
    no_grade_note: str = NO_GRADE_NOTE
    memberless: Callable[[], dict[int, Grade]] = dict  # loads the grades of teams without members

    def obstacles(self, export: Export) -> list[Obstacle]:
        changes = [f"{row.name} ({row.overwrites} → {row.value})" for row in export.overwritten]
        return sending_obstacles(self.book, self.grading, overwritten=changes)


@dataclass
class Export:
    sheet: Sheet
    column: int
    title: str
    grading_total: Decimal
    maximum: Decimal  # the grade item's maximum, in points
    as_percent: bool
    feedback: Feedback
    feedback_obstacle: str  # why the requested feedback is not written
    rows: list[Row]
    missing: list[Enrolment]  # people who have a grade but no row in the file

    @property
    def out_of(self) -> Decimal:
        return PERCENT if self.as_percent else self.maximum

    @property
    def column_title(self) -> str:
        return self.title if self.column == NEW else self.sheet.title(self.column)

    @cached_property
    def filled(self) -> list[Row]:
        return [row for row in self.rows if row.value is not None]

    @cached_property
    def content(self) -> bytes:
        keeps = self.feedback is Feedback.ADD
        rows = [
            (row.cells, row.value, combine(row.existing.comment if keeps else "", row.reason))
            for row in self.rows
            if row.value is not None
        ]
        with_feedback = self.feedback is not Feedback.NONE
        return self.sheet.write(
            self.column, self.title, self.maximum, rows, with_feedback=with_feedback
        )

    @cached_property
    def digest(self) -> str:
        """The file's SHA-256 hex digest, used to check that the download matches the preview."""
        return hashlib.sha256(self.content).hexdigest()

    @property
    def instructions(self) -> str:
        with_feedback = self.feedback is not Feedback.NONE
        return self.sheet.instructions(self.column, self.column_title, with_feedback=with_feedback)

    @property
    def example(self) -> str:
        """A sentence with an example of how grades are scaled, or "" if they are not scaled."""
        if self.out_of == self.grading_total:
            return ""
        share = Decimal("0.9")
        given, written = (rounded(share * maximum) for maximum in (self.grading_total, self.out_of))
        unit = "%" if self.as_percent else f" of {format_number(self.out_of)}"
        return (
            f"Grades are scaled. For example, {format_score(given, self.grading_total)}"
            f" becomes {format_number(written)}{unit}."
        )

    @property
    def overwritten(self) -> list[Row]:
        return [row for row in self.filled if row.overwrites]

    @property
    def comments(self) -> int:
        """The number of exported rows that already have a teacher's comment."""
        return sum(bool(row.existing.comment) for row in self.filled)

    @property
    def kept_comments(self) -> int:
        return self.comments if self.feedback is Feedback.ADD else 0

    @property
    def warnings(self) -> list[str]:
        return [
            *self._maximum_warnings(),
            *self._feedback_warnings(),
            *self._column_warnings(),
            *self.sheet.import_warnings([row.cells for row in self.filled]),
        ]

    def _column_warnings(self) -> Iterator[str]:
        yield from self.sheet.column_warnings(self.column)
        if self.column == NEW:
            yield from self._duplicate_warnings()
        existing = [one for one in self.sheet.existing(self.column) if one.lower() not in _STATUSES]
        if scale := self.sheet.scale(self.column):
            yield (
                f"This column is graded as “{scale}”, so {self.sheet.platform} may not show"
                " or count these points. Check its type before you import."
            )
        elif is_text_column(existing):
            yield (
                f"This column contains text such as “{existing[0]}”. Check that the column accepts"
                " numeric grades."
            )
        if left_out := len(self.rows) - len(self.filled):
            yield f"{counted(left_out, 'row')} will be left out. The table below gives the reasons."

    def _duplicate_warnings(self) -> Iterator[str]:
        sheet = self.sheet
        others = (at for at in range(len(sheet.header)) if at not in sheet.copied_columns)
        if not (same := [at for at in others if has_title(sheet, at, self.title)]):
            return
        advice = "To avoid this, choose the existing column or rename the column on this site."
        if not set(same) & set(sheet.items):
            advice = sheet.unusable_item_advice or advice
        yield (
            f"The gradebook already has “{sheet.header[same[0]]}”. The import may overwrite that"
            f" item or create a second one. {advice}"
        )

    def _maximum_warnings(self) -> Iterator[str]:
        if self.as_percent:
            return
        stated, maximum = self.sheet.most(self.column), format_number(self.maximum)
        name = self.sheet.platform
        if stated == 0 and self.filled:
            yield (
                f"This column is worth 0 points, so {name} counts its grades as extra credit of up"
                f" to {maximum} points. To change that, enter another maximum above."
            )
        elif stated is not None and stated != self.maximum:
            above = sum(row.is_above_maximum for row in self.filled)
            yield (
                f"The column's maximum is {format_number(stated)}, but grades are scaled to"
                f" {maximum}."
                + (
                    f" {name} will count {counted(above, 'grade')} as extra credit."
                    if above
                    else ""
                )
            )
        elif not self.sheet.has_maximum(self.column):
            yield from self.sheet.unstated_maximum_warnings(self.column, self.maximum)

    def _feedback_warnings(self) -> Iterator[str]:
        if self.feedback_obstacle:
            yield (
                "To protect existing comments, the file will not include feedback."
                f" {self.feedback_obstacle}"
            )
        outdated = [row.name for row in self.filled if row.existing.is_outdated]
        if self.feedback is Feedback.NONE and outdated:
            yield (
                f"An outdated explanation stays in the feedback of {examples(outdated)}. To replace"
                f" it, choose “{Feedback.ADD.label}”, or edit it in your learning platform."
            )
        unclear = [row.name for row in self.filled if row.existing.is_unclear]
        if self.feedback is not Feedback.REPLACE and unclear:
            yield (
                f"Check the feedback of {examples(unclear)} in your learning platform. It may"
                " contain part of an earlier explanation, such as the reason for a"
                " disqualification, which cannot be told apart from a teacher's comment."
            )
        if self.feedback is Feedback.NONE or self.column == NEW:
            return
        if self.kept_comments and self.sheet.has_html_feedback:
            yield f"{counted(self.comments, 'existing comment')} will become plain text. {_LOSSY}"
        if self.sheet.feedback(self.column) is None:
            yield (
                "Your file does not include this item's comments. If the item has comments, the"
                f" import will replace them. To keep them, choose “{Feedback.NONE.label}”."
            )
        elif self.feedback is Feedback.REPLACE and self.comments:
            yield f"{counted(self.comments, 'existing comment')} will be replaced."


def grading_source(grading: Grading, *, released: bool = False) -> Source:
    """Return a grading's current grades for export, or only its `released` ones."""
    preview = selectors.preview_of(grading, calculated.read(grading))
    grades = selectors.visible_grades(grading) if released else preview.grades
    warning = selectors.export_warning(grading, preview, released=released)
    changed = set() if released else {row.person.pk for row in preview.changes}
    book = Gradebook.of_grades(grading, grades, unreleased=changed)
    most = grades[0].most if grades else grading.most
    warnings = [warning] if warning else []
    warnings += selectors.grade_warnings(grading.course_id, grades, grading)
    if excused := [str(one.person) for one in grades if one.is_excused]:
        warnings.append(
            f"The file leaves out excused students: {listed(excused)}. Excuse them in your learning"
            " platform too."
        )
    return Source(
        grading.course_id,
        grading.name,
        most,
        grades,
        warnings,
        book,
        grading,
        memberless=lambda: memberless_grades(grading),
    )


def prepare_export(source: Source, sheet: Sheet, answers: Mapping[str, Any]) -> Export:
    """Fill an uploaded gradebook with grades. `answers` is the cleaned data of a `FillForm`."""
    column, grades, total = answers["column"], source.grades, source.most
    # New columns and extra-credit columns (maximum 0) default to the grading's total.
    maximum = answers["most"] or sheet.most(column) or total
    as_percent = answers.get("unit") == "percent"
    participants = None
    if sheet.lists_participants:
        participants = ParticipantIndex(source.course_id, sheet, grades, source.memberless())
    people = Enrolment.objects.filter(course=source.course_id).select_related("user")
    rows = fill(
        sheet,
        column,
        maximum,
        grades,
        people,
        as_percent=as_percent,
        merged=list(merges(source.course_id)),
        participants=participants,
        earlier=EarlierExplanations.of_course(source.course_id),
        no_grade_note=source.no_grade_note,
    )
    feedback, obstacle = _choose_feedback(sheet, column, rows, answers.get("feedback"))
    for row in rows if feedback is Feedback.REPLACE else ():
        if comment := row.existing.comment:
            row.note += f" Replaces the comment “{Truncator(comment).chars(80)}”."
    in_file = {row.person for row in rows}
    return Export(
        sheet=sheet,
        column=column,
        title=source.title,
        grading_total=total,
        maximum=maximum,
        as_percent=as_percent,
        feedback=feedback,
        feedback_obstacle=obstacle,
        rows=rows,
        missing=[one.person for one in grades if sheet.identifying and one.person not in in_file],
    )


def default_feedback(sheet: Sheet) -> Feedback:
    return Feedback.AUTO if sheet.has_html_feedback else Feedback.ADD


def _choose_feedback(
    sheet: Sheet, column: int, rows: list[Row], answer: str | None
) -> tuple[Feedback, str]:
    """Return how to export feedback, and the reason if the requested `answer` is not possible.

    An imported empty cell erases a comment, so feedback is written for all rows or for none.
    """
    wanted = Feedback(answer or default_feedback(sheet))
    if not sheet.takes_feedback():
        return Feedback.NONE, ""
    if wanted in (Feedback.REPLACE, Feedback.NONE):
        return wanted, ""
    obstacle = cannot_keep_comments(sheet, column)
    commented = [row.name for row in rows if row.existing.comment]
    if wanted is Feedback.AUTO and commented and not obstacle:
        obstacle = f"Teachers have written comments for {examples(commented)}. {_LOSSY}"
    return (Feedback.NONE if obstacle else Feedback.ADD), obstacle
