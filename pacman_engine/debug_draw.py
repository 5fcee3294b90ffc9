"""What an agent drew in one call: read from texts of `agent_api.drawing`, which may be anything."""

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
    """What a call changed in the picture that a team keeps of the board.

    ``cleared`` says that the colours of all cells went first; ``colours`` (six hexadecimal digits
    by cell) stay until then. ``distributions`` has the probabilities of cells for each agent by its
    index, and replaces the former one; None if the call showed none.
    """

    cleared: bool = False
    colours: dict[Cell, str] = field(default_factory=dict)
    distributions: list[dict[Cell, float]] | None = None


def merged(text: str) -> str:
    """A text that draws the same as ``text``, each cell once; what is no drawing is left out."""
    cleared, colours, distributions = "", dict[str, str](), ""
    for piece in text.split(";")[:-1]:  # what is behind the last one was cut off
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
    """What a text draws; what is no drawing is left out."""
    drawing = Drawing()
    for piece in merged(text).split(";"):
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
