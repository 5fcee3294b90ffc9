"""Helpers that read the columns of a gradebook export and classify them by their contents."""

from __future__ import annotations

import re
from collections.abc import Iterable

from tournament.core.number_parsing import parse_number

from .table_reader import Rows, cell_text

NO_GRADE = ("", "-")
_EMAIL = re.compile(r"[^\s@]+@[^\s@]+\.[^\s@]+")
_TIMESTAMP = re.compile(r"[0-9]{10}")


def column_of(rows: Rows, at: int) -> list[str]:
    return [cell_text(cells, at) for _, cells in rows]


def raw_cell(cells: list[str], at: int) -> str:
    """Return the text of cell `at` without truncating it or removing its line breaks."""
    return cells[at].strip() if at < len(cells) else ""


def values_in(texts: Iterable[str]) -> list[str]:
    return [text for text in texts if text not in NO_GRADE]


def is_number(text: str) -> bool:
    return parse_number(text.removeprefix("-")) is not None


def is_text_column(texts: Iterable[str]) -> bool:
    values = values_in(texts)
    return 2 * sum(map(is_number, values)) < len(values)


def is_email_column(texts: Iterable[str]) -> bool:
    values = values_in(texts)
    return 2 * sum(bool(_EMAIL.fullmatch(text)) for text in values) > len(values)


def is_timestamp_column(texts: Iterable[str]) -> bool:
    values = values_in(texts)
    return bool(values) and all(map(_TIMESTAMP.fullmatch, values))
