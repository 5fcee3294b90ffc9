"""The base class for reading and writing the gradebook files of learning platforms.

`Sheet` finds the columns that identify people and those that hold grades, and writes the file that
the instructor imports back into the platform. Each module in `platforms` has one subclass.
"""

from __future__ import annotations

import csv
import html
import io
import re
from abc import ABC, abstractmethod
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from decimal import Decimal
from functools import cached_property
from typing import ClassVar, NamedTuple

from tournament.classroom.tables.cells import column_of, is_email_column, raw_cell, values_in
from tournament.classroom.tables.headings import Meaning, meaning_of, normalise
from tournament.classroom.tables.table_reader import Rows, Unreadable
from tournament.core.number_parsing import as_thousands, format_number, parse_number
from tournament.results.exports.tables import escape_formula

NEW = -1
"""A column index that stands for a new grade column, which the platform does not have yet."""
IDENTIFYING = (Meaning.EMAIL, Meaning.LOGIN, Meaning.NUMBER)
_OTHER_PERSON_HEADINGS = ("institution", "department", "abteilung", "lastaccess", "availability")
_ENTITY = re.compile(r"&#?\w+;")  # without the semicolon, `&copy=1` in a URL would be decoded too
_NEVER = "(?!)"


class MaximumQuestion(NamedTuple):
    """The form field that asks for a grade item's maximum, if a platform's files never state it."""

    label: str
    help_text: str
    suggestion: Decimal


@dataclass
class Sheet(ABC):
    header: list[str]
    rows: Rows
    has_semicolons: bool
    width: int  # number of header cells, including empty ones
    is_workbook: bool = False

    platform: ClassVar[str]  # the name in messages
    how_to_import: ClassVar[str]

    # Regular expressions for column headings.
    item_pattern: ClassVar[str] = _NEVER  # a grade column
    computed_pattern: ClassVar[str] = _NEVER  # a calculated column, which cannot be filled in
    maximum_pattern: ClassVar[str] = _NEVER  # captures the column's maximum
    percent_pattern: ClassVar[str] = _NEVER  # a column that may take percentages instead of points
    scale_pattern: ClassVar[str] = _NEVER  # a column that shows levels, such as pass or fail
    misread_title_pattern: ClassVar[str] = "[<>]"  # text that a new column's title must not have

    # The file to import.
    new_heading: ClassVar[str] = ""  # template of the heading that creates a grade column
    feedback_heading: ClassVar[str] = ""  # template of the feedback column's heading
    sets_new_maximum: ClassVar[bool] = False  # the file can state a new column's maximum
    has_html_feedback: ClassVar[bool] = False  # stored as HTML, but exported as plain text
    encoding: ClassVar[str] = "utf-8"
    separator: ClassVar[str] = ","
    quotes_all: ClassVar[bool] = False

    # How the platform identifies a row.
    key_meaning: ClassVar[Meaning | None] = Meaning.LOGIN  # None if no single column is required
    lists_participants: ClassVar[bool] = False  # rows can be matched by `ParticipantIndex`

    # Texts for the form and the preview. Each is left out if it is empty.
    above_maximum: ClassVar[str] = ""  # why a grade above the maximum cannot be exported
    unusable_item_advice: ClassVar[str] = ""  # how to get a grade column that is not in `items`
    unit_help: ClassVar[str] = ""
    maximum_question: ClassVar[MaximumQuestion | None] = None

    @abstractmethod
    def is_recognised(self) -> bool:
        """Return True if the headings and cells look like an export from this platform."""

    def validate(self) -> None:
        """Raise Unreadable if the file cannot be filled in."""
        if not (self.items or self.new_heading):
            raise Unreadable(
                f"This file has no grade column to fill in. Create one in {self.platform}, then"
                " export the grades again."
            )
        if not self.identifying:
            raise Unreadable(
                "This file has no email addresses, logins or student numbers, so its rows cannot be"
                " matched to students. Export the grades again with one of these columns."
            )

    def _require(self, is_present: bool, needed: str) -> None:
        if not is_present:
            raise Unreadable(
                f"{self.platform} requires {needed}, which this file does not have. Export the"
                " grades again and upload the file unchanged."
            )

    @cached_property
    def _keys(self) -> list[str]:
        return [*map(normalise, self.header)]

    def columns(self, pattern: str | re.Pattern[str]) -> list[int]:
        return [at for at, heading in enumerate(self.header) if re.search(pattern, heading)]

    # People

    @cached_property
    def meanings(self) -> dict[int, Meaning]:
        """The meaning of each column that describes a person, by column index."""
        return self._meanings_of_headings(range(len(self.header)))

    def _meanings_of_headings(self, columns: Iterable[int]) -> dict[int, Meaning]:
        items = self.columns(self.item_pattern)
        # The `ID` column holds the platform's internal number, which is not on any roster.
        return {
            at: meaning
            for at in columns
            if at not in items and self.header[at] != "ID"
            if (meaning := meaning_of(self.header[at]))
        }

    def _meanings_with_email(self, columns: range) -> dict[int, Meaning]:
        """Recognise the email column by its contents if no heading names it."""
        found = self._meanings_of_headings(columns)
        if Meaning.EMAIL not in found.values():
            emails = [at for at in columns if is_email_column(column_of(self.rows, at))]
            found |= dict.fromkeys(emails[-1:], Meaning.EMAIL)
        return found

    @cached_property
    def identifying(self) -> dict[int, Meaning]:
        """The kind of data in each column that identifies a person, by column index."""
        kept = set(self.copied_columns)
        return {at: one for at, one in self.meanings.items() if one in IDENTIFYING and at in kept}

    @cached_property
    def key_columns(self) -> list[int]:
        """The columns without which the platform cannot identify a person."""
        return [at for at, one in self.identifying.items() if one == self.key_meaning]

    @cached_property
    def id_columns(self) -> list[int]:
        """The columns by which the platform may identify a person."""
        return self.key_columns or [*self.identifying, *self.columns("^ID$")]

    @cached_property
    def copied_columns(self) -> list[int]:
        """The indexes of the columns to copy into the export, normally those that identify people.

        Other assignments' grades are not copied, because they may have changed since the download.
        """
        return self._about_people

    @cached_property
    def _about_people(self) -> list[int]:
        return [
            at
            for at, key in enumerate(self._keys)
            if at in (*self.meanings, self._closing_column)
            or key in ("id", *_OTHER_PERSON_HEADINGS)
        ]

    @cached_property
    def _closing_column(self) -> int | None:
        """The index of a column that must end every row."""
        return None

    @cached_property
    def people(self) -> Rows:
        """The rows that describe people, which excludes extra header rows."""
        return [row for row in self.rows if self._is_person(row[1])]

    def _is_person(self, cells: list[str]) -> bool:
        return True

    # Grade columns

    @cached_property
    def items(self) -> list[int]:
        """The indexes of the grade columns that can be filled in."""
        return self._not_computed(self.columns(self.item_pattern))

    def _not_computed(self, columns: Iterable[int]) -> list[int]:
        return [at for at in columns if not re.search(self.computed_pattern, self.header[at])]

    def only_choice(self) -> int | None:
        """Return the only column that can receive the grades, or None if the user has a choice."""
        return None if self.items else NEW

    def title(self, column: int) -> str:
        """Return a column's heading without the ID, maximum or type that the platform adds."""
        suffix = r"\[[\d.,]+\]|\(\d+\)|(\[[^][]*\] ?)?\|\d+|Points Grade( <.*>)?|<[^<>]*>"
        return re.sub(f" ?({suffix})$", "", self.header[column])

    def titles(self, column: int) -> list[str]:
        """Return the names under which the instructor may know a column."""
        return [self.title(column)]

    def existing(self, column: int) -> list[str]:
        texts = [] if column == NEW else values_in(column_of(self.people, column))
        return [text for text in texts if text.upper() != "N/A"]

    def may_be_total(self, column: int) -> bool:
        return False

    def may_be_percent(self, column: int) -> bool:
        """Return True if the platform may read the column's numbers as percentages."""
        return bool(re.search(self.percent_pattern, "" if column == NEW else self.header[column]))

    def scale(self, column: int) -> str:
        """Return the column's grading type, such as pass/fail, or "" if it takes points."""
        found = re.search(self.scale_pattern, "" if column == NEW else self.header[column])
        return found[1] if found else ""

    def has_maximum(self, column: int) -> bool:
        """Return True if the file states the column's maximum, or can set one for a new column."""
        return self.sets_new_maximum if column == NEW else self.most(column) is not None

    def most(self, column: int) -> Decimal | None:
        """Return a grade column's maximum, or None if the file does not state it unambiguously."""
        text = "" if column == NEW else self._stated_maximum(column)
        return self._parse_maximum(text, column) if text else None

    def _stated_maximum(self, column: int) -> str:
        found = re.search(self.maximum_pattern, self.header[column])
        return found[1] if found else ""

    def _parse_maximum(self, text: str, column: int) -> Decimal | None:
        # The comma in `1,000` is a thousands separator unless the file uses decimal commas.
        if as_thousands(text) is not None and ("," in text) != self.has_semicolons:
            return None
        return parse_number(text)

    # Feedback

    def takes_feedback(self) -> bool:
        return bool(self.feedback_heading)

    def feedback(self, column: int) -> int | None:
        """Return the index of the column with the comments on a grade column, or None."""
        return None if column == NEW else self._feedback_column(column)

    def _feedback_column(self, column: int) -> int | None:
        return None

    def comment(self, cells: list[str], column: int) -> str:
        """Return a row's existing feedback on a grade column, as plain text."""
        at = self.feedback(column)
        text = "" if at is None else raw_cell(cells, at)
        if not self.has_html_feedback:
            return text
        return _ENTITY.sub(lambda found: html.unescape(found[0]), text)

    # Messages for the instructor

    def column_problem(self, column: int, title: str) -> str:
        """Return why `column` cannot be filled, or "". `title` names the column if it is new."""
        if column == NEW and (found := re.search(self.misread_title_pattern, title)):
            return (
                f"{self.platform} would misread a column title that contains “{found[0]}”. Rename"
                " the column here."
            )
        return ""

    def row_problem(self, cells: list[str]) -> str:
        """Return this platform's own reason for leaving a row out, or ""."""
        return ""

    def row_note(self, cells: list[str]) -> str:
        """Return a remark on a row that is exported, or ""."""
        return ""

    def column_warnings(self, column: int) -> Iterator[str]:
        return iter(())

    def import_warnings(self, filled: Sequence[list[str]]) -> Iterator[str]:
        """Yield warnings about the import. `filled` has the cells of each exported row."""
        return iter(())

    def unstated_maximum_warnings(self, column: int, maximum: Decimal) -> Iterator[str]:
        assumed = format_number(maximum)
        yield f"These grades are correct only if the maximum in {self.platform} is {assumed}."
        existing = filter(None, map(parse_number, self.existing(column)))
        if (highest := max(existing, default=Decimal())) > maximum:
            yield (
                f"The column already has a grade of {format_number(highest)}, so its maximum is"
                f" probably higher than {assumed}."
            )

    def instructions(self, column: int, title: str, *, with_feedback: bool) -> str:
        """Return the steps that import a file whose grade column is named `title`."""
        return self.how_to_import

    # Writing

    def write(
        self,
        column: int,
        title: str,
        maximum: Decimal,
        filled: list[tuple[list[str], Decimal, str]],
        *,
        with_feedback: bool = True,
    ) -> bytes:
        """Return the contents of the file to import into the learning platform.

        `column` is the index of the column that receives the grades. If it is the constant `NEW`, a
        column is added with the given `title` and `maximum` grade. `filled` has an (original cells,
        grade, feedback) tuple for each row to write. The feedback is plain text.
        """
        width, (sign, separator) = len(self.header), self._punctuation()
        names = {
            "title": title if column == NEW else self.title(column),
            "most": format_number(maximum).replace(".", sign),
        }
        added = [one.format(**names) for one in (self.new_heading, self.feedback_heading)]
        header = [*self.header, *added]
        grade = width if column == NEW else column
        reason = self._written_feedback_column() or width + 1
        output_columns = sorted({*self.copied_columns, grade, reason})
        if not (with_feedback and header[reason]):
            output_columns.remove(reason)
        output_columns.sort(key=lambda at: at == self._closing_column)
        table = [dict(enumerate(header)), *self._extra_header_rows(column, grade, names["most"])]
        for cells, value, comment in filled:
            table.append(
                {
                    **dict(enumerate(cells)),
                    grade: str(value).replace(".", sign),
                    reason: html.escape(comment, quote=False)
                    if self.has_html_feedback
                    else comment,
                }
            )
        text = io.StringIO()
        text.write("\ufeff" if "16" in self.encoding else "")
        writer = csv.writer(
            text,
            delimiter=separator,
            quoting=csv.QUOTE_ALL if self.quotes_all else csv.QUOTE_MINIMAL,
        )
        writer.writerows([_escape_cell(row.get(at, "")) for at in output_columns] for row in table)
        return text.getvalue().encode(self.encoding)

    def _punctuation(self) -> tuple[str, str]:
        """Return the decimal mark and the cell separator of the file to import."""
        return ".", self.separator

    def _written_feedback_column(self) -> int | None:
        """Return the copied column that receives the feedback, or None to add a column."""
        return None

    def _extra_header_rows(self, column: int, at: int, new_maximum: str) -> list[dict[int, str]]:
        """Return the rows to write below the headings, each as {column index: text}.

        The grade column has the index `column` in the uploaded file, and `at` in the written one.
        """
        return []


def _escape_cell(cell: str) -> str:
    """Escape a cell so that spreadsheet programs do not run it as a formula.

    A single dash and text that the platform has already escaped as `="..."` are left unchanged.
    """
    return cell if re.fullmatch(r'-|="([^"]|"")*"', cell) else escape_formula(cell)
