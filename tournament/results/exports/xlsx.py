"""A table as a workbook (`.xlsx`): every country's Excel opens it rightly.

Of text Excel must guess what parts it and how numbers are written, and in half of Europe it guesses
wrong. Here numbers are numbers, and text is never run as a formula.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any, BinaryIO

from django.conf import settings
from xlsxwriter import Workbook

KIND = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
_CONTROLS = re.compile("[\x00-\x08\x0b\x0c\x0e-\x1f\ufffe\uffff]")
_MOST_TEXT = 32_767  # characters in a cell
_OPTIONS = {"constant_memory": True, "strings_to_formulas": False, "strings_to_urls": False}


def write_workbook(file: BinaryIO, name: str, rows: Iterable[Mapping[str, Any]]) -> None:
    """The rows below a line of their keys, which stays in sight, on a sheet called `name`."""
    with Workbook(file, {**_OPTIONS, "tmpdir": str(settings.VAR)}) as book:
        sheet = book.add_worksheet(name)
        sheet.freeze_panes(1, 0)
        for number, row in enumerate(rows, 1):
            if number == 1:
                sheet.write_row(0, 0, row)
            sheet.write_row(number, 0, map(_plain, row.values()))


def _plain(value: Any) -> Any:
    if value is None or isinstance(value, int | float):
        return value
    return _CONTROLS.sub("", str(value))[:_MOST_TEXT]
