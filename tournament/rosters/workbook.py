"""A program: a workbook on its input, the cells of each sheet as JSON on its output.

It is a process of its own because a few bytes can ask for a sheet that fills all memory.
"""

from __future__ import annotations

import io
import json
import resource
import sys
from contextlib import suppress

MEMORY = 600 * 2**20
MOST_SHEETS, MOST_CELLS, LONGEST = 10, 1_000_000, 300


def main() -> None:
    from python_calamine import CalamineWorkbook, SheetVisibleEnum

    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    with suppress(ValueError):  # there is a lower one, or the system knows none
        resource.setrlimit(resource.RLIMIT_AS, (MEMORY, MEMORY))
    book = CalamineWorkbook.from_filelike(io.BytesIO(sys.stdin.buffer.read()))
    names = [one.name for one in book.sheets_metadata if one.visible == SheetVisibleEnum.Visible]
    sheets = {
        name: book.get_sheet_by_name(name).to_python(skip_empty_area=False)
        for name in names[:MOST_SHEETS]
    }
    if sum(len(row) for rows in sheets.values() for row in rows) > MOST_CELLS:
        sys.exit(1)
    print(json.dumps({name: [[*map(_text, row)] for row in rows] for name, rows in sheets.items()}))


def _text(value: object) -> str:
    return str(int(value) if isinstance(value, float) and value.is_integer() else value)[:LONGEST]


if __name__ == "__main__":
    main()
