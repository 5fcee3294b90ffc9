"""A platform's export: which columns name people, which take grades, and what goes back."""

from __future__ import annotations

import csv
import io
import re
from dataclasses import dataclass
from decimal import Decimal
from functools import cached_property

from tournament.rosters.headings import Meaning, key, meaning_of
from tournament.rosters.table import MOST_LINES, Rows, Unreadable, read_rows, text_in
from tournament.tournaments.exports import harmless

from .platforms import CANVAS, END_OF_LINE, MOODLE, SAKAI, WORKSHEET, Platform, platform_of

NEW = -1
"""In the place of a column: one that the platform does not have yet."""
MOST_COLUMNS = 1_000
_IDENTIFYING = (Meaning.EMAIL, Meaning.LOGIN, Meaning.NUMBER)
_FEEDBACK = re.compile("(?i)feedback|commentaire|comentarios")


def number_in(text: str) -> Decimal | None:
    """With a point or a comma as its decimal sign, and perhaps the other one in its thousands."""
    text = re.sub(r"(?<=[1-9])[.,](?=000$)|[.,](?=\d{3}[.,])", "", text.strip()).replace(",", ".")
    return Decimal(text) if re.fullmatch(r"[0-9]{1,9}(\.[0-9]{1,9})?", text) else None


@dataclass
class Sheet:
    header: list[str]
    rows: Rows
    has_semicolons: bool
    width: int  # of the header with its empty cells

    @classmethod
    def read(cls, data: bytes) -> Sheet:
        """Raises Unreadable."""
        rows = [row for row in read_rows(data)[0] if "".join(row[1]).strip()]
        rows = rows[1:] if rows and rows[0][1][0].startswith("sep=") else rows
        if len(rows) < 2:
            raise Unreadable("There is nobody in this file.")
        if len(rows) > MOST_LINES + 3 or len(rows[0][1]) > MOST_COLUMNS:
            raise Unreadable(f"It may have {MOST_LINES} people and {MOST_COLUMNS} columns at most.")
        header = [cell.strip() for cell in rows[0][1]]
        while not header[-1]:
            header.pop()
        sheet = cls(
            header, rows[1:], data.splitlines()[0].count(b";") >= len(header) - 1, len(rows[0][1])
        )
        if not (sheet.items or sheet.platform.new):
            raise Unreadable(f"Make the column in {sheet.platform.name} first, and export again.")
        if not sheet.identifying:
            raise Unreadable("It has no e-mail addresses, logins or student numbers to go by.")
        return sheet

    @cached_property
    def platform(self) -> Platform:
        return platform_of(self.header, [cells[0].strip() for _, cells in self.rows])

    @cached_property
    def identifying(self) -> dict[int, Meaning]:
        """The columns that say who somebody is; `ID` is a number that only the platform knows."""
        if self.platform is SAKAI:
            return {0: Meaning.LOGIN}
        named = {at: meaning_of(self.header[at]) for at in self.kept if self.header[at] != "ID"}
        return {at: meaning for at, meaning in named.items() if meaning in _IDENTIFYING}

    @cached_property
    def items(self) -> list[int]:
        """The columns that can be filled."""
        found = self.columns(self.platform.item)
        if not found and self.platform in (CANVAS, MOODLE):  # they are known by titles too
            others = {*self.kept, *self.columns(_FEEDBACK)}
            found = [at for at in range(len(self.header)) if at not in others]
        return [at for at in found if not re.search(self.platform.computed, self.header[at])]

    @cached_property
    def kept(self) -> list[int]:
        """What goes back beside the grades. Other grades do not: they may have changed since."""
        keys = [*map(key, self.header)]
        if self.platform in (WORKSHEET, CANVAS):
            return [*range(len(keys) if self.platform is WORKSHEET else keys.index("section") + 1)]
        if self.platform is SAKAI:
            return [0, 1]
        about = (
            "institution",
            "department",
            "abteilung",
            "lastaccess",
            "availability",
            END_OF_LINE,
        )
        items = self.columns(self.platform.item)
        return [
            at
            for at, heading in enumerate(self.header)
            if (meaning_of(heading) or keys[at] in about) and at not in items
        ]

    @property
    def people(self) -> Rows:
        """Without the rows in which Canvas says more about the columns."""
        if self.platform is not CANVAS:
            return self.rows
        return [row for row in self.rows if "".join(row[1][1 : self.kept[-1]]).strip()]

    def columns(self, pattern: str | re.Pattern[str]) -> list[int]:
        return [at for at, heading in enumerate(self.header) if re.search(pattern, heading)]

    def title(self, column: int) -> str:
        return re.sub(r" *(\[[\d.,]+\]|\([^()]*\))$", "", self.header[column])

    def most(self, column: int) -> Decimal | None:
        """The item's maximum, where the file tells it."""
        if column == NEW:
            return None
        texts = re.findall(self.platform.most, self.header[column])
        if self.platform is CANVAS:
            texts = [
                text_in(row, column) for _, row in self.rows if key(row[0]) == "pointspossible"
            ]
        if self.platform is WORKSHEET:
            texts = [
                text_in(self.rows[0][1], at) for at in self.columns("(?i)m[aá]xim|Bestwertung")
            ]
        return number_in(texts[0]) if texts else None

    def write(
        self, column: int, title: str, most: Decimal, filled: list[tuple[list[str], Decimal, str]]
    ) -> bytes:
        """These rows, each with its grade and reason. `title` and `most` are of a NEW column."""
        platform, width = self.platform, len(self.header)
        # Sakai reads separator and decimal sign by the language in which it wrote.
        has_commas = platform is SAKAI and self.has_semicolons
        sign, separator = (",", ";") if has_commas else (".", platform.separator)
        names = {
            "title": title if column == NEW else self.title(column),
            "most": f"{most.normalize():f}".replace(".", sign),
        }
        header = [*self.header, platform.new.format(**names), platform.feedback.format(**names)]
        grade, reason = width if column == NEW else column, width + 1
        if platform is WORKSHEET:
            reason = next(iter(self.columns(_FEEDBACK)), reason)
        shown = sorted({*self.kept, grade, *([reason] if header[reason] else [])})
        shown.sort(key=lambda at: key(header[at]) == END_OF_LINE)
        table = [dict(enumerate(header))]
        if platform is CANVAS and (column == NEW or self.most(column) is not None):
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
