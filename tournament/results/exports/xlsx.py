"""Writing a table as an Excel workbook (`.xlsx`), which opens correctly in every locale.

With CSV, Excel has to guess the delimiter and the number format, and it guesses wrong in much of
Europe. A workbook stores numbers as numbers, and its text is never evaluated as a formula.
"""

from __future__ import annotations

import re
import traceback
from typing import Any, BinaryIO

from django.conf import settings
from xlsxwriter import Workbook
from xlsxwriter.exceptions import FileCreateError

from tournament.results.exports.rows import Rows

CONTENT_TYPE = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
_CONTROLS = re.compile("[\x00-\x08\x0b\x0c\x0e-\x1f\ufffe\uffff]")
_MAX_CELL_LENGTH = 32_767  # Excel's limit on the characters in a cell.
_OPTIONS = {"constant_memory": True, "strings_to_formulas": False, "strings_to_urls": False}


def write_workbook(file: BinaryIO, name: str, rows: Rows[Any]) -> None:
    """Write the rows to a sheet called `name`, below a frozen header row.

    Raises `OSError` if the disk is full, like every other writer.
    """
    try:
        _write(file, name, rows)
    except FileCreateError as error:
        # This closes the library's unfinished zip file while `file` is still open.
        traceback.clear_frames(error.args[0].__traceback__)
        raise error.args[0] from None


def _write(file: BinaryIO, name: str, rows: Rows[Any]) -> None:
    with Workbook(file, {**_OPTIONS, "tmpdir": str(settings.VAR)}) as book:
        sheet = book.add_worksheet(name)
        sheet.freeze_panes(1, 0)
        sheet.write_row(0, 0, rows.header)
        for number, row in enumerate(rows, 1):
            sheet.write_row(number, 0, map(_plain, row.values()))


def _plain(value: Any) -> Any:
    if value is None or isinstance(value, int | float):
        return value
    return _CONTROLS.sub("", str(value))[:_MAX_CELL_LENGTH]
