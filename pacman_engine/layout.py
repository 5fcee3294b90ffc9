"""The `Layout` class, its text format, and loading of the built-in layouts.

The text lists the rows from top to bottom. `%` is a wall, `.` is food, `o` is a capsule, a space is
empty floor, and `1` to `4` are the start cells of agents 0 to 3. Cells are `(x, y)`, with (0, 0) at
the bottom left and y pointing up.

A set of cells is stored as an integer, called a *bitboard*, in which cell (x, y) is bit
`x * height + y`. Ascending bits are therefore sorted by x and then by y, the same order as in
`Grid.asList()`.
"""

from __future__ import annotations

import os
from collections import Counter
from collections.abc import Iterator
from functools import cached_property, lru_cache
from itertools import product

Cell = tuple[int, int]
Starts = tuple[Cell, Cell, Cell, Cell]

_FOLDER = os.path.join(os.path.dirname(__file__), "layouts")
MAX_SIDE = 64
MIN_SIDE = 4
DEFAULT_LAYOUT = "nightgarden"
RANDOM_PREFIX = "RANDOM"
MAX_MAZE_SEED = 2**63 - 1
STEPS: dict[str, Cell] = {
    "North": (0, 1),
    "South": (0, -1),
    "East": (1, 0),
    "West": (-1, 0),
    "Stop": (0, 0),
}


_LEGAL = {
    ways: (*(action for action, way in zip(STEPS, ways, strict=False) if way == "1"), "Stop")
    for ways in product("01", repeat=4)
}
"""The legal actions for each pattern of open ("1") or blocked ("0") North, South, East, West."""


class LayoutError(ValueError):
    """An invalid layout text or unknown layout name. The message explains how to fix it."""


class Layout:
    """An immutable game map, shared by all states of a match.

    `walls`, `food`, `red_cells` and `blue_cells` are bitboards. `capsules` is sorted by y and then
    by x, as in the original engine.
    """

    def __init__(self, name: str, rows: list[str]) -> None:
        """Build a layout from validated rows, top row first. Callers should use `parse`."""
        self.name = name
        self.text = "\n".join(rows)
        self.width = len(rows[0])
        self.height = len(rows)
        self.walls = self._bits(rows, "%")
        self.food = self._bits(rows, ".")
        self.total_food = self.food.bit_count()
        self.capsules: tuple[Cell, ...] = tuple(
            (x, y) for y in range(self.height) for x in range(self.width) if rows[-1 - y][x] == "o"
        )
        self.starts = _starts(rows)
        half = self.width // 2 * self.height
        self.red_cells = (1 << half) - 1
        self.blue_cells = ((1 << self.width * self.height) - 1) ^ self.red_cells

    @classmethod
    def parse(cls, text: str, name: str = "") -> Layout:
        """Parse and validate a layout written by a user.

        `O` is accepted as a capsule. A byte-order mark, whitespace around each line, and empty
        lines at either end are ignored. Raises `LayoutError` in these cases:

        - A character is unknown, or the lines differ in length.
        - The width or height is below 4 or above 64.
        - The outer wall has a gap.
        - The digits 1 to 4 do not appear exactly once each, with 1 and 3 in the left half and 2 and
          4 in the right.
        """
        rows = _rows(text.replace("O", "o"))
        _check_characters(rows)
        return cls._checked(name, rows)

    @classmethod
    def stored(cls, text: str, name: str = "") -> Layout:
        """Parse the layout of a stored replay or job spec, treating unknown characters as floor.

        The earliest replays and specs may contain unknown characters, which counted as floor, and
        their meaning must never change. Otherwise the layout is validated as in `parse`.
        """
        return cls._checked(name, _rows(text))

    @classmethod
    def _checked(cls, name: str, rows: list[str]) -> Layout:
        _check_shape(rows)
        _check_border(rows)
        _check_starts(rows)
        return cls(name, rows)

    @staticmethod
    def _bits(rows: list[str], char: str) -> int:
        height, bits = len(rows), 0
        for row_number, row in enumerate(rows):
            y = height - 1 - row_number
            for x, here in enumerate(row):
                if here == char:
                    bits |= 1 << (x * height + y)
        return bits

    def bit(self, x: int, y: int) -> int:
        """Return a bitboard that contains only the cell (x, y)."""
        return 1 << (x * self.height + y)

    def cell(self, number: int) -> Cell:
        """Return the cell (x, y) for a bit position in a bitboard."""
        return divmod(number, self.height)

    def cells(self, bits: int) -> list[Cell]:
        """Return the cells in a bitboard, sorted by x and then by y."""
        cells = numbered_cells(self.width, self.height)
        return [cells[number] for number in bit_numbers(bits)]

    def is_wall(self, x: int, y: int) -> bool:
        """Return True if the cell (x, y), which must be inside the layout, is a wall."""
        return bool(self.walls >> (x * self.height + y) & 1)

    def is_red(self, x: int) -> bool:
        return x < self.width // 2

    @cached_property
    def legal(self) -> list[tuple[str, ...]]:
        """The legal actions in each cell, in the order North, South, East, West, Stop.

        The entry for cell (x, y) is at index `x * height + y`.
        """
        size, height = self.width * self.height, self.height
        bottom = sum(1 << x * height for x in range(self.width))
        floor = ~self.walls & ((1 << size) - 1)
        north, south = floor >> 1 & ~(bottom << height - 1), floor << 1 & ~bottom
        ways = north, south, floor >> height, floor << height
        by_number = [f"{way:0{size}b}"[: -size - 1 : -1] for way in ways]
        return [_LEGAL[char] for char in zip(*by_number, strict=True)]

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Layout) and self.text == other.text

    def __hash__(self) -> int:
        return hash(self.text)

    def __repr__(self) -> str:
        return f"Layout({self.name!r}, {self.width}x{self.height})"


@lru_cache(maxsize=64)
def numbered_cells(width: int, height: int) -> list[Cell]:
    """Return all cells of a layout of this size, with cell (x, y) at index `x * height + y`.

    The list is cached and must not be modified. All callers share the same tuple objects, which
    lets dictionary look-ups match by identity and run faster.
    """
    return [divmod(number, height) for number in range(width * height)]


def bit_numbers(bits: int) -> Iterator[int]:
    """Yield the positions of the set bits in ascending order."""
    while bits:
        low = bits & -bits
        yield low.bit_length() - 1
        bits ^= low


def _rows(text: str) -> list[str]:
    return [line.strip() for line in text.removeprefix("\ufeff").strip().splitlines()]


def _starts(rows: list[str]) -> Starts:
    found = {
        char: (x, len(rows) - 1 - row_number)
        for row_number, row in enumerate(rows)
        for x, char in enumerate(row)
        if char in "1234"
    }
    return found["1"], found["2"], found["3"], found["4"]


_CHARACTERS = frozenset("% .o1234")
_DEFAULT_ADVICE = (
    "Use % for walls, . for food, o for capsules, 1 to 4 for the start positions and spaces for "
    "empty cells."
)
_CHARACTER_ADVICE = {
    "\t": "Use one space for each empty cell.",
    "#": "Use % for walls.",
    "0": "Use the letter o for capsules.",
    **dict.fromkeys("PG", "Use the digits 1 to 4 for the agents' start positions."),
}
"""Advice for invalid characters that users commonly put in a layout."""


def _check_characters(rows: list[str]) -> None:
    for number, row in enumerate(rows, start=1):
        for column, char in enumerate(row, start=1):
            if char not in _CHARACTERS:
                what = "a tab" if char == "\t" else f"the character {char!r}"
                raise LayoutError(
                    f"Line {number}, column {column} of the layout contains {what}. "
                    f"{_CHARACTER_ADVICE.get(char, _DEFAULT_ADVICE)}"
                )


def _check_shape(rows: list[str]) -> None:
    if not rows:
        raise LayoutError("The layout is empty. Draw a layout, using % for walls.")
    lengths = [len(row) for row in rows]
    width, height = Counter(lengths).most_common(1)[0][0], len(rows)
    for number, length in enumerate(lengths, start=1):
        if length != width:
            raise LayoutError(
                f"Line {number} of the layout has {length} characters, but line "
                f"{lengths.index(width) + 1} has {width}. Make all lines the same length."
            )
    if not (MIN_SIDE <= width <= MAX_SIDE and MIN_SIDE <= height <= MAX_SIDE):
        raise LayoutError(
            f"The layout is {width}x{height}. Its width and height must each be between "
            f"{MIN_SIDE} and {MAX_SIDE} cells."
        )


def _check_border(rows: list[str]) -> None:
    for number, row in enumerate(rows, start=1):
        border = row if number in (1, len(rows)) else row[0] + "%" * (len(row) - 2) + row[-1]
        gap = next((column for column, char in enumerate(border, start=1) if char != "%"), None)
        if gap is not None:
            raise LayoutError(
                f"The layout's outer wall has a gap at line {number}, column {gap}. Enclose the "
                "layout with % on all four sides."
            )


def _check_starts(rows: list[str]) -> None:
    text = "".join(rows)
    for digit in "1234":
        if text.count(digit) != 1:
            raise LayoutError(
                f"Start position {digit} appears {text.count(digit)} times in the layout. Each of "
                "1, 2, 3 and 4 must appear exactly once."
            )
    half = len(rows[0]) / 2
    for index, (x, y) in enumerate(_starts(rows)):
        if (x < half) != (index % 2 == 0):
            raise LayoutError(
                f"Start position {index + 1} is in the wrong half, at line {len(rows) - y}, column "
                f"{x + 1}. Put 1 and 3 in the left half, 2 and 4 in the right."
            )


def layout_names() -> list[str]:
    return sorted(name[: -len(".lay")] for name in os.listdir(_FOLDER) if name.endswith(".lay"))


def load_layout(name: str) -> Layout:
    """Return the built-in layout with this name, or the maze for `RANDOM<seed>[-<dialect>]`.

    Raises `LayoutError`, listing the available layouts, if the name is unknown.
    """
    if name.startswith(RANDOM_PREFIX):
        from pacman_engine.layouts.maze_names import Maze  # lazy: it imports this module

        return Maze.named(name).layout(name)
    if name not in layout_names():
        raise LayoutError(
            f"There is no layout named {name!r}. Choose one of {', '.join(layout_names())}, or "
            f"{RANDOM_PREFIX} followed by a number for a generated maze."
        )
    with open(os.path.join(_FOLDER, f"{name}.lay"), encoding="ascii") as file:
        return Layout.parse(file.read(), name)
