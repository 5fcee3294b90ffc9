"""`game.Grid`: a two-dimensional array of booleans, stored as a bitboard until it is indexed.

A bitboard is one integer in which bit `x * height + y` is cell (x, y). Indexing the grid expands it
into one list per column. Agent code can modify these lists, so they are authoritative from the
first access onwards.
"""

from __future__ import annotations

from functools import lru_cache
from typing import Any

from pacman_engine.agent_api.aliases import SnakeCaseAliases
from pacman_engine.agent_api.neighbours import (
    LOOKUP_ERRORS,
    Neighbourhood,
    NeighbourTable,
    neighbour_table,
)
from pacman_engine.layout import bit_numbers, numbered_cells

Cell = tuple[int, int]
CELLS_PER_INT = 30
_MAX_CACHE_SIZE = 4096
_cells_memo: dict[tuple[int, int], list[Cell]] = {}


def cells_of(bits: int, width: int, height: int) -> list[Cell]:
    """Return a new list of the `(x, y)` cells whose bit is set in `bits`, sorted by x
    and then y.
    """
    known = _cells_memo.get((bits, height))
    if known is None:
        if len(_cells_memo) >= _MAX_CACHE_SIZE:
            _cells_memo.clear()
        cells = numbered_cells(width, height)
        known = _cells_memo[bits, height] = [cells[number] for number in bit_numbers(bits)]
    return known[:]


def columns_of(bits: int, width: int, height: int) -> list[list[bool]]:
    """Expand `bits`, which has one bit per cell, into a new list of booleans for each column."""
    return [column[:] for column in _cached_columns(bits, width, height)]


@lru_cache(maxsize=256)
def _cached_columns(bits: int, width: int, height: int) -> list[list[bool]]:
    """Expand `bits` into a list of booleans for each column, and cache the result.

    The lists must not be modified or passed to agent code.
    """
    full = (1 << height) - 1
    return [_column(bits >> x * height & full, height) for x in range(width)]


@lru_cache(maxsize=_MAX_CACHE_SIZE)
def _column(bits: int, height: int) -> list[bool]:
    return [bool(bits >> y & 1) for y in range(height)]


class Grid(SnakeCaseAliases):
    """A two-dimensional array indexed as `grid[x][y]`, with x pointing right and y pointing up.

    Cells start as booleans but can be set to any value.
    """

    __slots__ = ("__dict__", "__weakref__", "_bits", "_columns", "_ways", "height", "width")
    CELLS_PER_INT = CELLS_PER_INT

    def __init__(
        self,
        width: int,
        height: int,
        initialValue: bool = False,
        bitRepresentation: tuple[int, ...] | None = None,
    ) -> None:
        if initialValue not in (False, True):
            raise Exception("Grids can only contain booleans")
        self.width = width
        self.height = height
        self._bits = ((1 << width * height) - 1) if initialValue else 0
        self._columns: list[Any] | None = None
        self._ways: NeighbourTable | None = None
        if type(initialValue) is not bool:  # 0 and 1 are accepted and stay integers.
            self._columns = [[initialValue] * height for _ in range(width)]
        if bitRepresentation:
            self._bits = _unpacked(bitRepresentation, width * height)

    @classmethod
    def from_bits(cls, width: int, height: int, bits: int) -> Grid:
        """Return a grid in which cell `(x, y)` is true if bit `x * height + y` of `bits` is set."""
        grid = cls.__new__(cls)
        grid.width = width
        grid.height = height
        grid._bits = bits
        grid._columns = grid._ways = None
        return grid

    @property
    def data(self) -> list[Any]:
        """The list of columns. Changing a column changes the grid."""
        if self._columns is None:
            self._columns = columns_of(self._bits, self.width, self.height)
        return self._columns

    @data.setter
    def data(self, columns: list[Any]) -> None:
        self._columns = columns

    @property
    def exposed(self) -> bool:
        """True if agent code may have modified the grid.

        The grid creates its mutable column lists on first access, as in `grid[x]`. Once the lists
        exist, they can be changed without the grid being notified.
        """
        return self._columns is not None

    def _untouched(self) -> bool:
        """Return True if `_bits`, the integer that stores one bit per cell, is still up to date.

        Indexing the grid expands `_bits` into one list per column. Writes to those lists do not
        update `_bits`.
        """
        if self._columns is None:
            return True
        return _cached_columns(self._bits, self.width, self.height) == self._columns

    def bits(self) -> int:
        """Return the true cells as a bitboard, in which bit `x * height + y` is cell `(x, y)`."""
        if self._columns is not None and not self._untouched():
            self._bits = sum(
                1 << x * self.height + y
                for x, column in enumerate(self.data)
                for y, value in enumerate(column)
                if value
            )
        return self._bits

    def way(self, position: Any) -> Neighbourhood | None:
        """Return the cached legal actions and open neighbours of a cell, treating this grid as the
        walls.

        Return None if the position is between cells, on the border, or next to a modified cell,
        because the cache does not apply there.
        """
        ways = self._ways
        if ways is None:
            ways = self._ways = neighbour_table(self._bits, self.width, self.height)
        try:
            way = ways[position]
        except LOOKUP_ERRORS:
            return None
        columns = self._columns
        if columns is not None:
            x, y = way[0]
            column = columns[x]
            east, west = columns[x + 1][y], columns[x - 1][y]
            if (column[y + 1], column[y - 1], east, west, column[y]) != way[1]:
                return None
        return way

    def __getitem__(self, i: Any) -> Any:
        columns = self._columns
        if columns is None:
            columns = self.data
        return columns[i]

    def __setitem__(self, key: Any, item: Any) -> None:
        self.data[key] = item

    def __str__(self) -> str:
        columns, rows = self.data, range(self.height - 1, -1, -1)
        return "\n".join("".join(str(columns[x][y])[0] for x in range(self.width)) for y in rows)

    def __eq__(self, other: object) -> bool:
        if other is None:
            return False
        if isinstance(other, Grid) and self._columns is None and other._columns is None:
            mine = (self._bits, self.width, self.height)
            return mine == (other._bits, other.width, other.height)
        return bool(self.data == other.data)  # type: ignore[attr-defined]

    def __hash__(self) -> int:
        return hash(self.bits())

    def copy(self) -> Grid:
        """Return an independent copy of the grid."""
        grid = Grid.from_bits(self.width, self.height, self._bits)
        if self._columns is not None:
            grid._columns = [column[:] for column in self._columns]
        return grid

    def deepCopy(self) -> Grid:
        """Return an independent copy of the grid, exactly like `copy`."""
        return self.copy()

    def shallowCopy(self) -> Grid:
        """Return a grid that shares its columns with this grid."""
        grid = Grid.from_bits(self.width, self.height, self._bits)
        grid._columns = self.data
        return grid

    def count(self, item: Any = True) -> int:
        """Return the number of cells that equal `item`."""
        if item in (True, False) and self._untouched():
            number = self._bits.bit_count()
            return number if item else self.width * self.height - number
        return sum(column.count(item) for column in self.data)

    def asList(self, key: Any = True) -> list[Cell]:
        """Return a new list of the `(x, y)` cells that equal `key`, sorted by x and then y."""
        if self._columns is None or self._untouched():
            if key is True:
                return cells_of(self._bits, self.width, self.height)
            if key in (True, False):
                bits = self._bits if key else self._bits ^ ((1 << self.width * self.height) - 1)
                return cells_of(bits, self.width, self.height)
        return [
            (x, y)
            for x, column in enumerate(self.data)
            for y, value in enumerate(column)
            if value == key
        ]

    def packBits(self) -> tuple[int, ...]:
        """Return `(width, height, *chunks)`, where each chunk is an integer that encodes 30 cells.

        `reconstituteGrid` converts the tuple back into a grid.
        """
        bits, size = self.bits(), self.width * self.height
        chunks = range(0, size, CELLS_PER_INT)
        return self.width, self.height, *(_reversed_chunk(bits >> start) for start in chunks)

    def __reduce__(self) -> tuple[Any, ...]:
        return _rebuilt, (self.width, self.height, self._bits, self._columns, vars(self) or None)


def _rebuilt(
    width: int, height: int, bits: int, columns: list[Any] | None, extra: dict[str, Any] | None
) -> Grid:
    grid = Grid.from_bits(width, height, bits)
    grid._columns = columns
    vars(grid).update(extra or {})
    return grid


def _reversed_chunk(bits: int) -> int:
    """Reverse the lowest 30 bits, because the Berkeley format puts the first cell in the highest
    bit.
    """
    return sum(1 << CELLS_PER_INT - 1 - n for n in range(CELLS_PER_INT) if bits >> n & 1)


def _unpacked(packed: tuple[int, ...], size: int) -> int:
    bits = sum(
        _reversed_chunk(chunk) << place * CELLS_PER_INT for place, chunk in enumerate(packed)
    )
    return bits & ((1 << size) - 1)


def reconstituteGrid(bitRep: Any) -> Any:
    """Rebuild a grid from the result of `packBits()`.

    A value that is not a tuple is returned as is.
    """
    if not isinstance(bitRep, tuple):
        return bitRep
    width, height = bitRep[:2]
    return Grid(width, height, bitRepresentation=bitRep[2:])
