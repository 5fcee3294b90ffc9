"""Encoding of agents' debug drawings as short text commands, since matches have no window.

Each command is passed to this module's `note` callback, which is set by the code that runs the
team. There are three commands:

- `clear;` removes all cell colours.
- `cells ff8000 3.4 3.5;` gives a hex colour and the `x.y` cells to paint.
- `distributions |1kl/3A||;` gives a probability distribution over cells for each agent, separated
  by `|`.

A distribution lists the rows from y = 0 upwards, separated by slashes. A number skips that many
cells. A letter encodes the probability of one cell: `LETTERS[i]` stands for `LEVELS[i]`.
"""

from __future__ import annotations

from bisect import bisect
from collections.abc import Callable, Iterable, Mapping
from typing import Any

LETTERS = "zyxwvutsrqponmlkjihgfedcbaZYXWVUTSRQPONMLKJIHGFEDCBA"
LEVELS = tuple(0.85 ** (len(LETTERS) - 1 - number) for number in range(len(LETTERS)))
"""The probability that each letter in `LETTERS` encodes, from about 1/4000 to 1,
accurate to 10%.
"""
_BOUNDS = tuple(level * 0.92 for level in LEVELS)
_MAX_CELLS = 1_000
_MAX_SIDE = 64  # The maximum width and height of a layout.
_AGENTS = 4
_Cell = tuple[int, int]


def _discard(text: str) -> None:
    """Discard a drawing command. This is the default callback."""


note: Callable[[str], None] = _discard
"""Callback that receives each drawing command. The team's runner replaces it."""


def clear() -> None:
    """Emit the command that removes all cell colours."""
    note("clear;")


def colour_cells(cells: Any, colour: Any) -> None:
    """Emit the command that colours a cell or a list of cells. `colour` is RGB, each from 0 to 1.

    Invalid cells and colours are ignored, so a bad drawing call does not crash the agent.
    """
    try:
        places = [place for place in map(_parse_cell, _as_cell_list(cells)) if place is not None]
        shade = "".join(f"{round(255 * min(max(float(part), 0.0), 1.0)):02x}" for part in colour)
    except Exception:
        return
    if places and len(shade) == 6:
        note(f"cells {shade} {' '.join(f'{x}.{y}' for x, y in dict.fromkeys(places))};")


def show_distributions(distributions: Iterable[Mapping[Any, Any] | None]) -> None:
    """Emit the command that shows a probability distribution over positions for each agent.

    `distributions` contains, per agent index, a mapping from position to weight, or None.
    """
    note(f"distributions {'|'.join(map(_encode_distribution, list(distributions)[:_AGENTS]))};")


def _as_cell_list(cells: Any) -> Any:
    if isinstance(cells, list | tuple | set | frozenset) and _parse_cell(cells) is None:
        return list(cells)[:_MAX_CELLS]
    return [cells]


def _parse_cell(cell: Any) -> _Cell | None:
    try:
        x, y = cell
        place = int(x), int(y)
    except Exception:
        return None
    return place if 0 <= place[0] < _MAX_SIDE and 0 <= place[1] < _MAX_SIDE else None


def _encode_distribution(weights: Mapping[Any, Any] | None) -> str:
    try:
        return _encode_rows(_quantise(weights or {}))
    except Exception:
        return ""


def _quantise(weights: Mapping[Any, Any]) -> list[tuple[int, int, int]]:
    """Return a sorted list of `(y, x, level)` for every position with a positive weight.

    The weights are normalised to probabilities, and each is rounded to one of the fixed values in
    `LEVELS`. `level` is the 1-based index of that value, or 0 if the probability is too small to
    show.
    """
    found = [(int(y), int(x), weight) for (x, y), weight in weights.items() if weight > 0]
    total = sum([weight for _, _, weight in found])
    return sorted([(y, x, bisect(_BOUNDS, weight / total)) for y, x, weight in found])


def _encode_rows(known: list[tuple[int, int, int]]) -> str:
    text, row, column = "", 0, 0
    for y, x, level in known:
        if y != row and 0 <= y < _MAX_SIDE:
            text += "/" * (y - row)
            row, column = y, 0
        if level and y == row and column <= x < _MAX_SIDE:
            text += f"{x - column}{LETTERS[level - 1]}" if x > column else LETTERS[level - 1]
            column = x + 1
    return text
