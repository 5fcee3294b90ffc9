"""Moodle's grading worksheet for one assignment."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from decimal import Decimal
from functools import cached_property

from tournament.classroom.grades.platform_export.sheet import NEW, Sheet
from tournament.classroom.tables import moodle
from tournament.classroom.tables.cells import NO_GRADE
from tournament.classroom.tables.headings import Meaning
from tournament.classroom.tables.table_reader import Unreadable, cell_text
from tournament.core.plurals import counted


class MoodleWorksheet(Sheet):
    platform = "Moodle's grading worksheet"
    how_to_import = (
        "To import the file in Moodle, open the assignment and choose Upload grading worksheet. If"
        f" Moodle skips grades that you have corrected, tick “{moodle.ALLOW_UPDATING}” and upload"
        " the file again."
    )
    has_html_feedback = True
    above_maximum = "Moodle would skip this grade."
    key_meaning = None
    lists_participants = True

    def is_recognised(self) -> bool:
        return moodle.is_worksheet(self.header, self.rows)

    def validate(self) -> None:
        """Check the grade columns. A worksheet may be anonymous, so it needs no identifiers."""
        layout = self._layout
        self._require(
            layout.modified is not None, "the columns “Grade” and “Last modified (grade)”"
        )
        if layout.has_scale or layout.maximum == 0 or not self.items:
            raise Unreadable(
                "This assignment is graded with a scale or not at all, so Moodle would ignore"
                " points. Set its grade type to Point in Moodle and download the worksheet again."
            )

    @cached_property
    def _layout(self) -> moodle.Worksheet:
        return moodle.read_worksheet(self.header, self.rows)

    @cached_property
    def meanings(self) -> dict[int, Meaning]:
        return self._meanings_with_email(range(1, self.items[0]))

    @cached_property
    def copied_columns(self) -> list[int]:
        return [*range(len(self.header))]

    @cached_property
    def items(self) -> list[int]:
        return [] if self._layout.grade is None else [self._layout.grade]

    @cached_property
    def id_columns(self) -> list[int]:
        return []  # Moodle reads only the participant number

    def only_choice(self) -> int | None:
        return self.items[0]

    def title(self, column: int) -> str:
        return moodle.split_heading(self.header[column])[0]

    def most(self, column: int) -> Decimal | None:
        return None if column == NEW else self._layout.maximum

    def takes_feedback(self) -> bool:
        return self._layout.feedback is not None

    def _feedback_column(self, column: int) -> int | None:
        return self._layout.feedback

    def _written_feedback_column(self) -> int | None:
        return self._layout.feedback

    def row_problem(self, cells: list[str]) -> str:
        if not moodle.PARTICIPANT.fullmatch(cell_text(cells, 0)):
            return "This row has no participant number, so Moodle would skip it."
        return "This grade is locked in Moodle." if self._layout.is_locked(cells) else ""

    def import_warnings(self, filled: Sequence[list[str]]) -> Iterator[str]:
        if self._layout.has_workflow:
            yield (
                "This assignment uses marking workflow. The grades reach Moodle's gradebook and"
                " the students only after you set their state to “Released”."
            )
        at = self._layout.modified or 0
        dated = sum(cell_text(cells, at) not in NO_GRADE for cells in filled)
        if dated and self.header[at] != "Last modified (grade)":
            yield (
                f"Moodle cannot read its own translated dates, so it will skip"
                f" {counted(dated, 'row')} unless you tick “{moodle.ALLOW_UPDATING}” when you"
                " upload the file."
            )
