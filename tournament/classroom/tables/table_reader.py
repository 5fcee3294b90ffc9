"""Reading an uploaded file or pasted text into a table of cells.

The file type, separator and header row are detected from the content, not the name.
"""

from __future__ import annotations

import csv
import io
import json
import re
import subprocess
import sys
import unicodedata
from collections import Counter
from dataclasses import dataclass, field
from itertools import islice
from typing import NamedTuple

from pacman_engine.text_decoding import NotUnicode, decode_text

from . import xlsx_reader
from .heading_phrases import TEAM_WORDS, parse_heading
from .headings import PERSONAL, PRIVATE, Meaning, meaning_of, normalise, normalised_words
from .recipient_lists import EMAIL_ADDRESS, parse_recipients, team_lines

MAX_LINES, MAX_BYTES, MAX_UNRECOGNISED_COLUMNS = 5_000, 4_000_000, 30
MAX_ADDRESSES, MAX_WIDTH = 20_000, 1_000
TOO_LARGE = f"The list is larger than {MAX_BYTES // 10**6} MB. Remove any unneeded columns."
_TOO_LONG = f"The list has more than {MAX_LINES} lines. Split it and import each part in turn."
_NO_TABLE = "This file cannot be read as a table. Save it as CSV or .xlsx, without a password."
_TOO_MANY_CELLS = (
    f"A workbook may have at most {xlsx_reader.MAX_CELLS:,} cells, and a list may have at most"
    f" {MAX_LINES} lines. This file exceeds a limit, possibly because of stray cells far from the"
    " list. Press Ctrl+End in the spreadsheet to find the last cell, or copy the list into a new"
    " file."
)
_WORKBOOK_SIGNATURES = (b"PK\x03\x04", b"\xd0\xcf\x11\xe0")
_SAMPLE_LINES = 50  # number of lines examined to detect the format
_INVISIBLE_CHARACTERS = re.compile(
    "[\x00-\x08\x0e-\x1f\x7f-\x9f\u200b\u200e\u200f\u202a-\u202e\u2060-\u2069\ufeff]"
)
EMPTY_MARKS = {"-", "\N{EN DASH}", "\N{EM DASH}", "n/a", "#n/a", "#nv", "\\n"}
SPREADSHEET_ERROR = re.compile(
    r"#(REF|VALUE|DIV/0|NULL|NUM|SPILL|CALC|ERROR|BEZUG|WERT|ZAHL)!|#NAME\?|#N/A|#NV|Err:\d{3}"
    f"|{xlsx_reader.NOT_CALCULATED}"
)

csv.field_size_limit(max(csv.field_size_limit(), MAX_BYTES))  # a cell may hold a whole essay

Rows = list[tuple[int, list[str]]]
"""A list of (line number, cells) pairs."""


class Unreadable(Exception):
    """Raised when a file cannot be read as a table. The message tells the user how to fix it."""


@dataclass
class Table:
    """A parsed roster: a header, which is blank if the file has none, and rows of the same width.

    Cells keep their line breaks, which may separate the members of a team.
    """

    header: list[str]
    rows: Rows
    notes: list[str] = field(default_factory=list)
    titles: list[str] = field(default_factory=list)  # the cells just above the header
    # (first line, name) of each sheet, if several
    sheets: list[tuple[int, str]] = field(default_factory=list)


class Workbook(NamedTuple):
    sheets: dict[str, Rows]  # the visible sheets that are not empty
    unread: list[str]  # the visible sheets beyond the limit
    hidden: list[str]
    is_as_shown: bool  # percentages and errors have the text that a spreadsheet shows


def is_workbook(data: bytes) -> bool:
    return data.startswith(_WORKBOOK_SIGNATURES)


def read_file(data: bytes, encoding: str = "") -> Table:
    """Parse an uploaded text file or workbook into a table, or raise Unreadable.

    Text that is not Unicode is read in `encoding`. Without one, this raises NotUnicode.
    """
    if is_workbook(data):
        return _workbook_table(data)
    rows, notes = read_rows(data, encoding)
    table = _table(rows)
    table.notes += notes
    return table


def read_text(text: str) -> Table:
    """Parse pasted text into a table, or raise Unreadable."""
    if len(text.encode(errors="replace")) > MAX_BYTES:
        raise Unreadable(TOO_LARGE)
    return _table(_parse_text(text))


def read_rows(data: bytes, encoding: str = "") -> tuple[Rows, list[str]]:
    """Return all rows of a text file or workbook, and notes for the user on how it was read.

    Raises Unreadable if the file is too large or is not a table, and NotUnicode like
    `read_file`.
    """
    if len(data) > MAX_BYTES:
        raise Unreadable(TOO_LARGE)
    if is_workbook(data):
        sheets, name, count = _parse_workbook(data)
        return sheets[name], _unread_sheets([name], count)
    try:
        return _parse_text(decode_text(data, encoding)), []
    except NotUnicode:
        _table_text(decode_text(data, errors="replace"))  # No encoding would help with a PDF.
        raise


def _table_text(text: str) -> str:
    """Return the text without padding, or raise Unreadable if it is another kind of document."""
    text = text.lstrip("\ufeff").rstrip("\0\x1a")
    if text.count("\0") > 2 or text.lstrip().lower().startswith(
        ("%pdf", "<?xml", "<!doc", "<html", "<table")
    ):
        raise Unreadable(_NO_TABLE)
    return text


def _parse_text(text: str) -> Rows:
    text = _table_text(text)
    if teams := team_lines(text, MAX_LINES):
        return [(0, ["Team", "Email"]), *teams]
    if listed := parse_recipients(text, MAX_LINES):
        return [(0, ["Name", "Email"]), *listed]
    text, separator = _detect_separator(text)
    rows = _rows(text, separator, 2 * MAX_LINES)
    if line := _unclosed_quote(text, separator, 2 * MAX_LINES):
        raise Unreadable(f"Line {line} has an unclosed quotation mark.")
    return rows


def _workbook_table(data: bytes) -> Table:
    """Read the workbook sheet that contains the roster.

    Other sheets are appended if they have the same header and list different people.
    """
    sheets, first, count = _parse_workbook(data)
    rows = list(sheets[first])
    header, body = _header_and_body(rows)
    starts = [(0, first)]
    for name, others in sheets.items():
        other_header, more = _header_and_body(others)
        addresses = _addresses_in(more)
        is_repeated = addresses and addresses <= _addresses_in(rows)
        if (
            name != first
            and header
            and other_header == header
            and body
            and more
            and not is_repeated
        ):
            offset = rows[-1][0]
            starts.append((offset + 1, name))
            rows += [(offset + line, cells) for line, cells in more]
    table = _table(rows)
    if len(starts) > 1:
        lines = [line for line, _ in table.rows]
        table.sheets = [(min(n for n in lines if n >= start), name) for start, name in starts]
    table.notes += _unread_sheets([name for _, name in starts], count)
    return table


def _header_and_body(rows: Rows) -> tuple[list[str], Rows]:
    rows = _with_text(rows)
    at = _header_index(rows) if rows else -1
    header = "\t".join(map(normalise, rows[at][1])).rstrip() if at >= 0 else ""
    return header.split("\t") if header else [], rows[at + 1 :]


def _with_text(rows: Rows) -> Rows:
    return [(line, cells) for line, cells in rows if re.search(r"\w", "".join(cells))]


def _addresses_in(rows: Rows) -> set[str]:
    return {one for _, cells in rows for one in EMAIL_ADDRESS.findall(" ".join(cells).lower())}


def _unread_sheets(read: list[str], count: int) -> list[str]:
    names = ", ".join(f"“{name}”" for name in read)
    verb = "was" if len(read) == 1 else "were"
    return [f"The file has {count} sheets. Only {names} {verb} read."] if count > len(read) else []


def _parse_workbook(data: bytes) -> tuple[dict[str, Rows], str, int]:
    """Return (sheets by name, name of the first roster-like sheet, number of sheets)."""
    book = read_workbook(data)
    name = max(book.sheets, key=lambda name: _table_score(book.sheets[name])[0] > 1)
    return book.sheets, name, len(book.sheets) + len(book.unread)


def read_workbook(data: bytes, *, as_shown: bool = False) -> Workbook:
    """Parse a workbook in a subprocess, or raise Unreadable."""
    if len(data) > MAX_BYTES:
        raise Unreadable(TOO_LARGE)
    command = [sys.executable, "-P", xlsx_reader.__file__, *[xlsx_reader.AS_SHOWN] * as_shown]
    try:
        done = subprocess.run(command, input=data, capture_output=True, timeout=60, check=True)  # noqa: S603
    except subprocess.TimeoutExpired as error:
        raise Unreadable(_TOO_MANY_CELLS) from error
    except subprocess.CalledProcessError as error:
        # The library aborts the process when a sheet does not fit into memory.
        is_large = (
            error.returncode == xlsx_reader.EXIT_TOO_LARGE or b"memory allocation" in error.stderr
        )
        raise Unreadable(_TOO_MANY_CELLS if is_large else _NO_TABLE) from error
    found = json.loads(done.stdout)
    sheets: dict[str, Rows] = {
        name: [(line, cells) for line, cells in rows]
        for name, rows in found["sheets"].items()
        if rows
    } or {"": []}
    return Workbook(sheets, found["unread"], found["hidden"], found["is_as_shown"])


def _detect_separator(text: str) -> tuple[str, str]:
    """Detect the column separator, and return (text, separator).

    The returned text has Unix line endings, and tabs in place of any spaces between columns.
    """
    text = re.sub(r"\r+\n?", "\n", text)
    candidates = [(text, separator) for separator in "\t;,|:"]
    candidates.append((re.sub(r" {2,}| (?=[^\s@]++@)", "\t", text), "\t"))  # typed by hand
    return max(
        candidates, key=lambda way: _table_score(_rows(way[0][:20_000], way[1], _SAMPLE_LINES))
    )


def _unclosed_quote(text: str, separator: str, max_rows: int) -> int | None:
    """Return the number of the line with an unclosed quotation mark, or None if there is none."""
    lines = io.StringIO(text).readlines()
    reader = csv.reader(lines, delimiter=separator, skipinitialspace=True)
    end = 0
    for cells in islice(reader, max_rows):
        start, end = end, reader.line_num
        if end - start == 1:
            continue
        record = lines[start:end]
        try:
            next(csv.reader(record, delimiter=separator, skipinitialspace=True, strict=True))
        except csv.Error:
            return start + 1
        # Two stray quotation marks form valid CSV, but each line is then a complete row by itself.
        if len(cells) > 1 and all(
            "@" in line and line.count(separator) == len(cells) - 1 for line in record
        ):
            return start + 1
    return None


def _rows(text: str, separator: str, max_rows: int) -> Rows:
    reader = csv.reader(io.StringIO(text), delimiter=separator, skipinitialspace=True)
    try:
        return list(islice((row for row in enumerate(reader, 1) if any(row[1])), max_rows))
    except csv.Error as error:
        raise Unreadable(
            f"Line {reader.line_num} is too long or has an unclosed quotation mark."
        ) from error


def _table_score(rows: Rows) -> tuple[int, int]:
    widths = Counter(len(cells) for _, cells in rows[:_SAMPLE_LINES] if len(cells) > 1)
    known = max((len(_header_meanings(cells)) for _, cells in rows[:_SAMPLE_LINES]), default=0)
    return known if known > 1 else 0, max(widths.values(), default=0)


def _header_meanings(cells: list[str]) -> set[Meaning]:
    """Return the column meanings that a row would have if it were the header.

    A row with an email address is never a header, even if a person in it is called "Student".
    """
    if any("@" in cell for cell in cells):
        return set()
    return {_heading_meaning(cell[:80]) for cell in cells[:200]} - {Meaning.NOTHING}


def _heading_meaning(cell: str) -> Meaning:
    """Return the meaning of a cell as a column heading, or NOTHING if it could equally be data."""
    heading = parse_heading(cell)
    is_clear = heading.meaning == Meaning.EMAIL or (heading.meaning in PERSONAL and heading.member)
    return heading.meaning if is_clear else meaning_of(cell)


def _header_index(rows: Rows) -> int:
    """Return the index of the header row, or -1 if there is no header."""
    head = [cells for _, cells in rows[:_SAMPLE_LINES]]
    first = next((at for at, cells in enumerate(head) if "@" in "".join(cells)), 1)
    best = max(range(len(head)), key=lambda at: len(_header_meanings(head[at])))
    if len(_header_meanings(head[best])) > 1:
        return best
    for at, cells in enumerate(head):
        if _header_meanings(cells) & {Meaning.EMAIL, Meaning.LOGIN, Meaning.NUMBER}:
            return at
    # In an unknown language, the header is a full row without numbers above the first email
    # address.
    above = head[first - 1] if 0 < first < len(head) else []
    is_full = above and sum(map(bool, above)) >= sum(map(bool, head[first]))
    is_other = above and (_header_meanings(above) or "@" in "".join(head[first]))
    has_numbers = any(re.search(r"\d", cell) and not parse_heading(cell).member for cell in above)
    if len(above) > 1 and all(TEAM_WORDS.intersection(normalised_words(cell)) for cell in above):
        has_numbers = False  # "Group 1", "Group 2"
    # In a single column of team names and email addresses, the first team name is not a header.
    is_team = len(above) == 1 and any("@" not in "".join(cells) for cells in head[first:-1])
    return first - 1 if is_full and is_other and not has_numbers and not is_team else -1


def _table(rows: Rows) -> Table:
    rows = _with_text(rows)
    if not rows:
        raise Unreadable("The list is empty.")
    at = _header_index(rows)
    header, body = rows[at][1] if at >= 0 else [], rows[at + 1 :]
    above = rows[at - 1][1] if at > 0 else []
    # If each block repeats the header, the title of the first block is above the first header.
    if sum(map(bool, above)) == 1 and any(cells == header for _, cells in body):
        body = [rows[at - 1], *body]
    if len(body) > MAX_LINES:
        raise Unreadable(_TOO_LONG)
    width = max(len(cells) for _, cells in rows)
    names = [cell_text(header, column) for column in range(min(width, MAX_WIDTH))]
    sample = [cells for _, cells in body[:_SAMPLE_LINES]]
    filled = {c for _, cells in body for c, cell in enumerate(cells[:MAX_WIDTH]) if cell.strip()}
    private = [
        c for c, name in enumerate(names) if _is_private(name, [cell_text(r, c) for r in sample])
    ]
    kept = [
        column
        for column in sorted(filled.difference(private))
        if column < MAX_UNRECOGNISED_COLUMNS
        or parse_heading(names[column]).meaning
        or any("@" in cell_text(cells, column) for cells in sample)
    ]
    table = Table(
        [names[column] for column in kept],
        [(line, [cell_lines(cells, column) for column in kept]) for line, cells in body],
        [f"Ignored columns with private data: {', '.join(names[c] for c in private)}."]
        if private
        else [],
        [cell_text(above, column) for column in kept] if sum(map(bool, above)) > 1 else [],
    )
    for line, cells in body:
        if any(len(cell) >= xlsx_reader.MAX_CELL_LENGTH and cell.count("@") > 5 for cell in cells):
            raise Unreadable(
                f"Line {line} has too many email addresses in one cell. A cell may have at most"
                f" {xlsx_reader.MAX_CELL_LENGTH:,} characters. Paste the addresses here instead."
            )
    if sum(cell.count("@") for _, cells in table.rows for cell in cells) > MAX_ADDRESSES:
        raise Unreadable(f"A list may have at most {MAX_ADDRESSES:,} email addresses.")
    if width > MAX_WIDTH:
        table.notes.append(f"Only the first {MAX_WIDTH:,} columns were read.")
    return table


def cell_lines(cells: list[str], column: int) -> str:
    """Return a cell's normalised text with its line breaks, which may separate team members."""
    text = cells[column][: xlsx_reader.MAX_CELL_LENGTH] if column < len(cells) else ""
    return "\n".join(filter(None, (cell_text([line], 0) for line in text.split("\n"))))


def _is_private(heading: str, cells: list[str]) -> bool:
    is_mail = re.search("add?ress|direccion", normalise(heading)) and any(
        "@" in cell for cell in cells
    )
    is_known = meaning_of(heading) or (
        parse_heading(heading).member and parse_heading(heading).meaning
    )
    return bool(PRIVATE.search(normalise(heading))) and not is_known and not is_mail


def cell_text(cells: list[str], column: int) -> str:
    """Return the normalised text of a cell, with any spreadsheet formula escaping removed."""
    text = cells[column][: xlsx_reader.MAX_CELL_LENGTH] if column < len(cells) else ""
    text = unicodedata.normalize("NFC", " ".join(_INVISIBLE_CHARACTERS.sub("", text).split()))
    if text.startswith('="') and text.endswith('"'):
        return text[2:-1].replace('""', '"')
    return text[1:] if text.startswith(("'=", "'+", "'-", "'@")) else text
