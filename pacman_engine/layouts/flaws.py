"""Detection of flaws that make a syntactically valid layout unwinnable or unfair."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from pacman_engine.layout import Cell, Layout

_HALVES = ("left", "right")
_CELL_NAMES = {
    "%": "a wall",
    ".": "food",
    "o": "a capsule",
    " ": "empty",
    "1": "a start position",
    "2": "a start position",
}
_SIDES = str.maketrans("34", "12")
_SWAPPED = str.maketrans("1234", "2121")


@dataclass(frozen=True)
class Flaws:
    """Messages about the flaws of a layout.

    `unplayable` flaws make winning impossible, while `unfair` flaws may favour one side.
    """

    unplayable: list[str]
    unfair: list[str]

    def __iter__(self) -> Iterator[str]:
        return iter([*self.unplayable, *self.unfair])


def find_flaws(layout: Layout) -> Flaws:
    """Return the flaws of a layout. The built-in layouts have none."""
    useless = [*_halves_without_food(layout), *_enclosed_starts(layout)]
    return Flaws(useless, [*_unreachable_food(layout), *_odd_width(layout), *_asymmetry(layout)])


def _halves_without_food(layout: Layout) -> Iterator[str]:
    for half, dots in zip(_HALVES, _food_by_half(layout), strict=True):
        if not dots:
            yield (
                f"There is no food in the {half} half. Put the same amount of food in both halves."
            )


def _enclosed_starts(layout: Layout) -> Iterator[str]:
    """Yield a message for each team that has a start cell with no path to the opponent's food."""
    for side, dots in enumerate(reversed(_food_by_half(layout))):
        starts = range(side, len(layout.starts), 2)
        shut = [i for i in starts if not dots & _reachable_cells(layout, layout.starts[i])]
        if dots and shut:
            cells = " and ".join(
                f"{i + 1} ({_describe_cell(layout, layout.starts[i])})" for i in shut
            )
            yield (
                f"There is no path from start position {cells} to any food in the "
                f"{_HALVES[1 - side]} half. Remove walls to open a path."
            )


def _unreachable_food(layout: Layout) -> Iterator[str]:
    reached = [_reachable_cells(layout, start) for start in layout.starts]
    left, right = _food_by_half(layout)
    lost = layout.cells(left & ~(reached[1] | reached[3]) | right & ~(reached[0] | reached[2]))
    if lost and len(lost) < layout.total_food:
        many = f"{len(lost)} pieces of food" if len(lost) > 1 else "One piece of food"
        yield (
            f"{many} cannot be reached by the attacking team (see "
            f"{_describe_cell(layout, lost[0])}). Open a path or remove the food."
        )


def _odd_width(layout: Layout) -> Iterator[str]:
    if layout.width % 2:
        yield (
            f"The layout has {layout.width} columns, so one half is wider than the other. Use an "
            "even number of columns."
        )


def _asymmetry(layout: Layout) -> Iterator[str]:
    """Report the first asymmetry, unless the halves are mirror images or 180-degree rotations."""
    rows = [row.translate(_SIDES) for row in layout.text.split("\n")]
    swapped = [row[::-1].translate(_SWAPPED) for row in layout.text.split("\n")]
    mirrored, turned = _differences(rows, swapped), _differences(rows, swapped[::-1])
    is_mirrored = len(mirrored) <= len(turned)
    found = mirrored if is_mirrored else turned
    if not found:
        return
    line, column = found[0]
    other_line = line if is_mirrored else layout.height - 1 - line
    other_column = layout.width - 1 - column
    here, there = rows[line][column], rows[other_line][other_column]
    more = f" In total, {len(found) // 2} pairs of cells differ." if len(found) > 3 else ""
    yield (
        f"The two halves are not symmetric: line {line + 1}, column {column + 1} is "
        f"{_CELL_NAMES[here]}, but its counterpart at line {other_line + 1}, column "
        f"{other_column + 1} is {_CELL_NAMES[there]}.{more}"
    )


def _differences(rows: list[str], others: list[str]) -> list[tuple[int, int]]:
    return [
        (line, column)
        for line, (row, other) in enumerate(zip(rows, others, strict=True))
        for column, (here, there) in enumerate(zip(row, other, strict=True))
        if here != there
    ]


def _food_by_half(layout: Layout) -> tuple[int, int]:
    return layout.food & layout.red_cells, layout.food & layout.blue_cells


def _reachable_cells(layout: Layout, start: Cell) -> int:
    """Return the cells reachable from `start`, as an integer with one bit per cell.

    The search steps to adjacent cells by shifting that integer. A shift cannot wrap from one column
    into the next, because every layout is enclosed by a wall.
    """
    seen, grown = 0, layout.bit(*start)
    while grown != seen:
        seen = grown
        grown |= grown << 1 | grown >> 1 | grown << layout.height | grown >> layout.height
        grown &= ~layout.walls
    return seen


def _describe_cell(layout: Layout, cell: Cell) -> str:
    x, y = cell
    return f"line {layout.height - y}, column {x + 1}"
