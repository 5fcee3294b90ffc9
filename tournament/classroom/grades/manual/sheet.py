"""Reading a file or pasted cells with marks into rows of text."""

from __future__ import annotations

import csv
import io
import re
from dataclasses import dataclass

from tournament.classroom.rosters.table_reader import (
    MAX_LINES,
    MAX_WIDTH,
    Rows,
    Unreadable,
    cell_text,
    read_rows,
)
from tournament.core.errors import Refusal

# "ada@uni.example 12,5", in which the comma is not a separator.
_TYPED_LINE = re.compile(r"([^,;\t]*[^,;\s]) +(\d+(?:[.,]\d+)?|ex|excused) *", re.IGNORECASE)


@dataclass(frozen=True)
class Sheet:
    """The rows that have text, with their line numbers, and notes on how they were read."""

    rows: Rows
    notes: list[str]

    def as_text(self) -> str:
        """Return text that `read_text` reads as the same rows on the same lines."""
        text, cells = io.StringIO(), dict(self.rows)
        lines = range(1, max(cells) + 1) if max(cells) <= 2 * MAX_LINES else cells
        writer = csv.writer(text, delimiter="\t", lineterminator="\n")
        writer.writerows(cells.get(line, []) for line in lines)
        return text.getvalue()


def read_file(data: bytes) -> Sheet:
    """Read a text file or a workbook. Raises Refusal if it is not a table."""
    try:
        found, notes = read_rows(data)
    except Unreadable as error:
        raise Refusal(str(error)) from error
    rows = [
        (line, [cell_text(cells, at) for at in range(min(len(cells), MAX_WIDTH))])
        for line, cells in found
    ]
    rows = [(line, cells) for line, cells in rows if any(cells)]
    if not rows:
        raise Refusal("The table is empty.")
    if len(rows) > MAX_LINES:
        raise Refusal(f"The table has more than {MAX_LINES:,} lines. Import it in parts.")
    # The note about a guessed encoding refers to a choice that only the roster's form has.
    return Sheet(rows, [note for note in notes if "encoding" not in note])


def read_text(text: str) -> Sheet:
    """Read cells that were pasted from a spreadsheet, or typed with a space before the marks."""
    typed = [(line, _TYPED_LINE.fullmatch(line)) for line in text.splitlines()]
    if all(found or not line.strip() for line, found in typed):
        text = "\n".join("\t".join(found.groups()) if found else "" for _, found in typed)
    return read_file(text.encode(errors="replace"))
