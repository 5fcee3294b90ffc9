"""The learning platforms that grades can be exported to, with one subclass of `Sheet` each."""

from __future__ import annotations

from tournament.classroom.grades.platform_export.sheet import Sheet
from tournament.classroom.tables.table_reader import MAX_LINES, Rows, Unreadable, read_rows

from .blackboard import Blackboard
from .brightspace import Brightspace
from .canvas import Canvas
from .moodle_gradebook import MoodleGradebook
from .moodle_worksheet import MoodleWorksheet
from .sakai import Sakai

# The first match wins. Moodle's gradebook is last, because email addresses suffice to match it.
PLATFORMS = (Canvas, Brightspace, Blackboard, Sakai, MoodleWorksheet, MoodleGradebook)
NAMES = "Canvas, Moodle, Blackboard, Brightspace or Sakai"
MAX_COLUMNS = 1_000
_WORKBOOK_SIGNATURES = (b"PK\x03\x04", b"\xd0\xcf\x11\xe0")


def read_sheet(data: bytes, encoding: str = "") -> Sheet:
    """Parse an uploaded gradebook export. Raises Unreadable if it cannot be filled in.

    Text that is not Unicode is read in `encoding`. Without one, this raises NotUnicode.
    """
    rows = [row for row in read_rows(data, encoding)[0] if "".join(row[1]).strip()]
    rows = rows[1:] if rows and rows[0][1][0].startswith("sep=") else rows
    if len(rows) < 2:
        raise Unreadable("This file does not list any students.")
    if len(rows) > MAX_LINES + 3 or len(rows[0][1]) > MAX_COLUMNS:
        raise Unreadable(
            f"The file is too large. The limit is {MAX_LINES:,} people and {MAX_COLUMNS:,} columns."
        )
    header = [" ".join(cell.split()) for cell in rows[0][1]]
    while not header[-1]:
        header.pop()
    is_workbook = data.startswith(_WORKBOOK_SIGNATURES)
    semicolons = not is_workbook and data.splitlines()[0].count(b";") >= len(header) - 1
    sheet = sheet_of(header, rows[1:], semicolons, len(rows[0][1]), is_workbook)
    sheet.validate()
    return sheet


def sheet_of(
    header: list[str], rows: Rows, has_semicolons: bool, width: int, is_workbook: bool = False
) -> Sheet:
    """Return the sheet of the platform that exported this table. Raises Unreadable if unknown."""
    for platform in PLATFORMS:
        sheet = platform(header, rows, has_semicolons, width, is_workbook)
        if sheet.is_recognised():
            return sheet
    raise Unreadable(
        f"This does not look like a gradebook export from {NAMES}. Export the grades from your"
        " learning platform and upload that file unchanged."
    )
