"""Reading and writing the gradebook files of learning platforms such as Canvas and Moodle.

`Sheet` finds the columns that identify people and those that hold grades, and writes the file that
the instructor imports back into the platform.
"""

from __future__ import annotations

import csv
import html
import io
import re
from dataclasses import dataclass
from decimal import Decimal
from functools import cached_property

from tournament.classroom.rosters.headings import SUSPENDED, Meaning, meaning_of, normalise
from tournament.classroom.rosters.table_reader import (
    MAX_LINES,
    Rows,
    Unreadable,
    cell_text,
    read_rows,
)
from tournament.core.number_parsing import as_thousands, format_number, parse_number
from tournament.results.exports.tables import escape_formula

from . import moodle
from .cells import column_of, is_email_column, is_number, raw_cell, values_in
from .platforms import (
    BLACKBOARD,
    BLACKBOARD_USERNAME,
    BRIGHTSPACE,
    CANVAS,
    MOODLE,
    SAKAI,
    WORKSHEET,
    Platform,
    brightspace_ids,
    canvas_section,
    detect_platform,
    end_of_line,
)

NEW = -1
"""A column index that stands for a new grade column, which the platform does not have yet."""
MAX_COLUMNS = 1_000
_IDENTIFYING = (Meaning.EMAIL, Meaning.LOGIN, Meaning.NUMBER)
_OTHER_PERSON_HEADINGS = ("institution", "department", "abteilung", "lastaccess", "availability")
_ENTITY = re.compile(r"&#?\w+;")  # without the semicolon, `&copy=1` in a URL would be decoded too
_WORKBOOK_SIGNATURES = (b"PK\x03\x04", b"\xd0\xcf\x11\xe0")


@dataclass
class Sheet:
    header: list[str]
    rows: Rows
    has_semicolons: bool
    width: int  # number of header cells, including empty ones
    is_workbook: bool = False

    @classmethod
    def read(cls, data: bytes) -> Sheet:
        """Parse an uploaded gradebook export. Raises Unreadable if it cannot be filled in."""
        rows = [row for row in read_rows(data)[0] if "".join(row[1]).strip()]
        rows = rows[1:] if rows and rows[0][1][0].startswith("sep=") else rows
        if len(rows) < 2:
            raise Unreadable("This file does not list any students.")
        if len(rows) > MAX_LINES + 3 or len(rows[0][1]) > MAX_COLUMNS:
            raise Unreadable(
                f"The file is too large. The limit is {MAX_LINES:,} people and {MAX_COLUMNS:,}"
                " columns."
            )
        header = [" ".join(cell.split()) for cell in rows[0][1]]
        while not header[-1]:
            header.pop()
        is_workbook = data.startswith(_WORKBOOK_SIGNATURES)
        semicolons = not is_workbook and data.splitlines()[0].count(b";") >= len(header) - 1
        sheet = cls(header, rows[1:], semicolons, len(rows[0][1]), is_workbook)
        if sheet.platform is WORKSHEET and (
            sheet.worksheet.has_scale or sheet.worksheet.maximum == 0 or not sheet.items
        ):
            raise Unreadable(
                "This assignment is graded with a scale or not at all, so Moodle would ignore"
                " points. Set its grade type to Point in Moodle and download the worksheet again."
            )
        if not (sheet.items or sheet.platform.new):
            raise Unreadable(
                f"This file has no grade column to fill in. Create one in {sheet.platform.name},"
                " then export the grades again."
            )
        if not sheet.identifying and sheet.platform is not WORKSHEET:
            raise Unreadable(
                "This file has no email addresses, logins or student numbers, so its rows cannot be"
                " matched to students. Export the grades again with one of these columns."
            )
        return sheet

    @cached_property
    def platform(self) -> Platform:
        return detect_platform(self.header, self.rows)

    @cached_property
    def worksheet(self) -> moodle.Worksheet:
        return moodle.read_worksheet(self.header, self.rows)

    @cached_property
    def _gradebook(self) -> moodle.Gradebook:
        return moodle.read_gradebook(self.header, self.rows, self._about_people)

    @cached_property
    def meanings(self) -> dict[int, Meaning]:
        """The meaning of each column that describes a person, by column index.

        Columns are recognised by their heading, or failing that by their contents or position.
        """
        if self.platform is SAKAI:
            return {0: Meaning.LOGIN, 1: Meaning.NAME}
        columns = range(len(self.header))
        if self.platform is WORKSHEET:
            columns = range(1, self.items[0])
        elif self.platform is CANVAS:
            columns = range(self.copied_columns[-1] + 1)
        items = self.columns(self.platform.item)
        # The `ID` column holds the platform's internal number, which is not on any roster.
        found = {
            at: meaning
            for at in columns
            if at not in items and self.header[at] != "ID"
            if (meaning := meaning_of(self.header[at]))
        }
        if self.platform is BLACKBOARD and Meaning.LOGIN not in found.values():
            found |= {0: Meaning.LAST, 1: Meaning.FIRST, BLACKBOARD_USERNAME: Meaning.LOGIN}
        if self.platform is BRIGHTSPACE:
            ids = brightspace_ids(self.header, self.rows)
            order = (Meaning.NUMBER, Meaning.LOGIN)[2 - len(ids) :]
            for at, meaning in zip(ids, order, strict=True):
                if found.get(at) not in _IDENTIFYING:
                    found[at] = meaning
        if self.platform in (MOODLE, WORKSHEET) and Meaning.EMAIL not in found.values():
            emails = [at for at in columns if is_email_column(column_of(self.rows, at))]
            found |= dict.fromkeys(emails[-1:], Meaning.EMAIL)
        return found

    @cached_property
    def identifying(self) -> dict[int, Meaning]:
        """The columns that identify a person.

        Maps each column's index to the kind of data in it: email address, login or student number.
        """
        kept = set(self.copied_columns)
        return {at: one for at, one in self.meanings.items() if one in _IDENTIFYING and at in kept}

    @cached_property
    def items(self) -> list[int]:
        """The indexes of the grade columns that can be filled in."""
        if self.platform is WORKSHEET:
            return [] if self.worksheet.grade is None else [self.worksheet.grade]
        if self.platform is MOODLE:
            return self._gradebook.items
        found = self.columns(self.platform.item)
        if self.platform is CANVAS:
            if found:  # only assignments have a number in their heading
                return [at for at in found if at not in self.copied_columns]
            found = [*range(self.copied_columns[-1] + 1, len(self.header))]
        return [at for at in found if not re.search(self.platform.computed, self.header[at])]

    @cached_property
    def copied_columns(self) -> list[int]:
        """The indexes of the columns that are copied from the uploaded file to the exported file.

        These are normally the columns that identify people. The grades of other assignments are not
        copied, because they may have changed on the learning platform since the file was
        downloaded.
        """
        if self.platform is WORKSHEET:
            return [*range(len(self.header))]
        if self.platform is CANVAS:
            return [*range((canvas_section(self.header) or 0) + 1)]
        if self.platform is SAKAI:
            return [0, 1]
        return self._gradebook.person if self.platform is MOODLE else self._about_people

    @cached_property
    def _about_people(self) -> list[int]:
        return [
            at
            for at, heading in enumerate(self.header)
            if at in (*self.meanings, self._end_of_line)
            or normalise(heading) in ("id", *_OTHER_PERSON_HEADINGS)
        ]

    @cached_property
    def _end_of_line(self) -> int | None:
        return end_of_line(self.header, self.rows) if self.platform is BRIGHTSPACE else None

    @cached_property
    def people(self) -> Rows:
        """The rows that describe people, which excludes Canvas's extra header rows."""
        return [row for row in self.rows if self._is_person(row[1])]

    def _is_person(self, cells: list[str]) -> bool:
        return self.platform is not CANVAS or bool(
            "".join(cells[1 : self.copied_columns[-1]]).strip()
        )

    def columns(self, pattern: str | re.Pattern[str]) -> list[int]:
        return [at for at, heading in enumerate(self.header) if re.search(pattern, heading)]

    def title(self, column: int) -> str:
        """Return a column's heading without the ID, maximum or type that the platform adds."""
        if self.platform in (MOODLE, WORKSHEET):
            return moodle.split_heading(self.header[column])[0]
        suffix = r"\[[\d.,]+\]|\(\d+\)|(\[[^][]*\] ?)?\|\d+|Points Grade( <.*>)?|<[^<>]*>"
        return re.sub(f" ?({suffix})$", "", self.header[column])

    def existing(self, column: int) -> list[str]:
        """Return the grades that the column already has."""
        texts = [] if column == NEW else values_in(column_of(self.people, column))
        return [text for text in texts if text.upper() != "N/A"]

    def feedback(self, column: int) -> int | None:
        """Return the index of the column with the comments on a grade column, or None."""
        if column == NEW:
            return None
        if self.platform is WORKSHEET:
            return self.worksheet.feedback
        if self.platform is MOODLE:
            return self._gradebook.feedback.get(column)
        wanted = f"^\\* ?{re.escape(self.title(column))}$"
        return next(iter(self.columns(wanted)), None) if self.platform is SAKAI else None

    def comment(self, cells: list[str], column: int) -> str:
        """Return a row's existing feedback on a grade column, as plain text."""
        at = self.feedback(column)
        text = "" if at is None else raw_cell(cells, at)
        if not self.platform.has_html_feedback:
            return text
        return _ENTITY.sub(lambda found: html.unescape(found[0]), text)

    def is_suspended(self, cells: list[str]) -> bool:
        return any(values_in([cell_text(cells, at)]) for at in self._suspended_columns)

    @cached_property
    def _suspended_columns(self) -> list[int]:
        headings = self.header if self.platform is MOODLE else []
        return [at for at, heading in enumerate(headings) if normalise(heading) in SUSPENDED]

    def takes_feedback(self) -> bool:
        if self.platform is WORKSHEET:
            return self.worksheet.feedback is not None
        return bool(self.platform.feedback)

    def may_be_percent(self, column: int) -> bool:
        """Return True if the platform may read the column's numbers as percentages."""
        return bool(re.search(self.platform.percent, "" if column == NEW else self.header[column]))

    def scale(self, column: int) -> str:
        """Return the column's grading type, such as pass/fail, or "" if it takes points."""
        found = re.search(self.platform.scale, "" if column == NEW else self.header[column])
        return found[1] if found else ""

    def has_maximum(self, column: int) -> bool:
        """Return True if the gradebook file specifies a maximum grade for the column.

        If `column` is `NEW` (a column still to be added), return True if the file format allows a
        maximum to be specified.
        """
        return self.platform in (CANVAS, SAKAI) if column == NEW else self.most(column) is not None

    def most(self, column: int) -> Decimal | None:
        """Return a grade column's maximum, or None if the file does not state it unambiguously."""
        if column == NEW:
            return None
        if self.platform is WORKSHEET:
            return self.worksheet.maximum
        texts = re.findall(self.platform.most, self.header[column])
        if self.platform is CANVAS:
            above = [cells for _, cells in self.rows[:3] if not self._is_person(cells)]
            texts = [text for cells in above if is_number(text := cell_text(cells, column))]
        if not texts:
            return None
        text, is_english = texts[0], "[Total Pts:" in self.header[column]
        # The comma in `1,000` is a thousands separator unless the file uses decimal commas.
        if (large := as_thousands(text)) is not None:
            if is_english:
                return large if "," in text else parse_number(text)
            if self.platform is BLACKBOARD or ("," in text) != self.has_semicolons:
                return None
        return parse_number(text)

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
        platform, width = self.platform, len(self.header)
        # Sakai expects the same separator and decimal mark that it used in its export.
        has_commas = platform is SAKAI and self.has_semicolons
        sign, separator = (",", ";") if has_commas else (".", platform.separator)
        names = {
            "title": title if column == NEW else self.title(column),
            "most": format_number(maximum).replace(".", sign),
        }
        header = [*self.header, platform.new.format(**names), platform.feedback.format(**names)]
        grade, reason = width if column == NEW else column, width + 1
        if platform is WORKSHEET:
            reason = self.worksheet.feedback or reason
        output_columns = sorted({*self.copied_columns, grade, reason})
        if not (with_feedback and header[reason]):
            output_columns.remove(reason)
        output_columns.sort(key=lambda at: at == self._end_of_line)
        table = [dict(enumerate(header))]
        if platform is CANVAS and self.has_maximum(column):
            own = names["most"] if column == NEW else str(self.most(column))
            table.append({0: "    Points Possible", grade: own})
        for cells, value, comment in filled:
            table.append(
                {
                    **dict(enumerate(cells)),
                    grade: str(value).replace(".", sign),
                    reason: html.escape(comment, quote=False)
                    if platform.has_html_feedback
                    else comment,
                }
            )
        text = io.StringIO()
        text.write("\ufeff" if "16" in platform.encoding else "")
        writer = csv.writer(
            text,
            delimiter=separator,
            quoting=csv.QUOTE_ALL if platform.quotes_all else csv.QUOTE_MINIMAL,
        )
        writer.writerows([_escape_cell(row.get(at, "")) for at in output_columns] for row in table)
        return text.getvalue().encode(platform.encoding)


def _escape_cell(cell: str) -> str:
    """Escape a cell so that spreadsheet programs do not run it as a formula.

    A single dash and text that the platform has already escaped as `="..."` are left unchanged.
    """
    return cell if re.fullmatch(r'-|="([^"]|"")*"', cell) else escape_formula(cell)
