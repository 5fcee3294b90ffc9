"""The text of a board as an SVG drawing: the data of its paths, ten units a cell."""

from __future__ import annotations

from collections.abc import Container, Iterator
from itertools import groupby

from pacman_engine.layout import MAX_SIDE

CELL, EDGE = 10, 3
_CROSS = "m-3-3l6 6m0-6l-6 6"
_PILLAR = "m-2-2h4v4h-4z"


class Drawing:
    """What `layouts/_drawing.html` draws, also of a board that is not finished yet."""

    def __init__(self, text: str) -> None:
        rows = [line.strip()[:MAX_SIDE] for line in text.strip().splitlines()[:MAX_SIDE]]
        columns = max(map(len, rows), default=0)
        self._rows = [row.ljust(columns) for row in rows]
        self.width, self.height = columns * CELL, len(rows) * CELL
        self.middle = columns // 2 * CELL
        self.dots, self.capsules = self._points("."), self._points("oO")
        self.red, self.blue = self._points("13"), self._points("24")
        self.unknown = self._points(set("".join(rows)) - set("% .oO1234"), _CROSS)

    @property
    def view(self) -> str:
        """The part to be seen: to the outer edge of the border, which is not as wide as a cell."""
        return f"{EDGE} {EDGE} {self.width - 2 * EDGE} {self.height - 2 * EDGE}"

    @property
    def walls(self) -> str:
        """Lines from wall to wall, squares where four stand together, pillars where one does."""
        columns = ["".join(column) for column in zip(*self._rows, strict=True)]
        lines = []
        for y, row in enumerate(self._rows):
            for first, last in _runs(row):
                if first < last:
                    lines.append(f"M{_at(first)} {_at(y)}H{_at(last)}")
                elif "%" not in columns[first][max(0, y - 1) : y] + columns[first][y + 1 : y + 2]:
                    lines.append(f"M{_at(first)} {_at(y)}{_PILLAR}")
        for x, column in enumerate(columns):
            runs = ((first, last) for first, last in _runs(column) if first < last)
            lines += [f"M{_at(x)} {_at(first)}V{_at(last)}" for first, last in runs]
        return "".join([*lines, *self._squares()])

    def _squares(self) -> Iterator[str]:
        for y, (row, below) in enumerate(zip(self._rows, self._rows[1:], strict=False)):
            both = "".join(
                here if here == there else " " for here, there in zip(row, below, strict=True)
            )
            for first, last in _runs(both):
                if first < last:
                    yield f"M{_at(first)} {_at(y)}H{_at(last)}v{CELL}H{_at(first)}z"

    def _points(self, kind: Container[str], mark: str = "h0") -> str:
        return "".join(
            f"M{_at(x)} {_at(y)}{mark}"
            for y, row in enumerate(self._rows)
            for x, here in enumerate(row)
            if here in kind
        )


def _at(cell: int) -> int:
    """The middle of a cell."""
    return cell * CELL + CELL // 2


def _runs(line: str) -> Iterator[tuple[int, int]]:
    """The first and last place of each run of walls."""
    place = 0
    for here, run in groupby(line):
        length = len(list(run))
        if here == "%":
            yield place, place + length - 1
        place += length
