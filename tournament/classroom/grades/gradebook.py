"""A platform's export: which columns name people, which take grades, and what goes back."""

from __future__ import annotations

import csv
import io
import re
from dataclasses import dataclass
from decimal import Decimal
from functools import cached_property

from tournament.classroom.rosters.headings import Meaning, key, meaning_of
from tournament.classroom.rosters.table import MOST_LINES, Rows, Unreadable, read_rows, text_in
from tournament.core.number_parsing import as_thousands, format_number, parse_number
from tournament.results.exports.tables import harmless

from . import moodle
from .cells import column_of, holds_emails, is_number, values_in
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
    end_of_line,
    platform_of,
)

NEW = -1
"""In the place of a column: one that the platform does not have yet."""
MOST_COLUMNS = 1_000
_IDENTIFYING = (Meaning.EMAIL, Meaning.LOGIN, Meaning.NUMBER)
_ABOUT_PEOPLE = ("institution", "department", "abteilung", "lastaccess", "availability")
_WORKBOOKS = (b"PK\x03\x04", b"\xd0\xcf\x11\xe0")


@dataclass
class Sheet:
    header: list[str]
    rows: Rows
    has_semicolons: bool
    width: int  # of the header with its empty cells
    is_workbook: bool = False

    @classmethod
    def read(cls, data: bytes) -> Sheet:
        """Raises Unreadable."""
        rows = [row for row in read_rows(data)[0] if "".join(row[1]).strip()]
        rows = rows[1:] if rows and rows[0][1][0].startswith("sep=") else rows
        if len(rows) < 2:
            raise Unreadable("This file does not list any students.")
        if len(rows) > MOST_LINES + 3 or len(rows[0][1]) > MOST_COLUMNS:
            raise Unreadable(
                f"The file is too large. The limit is {MOST_LINES:,} people and {MOST_COLUMNS:,}"
                " columns."
            )
        header = [" ".join(cell.split()) for cell in rows[0][1]]
        while not header[-1]:
            header.pop()
        is_workbook = data.startswith(_WORKBOOKS)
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
        if not sheet.identifying:
            raise Unreadable(
                "This file has no email addresses, logins or student numbers, so its rows cannot be"
                " matched to students. Export the grades again with one of these columns."
            )
        return sheet

    @cached_property
    def platform(self) -> Platform:
        return platform_of(self.header, self.rows)

    @cached_property
    def worksheet(self) -> moodle.Worksheet:
        return moodle.read_worksheet(self.header, self.rows)

    @cached_property
    def _gradebook(self) -> moodle.Gradebook:
        return moodle.read_gradebook(self.header, self.rows, self._about_people)

    @cached_property
    def meanings(self) -> dict[int, Meaning]:
        """The meaning of each column about a person: by heading, else by contents or position."""
        if self.platform is SAKAI:
            return {0: Meaning.LOGIN, 1: Meaning.NAME}
        columns = range(len(self.header))
        if self.platform is WORKSHEET:
            columns = range(1, self.items[0])
        elif self.platform is CANVAS:
            columns = range(self.kept[-1] + 1)
        items = self.columns(self.platform.item)
        # `ID` is a number that only the platform knows.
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
            emails = [at for at in columns if holds_emails(column_of(self.rows, at))]
            found |= dict.fromkeys(emails[-1:], Meaning.EMAIL)
        return found

    @cached_property
    def identifying(self) -> dict[int, Meaning]:
        """The columns that say who somebody is."""
        kept = set(self.kept)
        return {at: one for at, one in self.meanings.items() if one in _IDENTIFYING and at in kept}

    @cached_property
    def items(self) -> list[int]:
        """The columns that can be filled."""
        if self.platform is WORKSHEET:
            return [] if self.worksheet.grade is None else [self.worksheet.grade]
        if self.platform is MOODLE:
            return self._gradebook.items
        found = self.columns(self.platform.item)
        if self.platform is CANVAS:
            if found:  # only assignments have a number
                return [at for at in found if at not in self.kept]
            found = [*range(self.kept[-1] + 1, len(self.header))]
        return [at for at in found if not re.search(self.platform.computed, self.header[at])]

    @cached_property
    def kept(self) -> list[int]:
        """What goes back beside the grades. Other grades do not: they may have changed since."""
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
            if at in (*self.meanings, self._end_of_line) or key(heading) in ("id", *_ABOUT_PEOPLE)
        ]

    @cached_property
    def _end_of_line(self) -> int | None:
        return end_of_line(self.header, self.rows) if self.platform is BRIGHTSPACE else None

    @cached_property
    def people(self) -> Rows:
        """Without the rows in which Canvas says more about the columns."""
        return [row for row in self.rows if self._is_person(row[1])]

    def _is_person(self, cells: list[str]) -> bool:
        return self.platform is not CANVAS or bool("".join(cells[1 : self.kept[-1]]).strip())

    def columns(self, pattern: str | re.Pattern[str]) -> list[int]:
        return [at for at, heading in enumerate(self.header) if re.search(pattern, heading)]

    def title(self, column: int) -> str:
        """Return the heading without the number, maximum or display type that the platform adds."""
        if self.platform in (MOODLE, WORKSHEET):
            return moodle.split_heading(self.header[column])[0]
        suffix = r"\[[\d.,]+\]|\(\d+\)|(\[[^][]*\] ?)?\|\d+|Points Grade( <.*>)?|<[^<>]*>"
        return re.sub(f" ?({suffix})$", "", self.header[column])

    def existing(self, column: int) -> list[str]:
        """Return the grades that the column already has."""
        texts = [] if column == NEW else values_in(column_of(self.people, column))
        return [text for text in texts if text.upper() != "N/A"]

    def feedback(self, column: int) -> int | None:
        """Return the column with the comments on this item, if the export has one."""
        if column == NEW:
            return None
        if self.platform is WORKSHEET:
            return self.worksheet.feedback
        if self.platform is MOODLE:
            return self._gradebook.feedback.get(column)
        wanted = f"^\\* ?{re.escape(self.title(column))}$"
        return next(iter(self.columns(wanted)), None) if self.platform is SAKAI else None

    def takes_feedback(self) -> bool:
        if self.platform is WORKSHEET:
            return self.worksheet.feedback is not None
        return bool(self.platform.feedback)

    def may_be_percent(self, column: int) -> bool:
        """Return True if the platform may read the column's numbers as percentages."""
        return bool(re.search(self.platform.percent, "" if column == NEW else self.header[column]))

    def scale(self, column: int) -> str:
        """Return the column's grading type if it shows levels instead of points, else ""."""
        found = re.search(self.platform.scale, "" if column == NEW else self.header[column])
        return found[1] if found else ""

    def has_maximum(self, column: int) -> bool:
        """Return True if the file states the maximum, or sets it for a new column."""
        return self.platform in (CANVAS, SAKAI) if column == NEW else self.most(column) is not None

    def most(self, column: int) -> Decimal | None:
        """Return the item's maximum, or None if the file does not state it unambiguously."""
        if column == NEW:
            return None
        if self.platform is WORKSHEET:
            return self.worksheet.maximum
        texts = re.findall(self.platform.most, self.header[column])
        if self.platform is CANVAS:
            above = [cells for _, cells in self.rows[:3] if not self._is_person(cells)]
            texts = [text for cells in above if is_number(text := text_in(cells, column))]
        if not texts:
            return None
        text, is_english = texts[0], "[Total Pts:" in self.header[column]
        # In `1,000` the sign is a thousands separator unless the file writes decimals with it.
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
        most: Decimal,
        filled: list[tuple[list[str], Decimal, str]],
        *,
        with_feedback: bool = True,
    ) -> bytes:
        """These rows, each with its grade and reason. `title` and `most` are of a NEW column."""
        platform, width = self.platform, len(self.header)
        # Sakai reads separator and decimal sign by the language in which it wrote.
        has_commas = platform is SAKAI and self.has_semicolons
        sign, separator = (",", ";") if has_commas else (".", platform.separator)
        names = {
            "title": title if column == NEW else self.title(column),
            "most": format_number(most).replace(".", sign),
        }
        header = [*self.header, platform.new.format(**names), platform.feedback.format(**names)]
        grade, reason = width if column == NEW else column, width + 1
        if platform is WORKSHEET:
            reason = self.worksheet.feedback or reason
        shown = sorted({*self.kept, grade, reason})
        if not (with_feedback and header[reason]):
            shown.remove(reason)
        shown.sort(key=lambda at: at == self._end_of_line)
        table = [dict(enumerate(header))]
        if platform is CANVAS and self.has_maximum(column):
            own = names["most"] if column == NEW else str(self.most(column))
            table.append({0: "    Points Possible", grade: own})
        for cells, value, why in filled:
            table.append(
                {**dict(enumerate(cells)), grade: str(value).replace(".", sign), reason: why}
            )
        text = io.StringIO()
        text.write("\ufeff" if "16" in platform.encoding else "")
        writer = csv.writer(
            text,
            delimiter=separator,
            quoting=csv.QUOTE_ALL if platform.quotes_all else csv.QUOTE_MINIMAL,
        )
        writer.writerows([_as_text(row.get(at, "")) for at in shown] for row in table)
        return text.getvalue().encode(platform.encoding)


def _as_text(cell: str) -> str:
    """No spreadsheet runs it; a platform's own dash, and its own protection, stay."""
    return cell if re.fullmatch(r'-|="([^"]|"")*"', cell) else harmless(cell)
