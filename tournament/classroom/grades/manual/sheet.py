"""Reading a file or pasted cells with marks into rows of text."""

from __future__ import annotations

import csv
import io
import re
from dataclasses import dataclass, field

from tournament.classroom.tables.headings import meaning_of, normalise
from tournament.classroom.tables.table_reader import (
    MAX_LINES,
    MAX_WIDTH,
    Rows,
    Unreadable,
    cell_lines,
    is_workbook,
    read_rows,
    read_workbook,
)
from tournament.core.digests import repr_digest
from tournament.core.errors import Refusal

from .headings import titles

SAMPLE_LINES = 50
# "ada@uni.example 12,5", in which the comma is not a separator.
_TYPED_LINE = re.compile(
    r"(?i)([^,;\t]*?[^,;\s]) ++(\d+(?:[.,]\d+)?(?: ?%| ?/ ?\d+(?:[.,]\d+)?)?|ex|excused) *"
)
_WITHOUT_FORMATS = (
    "Percent signs and error cells, which cannot be read from this type of workbook. To include"
    " them, save it as .xlsx."
)


@dataclass(frozen=True)
class MarksFile:
    """A file of marks: its non-empty `rows` with line numbers, and the parts left `unread`."""

    rows: Rows
    unread: list[str] = field(default_factory=list)

    @property
    def digest(self) -> str:
        texts = [[text for text in cells if text] for _, cells in self.rows]
        return repr_digest(texts)

    def as_text(self) -> str:
        """Return text that `read_text` reads as the same rows on the same lines."""
        # A tab in every row keeps a comma in a title from being taken for the separator.
        cells = {line: row if len(row) > 1 else [*row, ""] for line, row in self.rows}
        is_numbered = min(cells) > 0 and max(cells) <= 2 * MAX_LINES
        lines = range(1, max(cells) + 1) if is_numbered else cells
        text = io.StringIO()
        writer = csv.writer(text, delimiter="\t", lineterminator="\n")
        writer.writerows(cells.get(line, []) for line in lines)
        return text.getvalue()


def read_file(data: bytes, name: str = "", encoding: str = "") -> MarksFile:
    """Read a text file or a workbook. Raises Refusal if it is not a table.

    `name` is the grading's name, which helps to find a workbook's sheet. Text that is not Unicode
    is read in `encoding`. Without one, this raises NotUnicode.
    """
    try:
        found, unread = (
            _workbook_rows(data, name) if is_workbook(data) else (read_rows(data, encoding)[0], [])
        )
    except Unreadable as error:
        raise Refusal(str(error)) from error
    rows = [
        (line, [cell_lines(cells, at) for at in range(min(len(cells), MAX_WIDTH))])
        for line, cells in found
    ]
    rows = [(line, cells) for line, cells in rows if any(cells)]
    if not rows:
        raise Refusal("The table is empty.")
    if len(rows) > MAX_LINES:
        raise Refusal(f"The table has more than {MAX_LINES:,} lines. Import it in parts.")
    if any(any(cells[MAX_WIDTH:]) for _, cells in found):
        unread.append(f"The columns after the first {MAX_WIDTH:,}.")
    return MarksFile(rows, unread)


def read_text(text: str) -> MarksFile:
    """Read cells that were pasted from a spreadsheet, or typed with a space before the marks."""
    typed = [(line, _TYPED_LINE.fullmatch(line)) for line in text.splitlines()]
    if all(found or not line.strip() for line, found in typed):
        text = "\n".join("\t".join(found.groups()) if found else "" for _, found in typed)
    return read_file(text.encode(errors="replace"))


def _workbook_rows(data: bytes, name: str) -> tuple[Rows, list[str]]:
    book = read_workbook(data, as_shown=True)

    def likelihood(sheet: str) -> tuple[bool, bool]:
        head = [text for _, cells in book.sheets[sheet][:SAMPLE_LINES] for text in cells if text]
        has_people = any("@" in text or meaning_of(text) for text in head)
        return has_people, any(normalise(name) in titles(text) for text in [sheet, *head])

    chosen = max(book.sheets, key=likelihood)
    unread = [
        f"The sheet “{other}”. Only “{chosen}” is read. To import another sheet, paste its cells."
        for other in [*book.sheets, *book.unread]
        if other != chosen
    ]
    unread += [f"The hidden sheet “{other}”." for other in book.hidden]
    return book.sheets[chosen], unread if book.is_as_shown else [*unread, _WITHOUT_FORMATS]
