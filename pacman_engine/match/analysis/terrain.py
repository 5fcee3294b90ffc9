"""Properties of a layout's cells that explain why an agent stayed or was caught there."""

from __future__ import annotations

from pacman_engine.distances import maze_distances
from pacman_engine.layout import STEPS, Cell, Layout
from pacman_engine.rules import Rules
from pacman_engine.teams.faults import Side


def columns_from_border(layout: Layout, cell: Cell) -> int:
    """Return 0 for the two columns beside the border, 1 for their neighbours, and so on."""
    middle = layout.width // 2
    return cell[0] - middle if cell[0] >= middle else middle - 1 - cell[0]


def steps_to_border(layout: Layout, cell: Cell) -> int:
    row = maze_distances(layout)[cell]
    doors = (steps for other, steps in row.items() if not columns_from_border(layout, other))
    return int(min(doors, default=0))


def dead_ends(layout: Layout) -> set[Cell]:
    """Return the cells from which only one way leads to a loop or to the border."""
    floor = set(maze_distances(layout).floor)
    remaining, pending = set(floor), list(floor)
    while pending:
        x, y = cell = pending.pop()
        exits = ({(x + dx, y + dy) for dx, dy in STEPS.values()} - {cell}) & remaining
        if cell in remaining and len(exits) <= 1 and columns_from_border(layout, cell):
            remaining.remove(cell)
            pending += exits
    return floor - remaining


def entrances(layout: Layout, rules: Rules, side: Side) -> list[Cell]:
    """Return the cells of the opponent's half that are one step from the side's own half."""
    floor = set(maze_distances(layout).floor)
    blue = (layout.width + rules.middle_capsule_is_red) // 2
    own, other = (blue - 1, blue) if side is Side.RED else (blue, blue - 1)
    return [(other, y) for y in range(layout.height) if {(own, y), (other, y)} <= floor]
