"""Board text ⟷ `Layout`.

A board is text, top line first. `%` wall, `.` dot, `o` capsule, `1`-`4` the start cells of agents
0-3, a space floor. Cells are `(x, y)`, x to the right, y up, (0, 0) bottom left.

Sets of cells are integers ("bitboards"): cell (x, y) is bit `x * height + y`, so counting bits
upward visits x first and y inside it, which is the order students know from `Grid.asList()`.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from functools import cached_property, lru_cache
from itertools import product
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from importlib.resources.abc import Traversable

Cell = tuple[int, int]
Starts = tuple[Cell, Cell, Cell, Cell]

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
"""The legal actions by whether there is a way North, South, East and West."""


class LayoutError(ValueError):
    """The text is no playable board, or no board has this name; the message says what to change."""


class Layout:
    """A board: immutable, shared by every state of a match.

    `walls`, `food`, `red_cells`, `blue_cells` are bitboards; `capsules` keeps the order of the
    original engine (y from 0 upward, inside that x from 0 upward).
    """

    def __init__(self, name: str, rows: list[str]) -> None:
        """Use `parse`; `rows` are checked lines of equal length, top first."""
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
        """Read a board as people write it; `O` is a capsule too.

        White space around lines is dropped, as are empty lines at either end and the byte-order
        mark that some editors put before the first. Raises `LayoutError` when a character means
        nothing, a line differs in length, a side is below 4 or above 64, the border has a gap, or
        not each of 1-4 stands once, 1 and 3 left, 2 and 4 right.
        """
        rows = _rows(text.replace("O", "o"))
        _check_characters(rows)
        return cls._checked(name, rows)

    @classmethod
    def stored(cls, text: str, name: str = "") -> Layout:
        """Read the board of a replay or a spec: as `parse`, but any other character is floor.

        So it was when the first of them were written, and they must mean the same for ever.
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
        """The bitboard with only (x, y) set."""
        return 1 << (x * self.height + y)

    def cell(self, number: int) -> Cell:
        """The cell of a bit number."""
        return divmod(number, self.height)

    def cells(self, bits: int) -> list[Cell]:
        """The cells of a bitboard, x first and y inside it, ascending."""
        cells = numbered_cells(self.width, self.height)
        return [cells[number] for number in bit_numbers(bits)]

    def is_wall(self, x: int, y: int) -> bool:
        """Whether (x, y), which must be on the board, is a wall."""
        return bool(self.walls >> (x * self.height + y) & 1)

    def is_red(self, x: int) -> bool:
        """Whether column x belongs to red's half (x < width // 2)."""
        return x < self.width // 2

    @cached_property
    def legal(self) -> list[tuple[str, ...]]:
        """Per bit number the actions that lead to no wall, in the order N, S, E, W, Stop."""
        size, height = self.width * self.height, self.height
        bottom = sum(1 << x * height for x in range(self.width))
        floor = ~self.walls & ((1 << size) - 1)
        north, south = floor >> 1 & ~(bottom << height - 1), floor << 1 & ~bottom
        ways = north, south, floor >> height, floor << height
        by_number = [f"{way:0{size}b}"[: -size - 1 : -1] for way in ways]
        return [_LEGAL[here] for here in zip(*by_number, strict=True)]

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Layout) and self.text == other.text

    def __hash__(self) -> int:
        return hash(self.text)

    def __repr__(self) -> str:
        return f"Layout({self.name!r}, {self.width}x{self.height})"


@lru_cache(maxsize=64)
def numbered_cells(width: int, height: int) -> list[Cell]:
    """The cells of a board by bit number; to be read only.

    Whoever takes cells from here shares them with all others, and tables find what they know by
    its identity soonest.
    """
    return [divmod(number, height) for number in range(width * height)]


def bit_numbers(bits: int) -> Iterator[int]:
    """The numbers of the set bits, ascending."""
    while bits:
        low = bits & -bits
        yield low.bit_length() - 1
        bits ^= low


def _rows(text: str) -> list[str]:
    return [line.strip() for line in text.removeprefix("\ufeff").strip().splitlines()]


def _starts(rows: list[str]) -> Starts:
    found = {
        here: (x, len(rows) - 1 - row_number)
        for row_number, row in enumerate(rows)
        for x, here in enumerate(row)
        if here in "1234"
    }
    return found["1"], found["2"], found["3"], found["4"]


_CHARACTERS = frozenset("% .o1234")
_DRAW = (
    "Use % for walls, . for food, o for capsules, 1 to 4 for the start positions and spaces for "
    "empty cells."
)
_MEANT = {
    "\t": "Use one space for each empty cell.",
    "#": "Use % for walls.",
    "0": "Use the letter o for capsules.",
    **dict.fromkeys("PG", "Use the digits 1 to 4 for the agents' start positions."),
}
"""What to do about characters that people use for something."""


def _check_characters(rows: list[str]) -> None:
    for number, row in enumerate(rows, start=1):
        for column, here in enumerate(row, start=1):
            if here not in _CHARACTERS:
                what = "a tab" if here == "\t" else f"the character {here!r}"
                raise LayoutError(
                    f"Line {number}, column {column} of the layout contains {what}. "
                    f"{_MEANT.get(here, _DRAW)}"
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
        gap = next((column for column, here in enumerate(border, start=1) if here != "%"), None)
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
    """The names of the shipped layouts, sorted."""
    folder = _shipped()
    return sorted(f.name[: -len(".lay")] for f in folder.iterdir() if f.name.endswith(".lay"))


def load_layout(name: str) -> Layout:
    """A shipped layout by name, or the maze of `RANDOM<seed>` (digits).

    Raises `LayoutError` naming what there is.
    """
    if name.startswith(RANDOM_PREFIX):
        from pacman_engine.mazes import generate_maze  # late: see _shipped

        return Layout.parse(generate_maze(_maze_seed(name)), name)
    if name not in layout_names():
        raise LayoutError(
            f"There is no layout named {name!r}. Choose one of {', '.join(layout_names())}, or "
            f"{RANDOM_PREFIX} followed by a number for a generated maze."
        )
    file = _shipped() / f"{name}.lay"
    return Layout.parse(file.read_text(encoding="ascii"), name)


def _shipped() -> Traversable:
    """The folder of the shipped layouts.

    Imported late: every child that runs agents imports this module, and none needs the folder.
    """
    from importlib import resources

    return resources.files("pacman_engine") / "layouts"


def _maze_seed(name: str) -> int:
    digits = name[len(RANDOM_PREFIX) :]
    if not (digits.isascii() and digits.isdigit()) or int(digits[:20]) > MAX_MAZE_SEED:
        raise LayoutError(
            f"{name!r} is not a valid maze name. Use {RANDOM_PREFIX} followed by a number of up "
            f"to 18 digits, such as {RANDOM_PREFIX}7."
        )
    return int(digits)
