"""A script that reads a workbook from stdin and writes the rows of each sheet to stdout as JSON.

It runs as a separate process because a tiny file can describe a sheet that exhausts all memory.

The library returns 0.85 for a cell that shows 85%, and nothing for a cell that shows an error. With
the option `AS_SHOWN`, the script finds such cells in the XML of an .xlsx or .ods file.
"""

from __future__ import annotations

import io
import json
import posixpath
import re
import resource
import sys
from collections.abc import Iterator
from contextlib import suppress
from decimal import Decimal
from typing import TYPE_CHECKING
from xml.etree.ElementTree import Element, iterparse
from zipfile import ZipFile, is_zipfile

if TYPE_CHECKING:
    from python_calamine import CalamineSheet, CalamineWorkbook

MAX_MEMORY_BYTES = 600 * 2**20
MAX_SHEETS, MAX_CELLS, MAX_CELL_LENGTH = 10, 1_000_000, 1_000
EXIT_TOO_LARGE = 3
"""The exit code for a workbook that exceeds `MAX_CELLS` or the memory limit."""
AS_SHOWN = "--as-shown"
NOT_CALCULATED = "#UNCALCULATED!"
"""The text of a formula whose result the file does not contain."""
_PERCENT_FORMATS = {"9": "0%", "10": "0.00%"}  # built into Excel
_LITERAL = re.compile(r'"[^"]*"|[\\_*].|\[[^]]*\]')  # parts of a format that do not scale

Shown = dict[tuple[int, int], str]
"""The text of cells by (row, column), both counted from 0."""
Merged = list[tuple[tuple[int, int], tuple[int, int]]]
"""The first and last (row, column) of each merged cell."""


def main() -> None:
    from python_calamine import CalamineError, CalamineWorkbook, SheetVisibleEnum

    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    with suppress(ValueError):  # a lower limit is set, or the OS does not support one
        resource.setrlimit(resource.RLIMIT_AS, (MAX_MEMORY_BYTES, MAX_MEMORY_BYTES))
    data = sys.stdin.buffer.read()
    book = CalamineWorkbook.from_filelike(io.BytesIO(data))
    names = [one.name for one in book.sheets_metadata if one.visible == SheetVisibleEnum.Visible]
    sheets, remaining = {}, MAX_CELLS
    try:
        shown = _shown_cells(data, names[:MAX_SHEETS]) if AS_SHOWN in sys.argv else None
        for name in names[:MAX_SHEETS]:
            sheet, merged = _sheet(book, name)
            sheets[name] = _rows(sheet, merged, (shown or {}).get(name, {}), remaining)
            remaining -= sum(len(cells) for _, cells in sheets[name])
        found = {"sheets": sheets, "unread": names[MAX_SHEETS:], "is_as_shown": shown is not None}
        hidden = [name for name in book.sheet_names if name not in names]
        print(json.dumps(found | {"hidden": hidden}))
    except MemoryError:
        sys.exit(EXIT_TOO_LARGE)
    except CalamineError as error:
        sys.exit(EXIT_TOO_LARGE if "limit exceeded" in str(error) else str(error))


def _sheet(book: CalamineWorkbook, name: str) -> tuple[CalamineSheet, Merged]:
    from python_calamine import MergedCellsNotSupported

    try:
        sheet = book.get_sheet_by_name(name, load_merged_cells=True)
    except MergedCellsNotSupported:  # an OpenDocument file
        return book.get_sheet_by_name(name, load_merged_cells=False), []
    return sheet, sheet.merged_cell_ranges


def _rows(
    sheet: CalamineSheet, merged: Merged, shown: Shown, max_cells: int
) -> list[tuple[int, list[str]]]:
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
    for (index, column), text in shown.items():
        cells = rows.setdefault(index, [])
        missing = max(0, column + 1 - len(cells))
        if (max_cells := max_cells - missing) < 0:
            sys.exit(EXIT_TOO_LARGE)
        cells += [""] * missing
        cells[column] = text[:MAX_CELL_LENGTH]
    for (top, left), (bottom, _) in merged:
        if top in rows and left < len(rows[top]):
            for index in filter(rows.__contains__, range(top + 1, bottom + 1)):
                rows[index] += [""] * (left + 1 - len(rows[index]))
                rows[index][left] = rows[top][left]
    return [(index + 1, cells) for index, cells in sorted(rows.items())]


def _text(value: object) -> str:
    return str(int(value) if isinstance(value, float) and value.is_integer() else value)[
        :MAX_CELL_LENGTH
    ]


def _shown_cells(data: bytes, names: list[str]) -> dict[str, Shown] | None:
    """Return each sheet's cells that show a percentage or error, or None if the file has no XML."""
    if not is_zipfile(io.BytesIO(data)):
        return None
    with ZipFile(io.BytesIO(data)) as archive:
        if "content.xml" in archive.namelist():
            tables = _elements(archive, "content.xml", "table")
            return {_attribute(one, "name"): dict(_ods_cells(one)) for one in tables}
        if "xl/workbook.xml" not in archive.namelist():
            return None
        links = _elements(archive, "xl/_rels/workbook.xml.rels", "Relationship")
        paths = {one.get("Id"): posixpath.join("/xl", one.get("Target", "")) for one in links}
        formats = _xlsx_formats(archive)
        return {
            name: dict(_xlsx_cells(archive, paths[_attribute(one, "id")][1:], formats))
            for one in _elements(archive, "xl/workbook.xml", "sheet")
            if (name := _attribute(one, "name")) in names
        }


def _xlsx_formats(archive: ZipFile) -> dict[str, str]:
    """Return the number format of each cell style that shows a percent sign."""
    if (path := "xl/styles.xml") not in archive.namelist():
        return {}
    custom = [one for group in _elements(archive, path, "numFmts") for one in group]
    codes = _PERCENT_FORMATS | {one.get("numFmtId"): one.get("formatCode", "") for one in custom}
    styles = [one for group in _elements(archive, path, "cellXfs") for one in group]
    found = {str(at): codes.get(one.get("numFmtId"), "") for at, one in enumerate(styles)}
    return {style: code for style, code in found.items() if "%" in re.sub("_.", "", code)}


def _xlsx_cells(
    archive: ZipFile, path: str, formats: dict[str, str]
) -> Iterator[tuple[tuple[int, int], str]]:
    line = 0
    for row in _elements(archive, path, "row"):
        line, column = int(row.get("r", line + 1)), 0
        for cell in row.iterfind("{*}c"):
            letters = cell.get("r", "").upper().rstrip("0123456789")[::-1]
            column = sum(26**at * (ord(one) - 64) for at, one in enumerate(letters)) or column + 1
            kind, value = cell.get("t", "n"), cell.findtext("{*}v")
            if kind == "e":
                yield (line - 1, column - 1), value or NOT_CALCULATED
            elif kind == "n" and not value and cell.find("{*}f") is not None:
                yield (line - 1, column - 1), NOT_CALCULATED
            elif kind == "n" and value and (code := formats.get(cell.get("s", "0"))):
                factor = 100 if "%" in _LITERAL.sub("", code) else 1
                yield (line - 1, column - 1), _percentage(value, factor)


def _ods_cells(table: Element) -> Iterator[tuple[tuple[int, int], str]]:
    top = 0
    for row in table.iterfind(".//{*}table-row"):
        left, height = 0, int(_attribute(row, "number-rows-repeated") or 1)
        for cell in row:
            width = int(_attribute(cell, "number-columns-repeated") or 1)
            kinds = {value for key, value in cell.items() if key.endswith("}value-type")}
            text = "".join(cell.itertext()).strip() if "error" in kinds else ""
            if "percentage" in kinds and not text:
                text = _percentage(_attribute(cell, "value"), 100)
            if text:
                places = ((top + y, left + x) for y in range(height) for x in range(width))
                yield from ((place, text) for place in places)
            left += width
        top += height


def _elements(archive: ZipFile, path: str, name: str) -> Iterator[Element]:
    with archive.open(path) as file:
        for _, element in iterparse(file):  # noqa: S314 - this process has a memory limit
            if element.tag.rpartition("}")[2] == name:
                yield element
                element.clear()


def _attribute(element: Element, name: str) -> str:
    return next((value for key, value in element.items() if key.rpartition("}")[2] == name), "")


def _percentage(value: str, factor: int) -> str:
    """Format a percentage to 15 digits, as a spreadsheet does, to hide binary rounding errors."""
    return f"{Decimal(f'{float(value) * factor:.15g}'):f}%"


if __name__ == "__main__":
    main()
