"""Moodle's gradebook export."""

from __future__ import annotations

import re
from collections.abc import Iterator
from decimal import Decimal
from functools import cached_property

from tournament.classroom.grades.platform_export.sheet import NEW, MaximumQuestion, Sheet
from tournament.classroom.tables import moodle
from tournament.classroom.tables.cells import is_text_column, values_in
from tournament.classroom.tables.headings import SUSPENDED, Meaning
from tournament.classroom.tables.table_reader import cell_text
from tournament.core.number_parsing import format_number

_DEFAULT_MAXIMUM = Decimal(100)
"""Moodle's maximum for a new grade item, and the highest grade that it imports by default."""
_FIELDS = {Meaning.EMAIL: "Email address", Meaning.LOGIN: "Username", Meaning.NUMBER: "ID number"}


class MoodleGradebook(Sheet):
    platform = "Moodle's gradebook"
    how_to_import = (
        "To import the file in Moodle, go to Grades → Import. Grades imported this way can no"
        " longer be edited in the assignment."
    )
    new_heading = "{title}"
    feedback_heading = "{title} feedback"
    has_html_feedback = True
    key_meaning = Meaning.EMAIL
    unusable_item_advice = (
        "To fill in the existing grade item, export the gradebook from Moodle again with the grade"
        " display type “Real”."
    )
    maximum_question = MaximumQuestion(
        label="What is the item's maximum grade in Moodle?",
        help_text="Moodle's export does not include the maximum. You can find it in Moodle under"
        " Grades → Gradebook setup. A new item created by the import has a maximum of"
        f" {_DEFAULT_MAXIMUM}.",
        suggestion=_DEFAULT_MAXIMUM,
    )

    def is_recognised(self) -> bool:
        return Meaning.EMAIL in self.meanings.values() or moodle.has_known_items(self.header)

    @cached_property
    def _layout(self) -> moodle.Gradebook:
        return moodle.read_gradebook(self.header, self.rows, self._about_people)

    @cached_property
    def meanings(self) -> dict[int, Meaning]:
        return self._meanings_with_email(range(len(self.header)))

    @cached_property
    def copied_columns(self) -> list[int]:
        return self._layout.person

    @cached_property
    def items(self) -> list[int]:
        return self._layout.items

    def title(self, column: int) -> str:
        return moodle.split_heading(self.header[column])[0]

    def titles(self, column: int) -> list[str]:
        """Return the title with and without its type, such as `Assignment: Cup` and `Cup`."""
        own = self.title(column)
        return [own, *re.split("[:\uff1a]", own, maxsplit=1)[1:]]

    def may_be_total(self, column: int) -> bool:
        return bool(moodle.TOTAL.search(self.title(column)))

    def _feedback_column(self, column: int) -> int | None:
        return self._layout.feedback.get(column)

    def column_problem(self, column: int, title: str) -> str:
        if is_text_column(existing := self.existing(column)):
            return (
                f"This item is graded with a scale (“{existing[0]}”), so it cannot take points."
                " Choose another column, or set its grade type to Value in Moodle."
            )
        return super().column_problem(column, title)

    def row_note(self, cells: list[str]) -> str:
        is_suspended = values_in(cell_text(cells, at) for at in self._suspended_columns)
        return "Suspended in Moodle." if is_suspended else ""

    @cached_property
    def _suspended_columns(self) -> list[int]:
        return [at for at, key in enumerate(self._keys) if key in SUSPENDED]

    def column_warnings(self, column: int) -> Iterator[str]:
        if column != NEW and self.may_be_total(column):
            yield (
                "If this column is a category total, importing the file overrides the total that"
                " Moodle calculates."
            )

    def unstated_maximum_warnings(self, column: int, maximum: Decimal) -> Iterator[str]:
        if column != NEW:
            yield from super().unstated_maximum_warnings(column, maximum)
        elif maximum != _DEFAULT_MAXIMUM:
            yield (
                "If Moodle creates the grade item during the import, it sets a maximum of"
                f" {_DEFAULT_MAXIMUM}. Before you import, create the item yourself with a maximum"
                f" of {format_number(maximum)}."
            )
        if maximum > _DEFAULT_MAXIMUM:
            yield (
                f"Moodle may reject grades above {_DEFAULT_MAXIMUM} unless the site allows"
                " unlimited grades."
            )

    def instructions(self, column: int, title: str, *, with_feedback: bool) -> str:
        """Return the import steps. Moodle needs each column mapped, each to a different field."""
        columns = {meaning: at for at, meaning in self.identifying.items()}
        key = next(one for one in _FIELDS if one in columns)
        steps = [
            self.how_to_import,
            f"Under “Identify user by”, map from “{self.header[columns[key]]}” to"
            f" “{_FIELDS[key]}”.",
        ]
        if column == NEW:
            steps.append(f"Before you import, add the grade item “{title}” under Gradebook setup.")
        steps.append(f"Map “{title if column == NEW else self.header[column]}” to “{title}”.")
        if with_feedback:
            heading = self.feedback_heading.format(title=title)
            steps.append(f"Map “{heading}” to “Feedback for {title}”.")
        return " ".join([*steps, "Leave the other columns at “Ignore”."])
