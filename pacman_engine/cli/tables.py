"""Plain-text tables whose columns stay aligned with wide and combining characters."""

from __future__ import annotations

import unicodedata
from collections.abc import Collection, Sequence

from pacman_engine.match.text import escape_controls


def format_table(rows: Sequence[Sequence[object]], left: Collection[int]) -> list[str]:
    """Return a line for each row. The columns with an index in `left` are aligned to the left."""
    cells = [[escape_controls(" ".join(str(cell).split())) for cell in row] for row in rows]
    widths = [max(map(text_width, column)) for column in zip(*cells, strict=True)]

    def pad(column: int, cell: str) -> str:
        spaces = " " * (widths[column] - text_width(cell))
        return cell + spaces if column in left else spaces + cell

    return ["  ".join(pad(*cell) for cell in enumerate(row)).rstrip() for row in cells]


def text_width(text: str) -> int:
    """Return the number of terminal columns that `text` occupies."""
    visible = [char for char in text if unicodedata.category(char) not in ("Mn", "Me", "Cf")]
    return sum(2 if unicodedata.east_asian_width(char) in "WF" else 1 for char in visible)
