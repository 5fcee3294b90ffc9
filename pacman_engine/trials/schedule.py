"""The layout, side and seed of each trial match.

They depend only on the opponent and on the number of earlier matches against it, so two
submissions meet the same conditions and can be watched side by side.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import lru_cache
from math import gcd
from typing import Any

from pacman_engine.layout import Layout, load_layout
from pacman_engine.teams.faults import Side

_MIN_CROSSINGS, _MIN_FOOD = 4, 40
Document = dict[str, Any]


def planned_match(trial: Mapping[str, Any], step: int, index: int) -> Document:
    """Return match `index` against the opponent at `step` of the ladder, both counted from 0."""
    count = len(trial["layouts"])
    swaps = (step + 1) // 2 + (0 if count % 2 else index // count)
    return {
        **_layout_fields(trial, step, index),
        **trial["ladder"][step],
        "side": str(Side.BLUE if (index + swaps) % 2 else Side.RED),
        "seed": f"{trial.get('seed', '')}{100 * step + index + 1}",
        "state": "waiting",
        "end": "",
        "moves": 0,
        "score": None,
        "seconds": 0.0,
        "fault": None,
        "warnings": [],
    }


def layout_of(match: Mapping[str, Any]) -> Layout:
    """Return the layout named `match["board"]`. Unless built in, its text is `match["layout"]`."""
    return _layout(match["board"], match.get("layout", ""))


@lru_cache(maxsize=64)
def _layout(name: str, text: str) -> Layout:
    return Layout.stored(text, name) if text else load_layout(name)


def _layout_fields(trial: Mapping[str, Any], step: int, index: int) -> Document:
    """Choose an ordinary layout for an opponent's first match, then cycle through all layouts."""
    layouts: list[Document] = sorted(trial["layouts"], key=_is_unusual)
    count, opponents = len(layouts), len(trial["ladder"])
    first = min(opponents, sum(not _is_unusual(one) for one in layouts) or count)
    if index == 0:
        return layouts[step % first]
    # Without the shift, an opponent would keep returning to the same few layouts.
    shift = (index - 1) * gcd(opponents, count) // count
    return layouts[(first + step + opponents * (index - 1) + shift) % count]


def _is_unusual(fields: Mapping[str, Any]) -> bool:
    """Return True if one ghost can close the border, or if a few pieces of food decide a match."""
    layout = layout_of(fields)
    middle = layout.width // 2
    crossings = sum(
        not (layout.is_wall(middle - 1, y) or layout.is_wall(middle, y))
        for y in range(layout.height)
    )
    return crossings < _MIN_CROSSINGS or layout.total_food < _MIN_FOOD
