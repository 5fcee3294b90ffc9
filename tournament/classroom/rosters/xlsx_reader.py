"""A script that reads a workbook from stdin and writes the rows of each sheet to stdout as JSON.

It runs as a separate process because a tiny file can describe a sheet that exhausts all memory.
"""

from __future__ import annotations

import io
import json
import resource
import sys
from contextlib import suppress
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from python_calamine import CalamineSheet

MAX_MEMORY_BYTES = 600 * 2**20
MAX_SHEETS, MAX_CELLS, MAX_CELL_LENGTH = 10, 1_000_000, 1_000
EXIT_TOO_LARGE = 3
"""The exit code for a workbook that exceeds `MAX_CELLS` or the memory limit."""


def main() -> None:
    from python_calamine import CalamineError, CalamineWorkbook, SheetVisibleEnum

    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    with suppress(ValueError):  # a lower limit is set, or the OS does not support one
        resource.setrlimit(resource.RLIMIT_AS, (MAX_MEMORY_BYTES, MAX_MEMORY_BYTES))
    book = CalamineWorkbook.from_filelike(io.BytesIO(sys.stdin.buffer.read()))
    names = [one.name for one in book.sheets_metadata if one.visible == SheetVisibleEnum.Visible]
    sheets, remaining = {}, MAX_CELLS
    try:
        for name in names[:MAX_SHEETS]:
            sheets[name] = _rows(book.get_sheet_by_name(name), remaining)
            remaining -= sum(len(cells) for _, cells in sheets[name])
        print(json.dumps({"sheets": sheets, "unread": len(names[MAX_SHEETS:])}))
    except MemoryError:
        sys.exit(EXIT_TOO_LARGE)
    except CalamineError as error:
        sys.exit(EXIT_TOO_LARGE if "limit exceeded" in str(error) else str(error))


def _rows(sheet: CalamineSheet, max_cells: int) -> list[tuple[int, list[str]]]:
    """Return (row number, cells) for each non-empty row of the sheet.

    The value of a merged cell is repeated in every row that the cell spans.
    """
    if sheet.start is None:
        return []
    rows: dict[int, list[str]] = {}
    margin = [""] * sheet.start[1]
    for index, values in enumerate(sheet.iter_rows()):
        if values.count("") < len(values):
            rows[index] = [*margin, *map(_text, values)]
            max_cells -= len(rows[index])
            if max_cells < 0:
                sys.exit(EXIT_TOO_LARGE)
    for (top, left), (bottom, _) in sheet.merged_cell_ranges or []:
        if top in rows and left < len(rows[top]):
            for index in filter(rows.__contains__, range(top + 1, bottom + 1)):
                rows[index][left] = rows[top][left]
    return [(index + 1, cells) for index, cells in rows.items()]


def _text(value: object) -> str:
    return str(int(value) if isinstance(value, float) and value.is_integer() else value)[
        :MAX_CELL_LENGTH
    ]


if __name__ == "__main__":
    main()
