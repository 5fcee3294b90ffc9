"""Parser for the debug drawings that agents produce through `agent_api.debug_draw`.

The text comes from the agent's sandbox, so it is untrusted and may be malformed.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field

from pacman_engine.agent_api.debug_draw import LETTERS, LEVELS
from pacman_engine.layout import Cell
from pacman_engine.state import AGENTS

_CELLS = re.compile(r"cells ([0-9a-f]{6})((?: \d{1,2}\.\d{1,2})+)", re.ASCII)
_DISTRIBUTIONS = re.compile(r"distributions ([a-zA-Z0-9/|]*)")
_RUNS = re.compile(r"(\d{1,2})|([a-zA-Z])|/")


@dataclass
class Drawing:
    """The changes that one agent call made to its team's debug overlay on the board.

    `cleared` is True if all earlier colours were erased first. `colours` maps cells to six-digit
    hex colours, which remain until the next clear. `distributions` has the cell probabilities for
    each agent index and replaces the previous distributions. It is None if the call displayed none.
    """

    cleared: bool = False
    colours: dict[Cell, str] = field(default_factory=dict)
    distributions: list[dict[Cell, float]] | None = None


def normalise_drawing(text: str) -> str:
    """Return a shorter, equivalent form of drawing commands, in which each cell appears once.

    Invalid commands are dropped.
    """
    cleared, colours, distributions = "", dict[str, str](), ""
    for piece in text.split(";")[:-1]:  # the text after the last ";" is incomplete
        if piece == "clear":
            cleared, colours = "clear;", {}
        elif found := _CELLS.fullmatch(piece):
            colours |= dict.fromkeys(found[2].split(), found[1])
        elif _DISTRIBUTIONS.fullmatch(piece):
            distributions = f"{piece};"
    cells: dict[str, list[str]] = {}
    for cell, colour in colours.items():
        cells.setdefault(colour, []).append(cell)
    drawn = "".join(f"cells {colour} {' '.join(where)};" for colour, where in cells.items())
    return cleared + drawn + distributions


def read_drawing(text: str) -> Drawing:
    """Parse the drawing commands in `text`, ignoring invalid ones."""
    drawing = Drawing()
    for piece in normalise_drawing(text).split(";"):
        if piece == "clear":
            drawing.cleared = True
        elif found := _CELLS.fullmatch(piece):
            for cell in found[2].split():
                x, _, y = cell.partition(".")
                drawing.colours[int(x), int(y)] = found[1]
        elif found := _DISTRIBUTIONS.fullmatch(piece):
            drawing.distributions = [dict(_probabilities(p)) for p in found[1].split("|")[:AGENTS]]
    return drawing


def _probabilities(rows: str) -> Iterator[tuple[Cell, float]]:
    x = y = 0
    for run in _RUNS.finditer(rows):
        if run[1]:
            x += int(run[1])
        elif run[2]:
            yield (x, y), LEVELS[LETTERS.index(run[2])]
            x += 1
        else:
            x, y = 0, y + 1
