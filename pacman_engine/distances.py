"""Shortest-path distances between all cells of a layout, computed on demand.

One breadth-first search serves eight cells. It works on integers that have a byte for each cell of
the maze. Bit n of each byte belongs to the search from the nth start cell. Advancing all eight
searches and counting their steps then takes a few integer operations.

Computed distances are cached for the life of the process.
"""

from __future__ import annotations

import sys
from collections.abc import Sequence
from functools import lru_cache
from typing import Any

from pacman_engine.layout import Cell, Layout, bit_numbers, numbered_cells

UNREACHABLE = sys.maxsize
"""The distance between two floor cells that are not connected."""

Row = dict[Cell, int]
_BITS = 8


class MazeDistances(dict[Cell, Row]):
    """Lazy table in which `distances[a][b]` is the shortest path length between two cells.

    The table is symmetric, with 0 on the diagonal and `UNREACHABLE` where there is no path. Each
    row is computed on first use. Coordinates may be floats. Looking up a wall or a cell outside the
    layout raises `KeyError`.

    Filling a row's dictionary takes longer than the search, so agents use `between` instead. It
    reads `lengths[a][numbers[b]]`, after adding `a` to `lengths` if necessary.
    """

    __slots__ = ("_ones", "_size", "_stride", "floor", "lengths", "numbers")

    def __init__(self, walls: int, width: int, height: int) -> None:
        super().__init__()
        cells, free = numbered_cells(width, height), ~walls & ((1 << width * height) - 1)
        self._use_floor([cells[number] for number in bit_numbers(free)])

    def _use_floor(self, floor: list[Cell]) -> None:
        self.floor = floor
        # A spare byte stops steps from wrapping to the next column.
        self._stride = max((y for _, y in floor), default=0) + 2
        self.numbers = {cell: cell[0] * self._stride + cell[1] for cell in floor}
        self.lengths: dict[Cell, Sequence[int]] = {}
        self._size = max(self.numbers.values(), default=0) + 1
        ones = bytearray(self._size)
        for number in self.numbers.values():
            ones[number] = 1
        self._ones = int.from_bytes(ones, "little")

    def __getstate__(self) -> dict[str, Any]:
        return {"floor": self.floor}

    def __setstate__(self, state: dict[str, Any]) -> None:
        """Unpickle from `floor` alone, the one attribute that every release's pickles have."""
        self._use_floor(state["floor"])

    def __missing__(self, cell: Cell) -> Row:
        lengths = self._lengths_from(cell)
        row = self[cell] = {other: lengths[number] for other, number in self.numbers.items()}
        return row

    def between(self, start: Cell, end: Cell) -> int:
        return self._lengths_from(start)[self.numbers[end]]

    def _lengths_from(self, cell: Cell) -> Sequence[int]:
        if cell not in self.lengths:
            before = self._ones & (1 << _BITS * self.numbers[cell]) - 1
            first = before.bit_count() // _BITS * _BITS
            starts = self.floor[first : first + _BITS]
            digits, unreached = self._search(starts)
            for bit, start in enumerate(starts):
                self.lengths[start] = self._read(digits, unreached, bit)
        return self.lengths[cell]

    def _search(self, starts: list[Cell]) -> tuple[list[int], int]:
        """Search from up to eight cells at once, and return `(digits, mask of unreached cells)`.

        `digits[n]` is a bit mask with binary digit n of every distance. Each step increments the
        distances of all unreached cells. During the search, distances are kept in Gray code, so
        that a step changes only one mask.
        """
        frontier = sum(1 << _BITS * self.numbers[cell] + bit for bit, cell in enumerate(starts))
        unseen, side = self._ones * ((1 << len(starts)) - 1) ^ frontier, _BITS * self._stride
        digits, step = [0] * len(self.floor).bit_length(), 0
        while frontier:
            step += 1
            digits[(step & -step).bit_length() - 1] ^= unseen
            around = frontier << _BITS | frontier >> _BITS | frontier << side | frontier >> side
            frontier = around & unseen
            unseen ^= frontier
        del digits[step.bit_length() :]
        for place in reversed(range(1, len(digits))):  # from Gray code to binary
            digits[place - 1] ^= digits[place]
        return digits, unseen

    def _read(self, digits: list[int], unreached: int, bit: int) -> Sequence[int]:
        """Return the distances from `starts[bit]` in a `_search` result, ordered as `numbers`."""
        lengths: Sequence[int] = self._bytes(digits[:_BITS], bit)
        for place in range(_BITS, len(digits), _BITS):
            higher = self._bytes(digits[place : place + _BITS], bit)
            lengths = [low | high << place for low, high in zip(lengths, higher, strict=True)]
        if unreached:
            pairs = zip(lengths, self._bytes([unreached], bit), strict=True)
            lengths = [UNREACHABLE if is_apart else length for length, is_apart in pairs]
        return tuple(lengths)

    def _bytes(self, digits: list[int], bit: int) -> bytes:
        mask, total = self._ones << bit, 0
        for place, digit in enumerate(digits):
            total |= (digit & mask) << place
        return (total >> bit).to_bytes(self._size, "little")

    def complete(self) -> MazeDistances:
        """Compute all missing rows and return `self`. Agents see the row order, so keep it."""
        for cell in sorted(self.floor, key=lambda cell: sum(cell) % 2):
            self[cell]
        return self


@lru_cache(maxsize=16)
def distances_of(walls: int, width: int, height: int) -> MazeDistances:
    return MazeDistances(walls, width, height)


def maze_distances(layout: Layout) -> MazeDistances:
    return distances_of(layout.walls, layout.width, layout.height)
