"""What agents draw, as short texts for whoever runs them: there is no window here.

A text is ``clear;``, ``cells`` with a colour and where it goes (``cells ff8000 3.4 3.5;``) or
``distributions`` with a part for each agent (``distributions |1kl/3A||;``). A part has the rows of
the board from y = 0 on, with a slash between them: a number is so many cells without the agent, a
letter a cell where it is with the probability of that letter in `LEVELS`.
"""

from __future__ import annotations

from bisect import bisect
from collections.abc import Callable, Iterable, Mapping
from typing import Any

LETTERS = "zyxwvutsrqponmlkjihgfedcbaZYXWVUTSRQPONMLKJIHGFEDCBA"
LEVELS = tuple(0.85 ** (len(LETTERS) - 1 - number) for number in range(len(LETTERS)))
"""The probability that each of `LETTERS` is, within a tenth of it: from 1 in 4000 to 1."""
_BOUNDS = tuple(level * 0.92 for level in LEVELS)
_MOST_CELLS = 1_000
_SIDE = 64  # no board is wider or higher
_AGENTS = 4
_Place = tuple[int, int]


def _nobody(text: str) -> None:
    """Nobody wants to know."""


note: Callable[[str], None] = _nobody
"""Set by whoever runs the team."""


def clear() -> None:
    """All cells lose their colours."""
    note("clear;")


def colour_cells(cells: Any, colour: Any) -> None:
    """Give one cell, or each of a list of them, a colour: three numbers from 0 to 1.

    What is no cell or no colour is left out: an agent that draws nonsense plays on.
    """
    try:
        places = [place for place in map(_place, _listed(cells)) if place is not None]
        shade = "".join(f"{round(255 * min(max(float(part), 0.0), 1.0)):02x}" for part in colour)
    except Exception:
        return
    if places and len(shade) == 6:
        note(f"cells {shade} {' '.join(f'{x}.{y}' for x, y in dict.fromkeys(places))};")


def show_distributions(distributions: Iterable[Mapping[Any, Any] | None]) -> None:
    """Show where each agent may be: by its index, weights by position, or None."""
    note(f"distributions {'|'.join(map(_rows, list(distributions)[:_AGENTS]))};")


def _listed(cells: Any) -> Any:
    if isinstance(cells, list | tuple | set | frozenset) and _place(cells) is None:
        return list(cells)[:_MOST_CELLS]
    return [cells]


def _place(cell: Any) -> _Place | None:
    try:
        x, y = cell
        place = int(x), int(y)
    except Exception:
        return None
    return place if 0 <= place[0] < _SIDE and 0 <= place[1] < _SIDE else None


def _rows(weights: Mapping[Any, Any] | None) -> str:
    try:
        return _text_of(_known(weights or {}))
    except Exception:
        return ""


def _known(weights: Mapping[Any, Any]) -> list[tuple[int, int, int]]:
    """(y, x, level) of all places where somebody may be, in order; level 0 is next to never."""
    found = [(int(y), int(x), weight) for (x, y), weight in weights.items() if weight > 0]
    total = sum([weight for _, _, weight in found])
    return sorted([(y, x, bisect(_BOUNDS, weight / total)) for y, x, weight in found])


def _text_of(known: list[tuple[int, int, int]]) -> str:
    text, row, column = "", 0, 0
    for y, x, level in known:
        if y != row and 0 <= y < _SIDE:
            text += "/" * (y - row)
            row, column = y, 0
        if level and y == row and column <= x < _SIDE:
            text += f"{x - column}{LETTERS[level - 1]}" if x > column else LETTERS[level - 1]
            column = x + 1
    return text
