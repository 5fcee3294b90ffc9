"""Conversion of a layout's text to SVG path data, at ten units per cell."""

from __future__ import annotations

from collections.abc import Container, Iterator
from itertools import groupby

from pacman_engine.layout import MAX_SIDE

CELL, EDGE = 10, 3
_CROSS = "m-3-3l6 6m0-6l-6 6"
_PILLAR = "m-2-2h4v4h-4z"


class Drawing:
    """The SVG path data of a possibly incomplete or invalid layout, for `_drawing.html`."""

    def __init__(self, text: str, *, has_food: bool = True) -> None:
        rows = [line.strip()[:MAX_SIDE] for line in text.strip().splitlines()[:MAX_SIDE]]
        columns = max(map(len, rows), default=0)
        self._rows = [row.ljust(columns) for row in rows]
        self.width, self.height = columns * CELL, len(rows) * CELL
        self.middle = columns // 2 * CELL
        self.dots, self.capsules = self._points("." if has_food else ""), self._points("oO")
        self.red, self.blue = self._points("13"), self._points("24")
        self.unknown = self._points(set("".join(rows)) - set("% .oO1234"), _CROSS)

    @property
    def view(self) -> str:
        """The SVG `viewBox`, which ends at the outer edge of the layout's border wall.

        Walls are drawn thinner than their cells, so the full grid would leave an empty margin.
        """
        return f"{EDGE} {EDGE} {self.width - 2 * EDGE} {self.height - 2 * EDGE}"

    @property
    def walls(self) -> str:
        columns = ["".join(column) for column in zip(*self._rows, strict=True)]
        lines = []
        for y, row in enumerate(self._rows):
            for first, last in _wall_runs(row):
                if first < last:
                    lines.append(f"M{_centre(first)} {_centre(y)}H{_centre(last)}")
                elif "%" not in columns[first][max(0, y - 1) : y] + columns[first][y + 1 : y + 2]:
                    lines.append(f"M{_centre(first)} {_centre(y)}{_PILLAR}")
        for x, column in enumerate(columns):
            runs = ((first, last) for first, last in _wall_runs(column) if first < last)
            lines += [f"M{_centre(x)} {_centre(first)}V{_centre(last)}" for first, last in runs]
        return "".join([*lines, *self._squares()])

    def _squares(self) -> Iterator[str]:
        for y, (row, below) in enumerate(zip(self._rows, self._rows[1:], strict=False)):
            both = "".join(
                here if here == there else " " for here, there in zip(row, below, strict=True)
            )
            for first, last in _wall_runs(both):
                if first < last:
                    yield f"M{_centre(first)} {_centre(y)}H{_centre(last)}v{CELL}H{_centre(first)}z"

    def _points(self, kind: Container[str], mark: str = "h0") -> str:
        return "".join(
            f"M{_centre(x)} {_centre(y)}{mark}"
            for y, row in enumerate(self._rows)
            for x, here in enumerate(row)
            if here in kind
        )


def _centre(cell: int) -> int:
    return cell * CELL + CELL // 2


def _wall_runs(line: str) -> Iterator[tuple[int, int]]:
    """Yield the first and last index of each run of wall characters in `line`."""
    index = 0
    for char, run in groupby(line):
        length = len(list(run))
        if char == "%":
            yield index, index + length - 1
        index += length
