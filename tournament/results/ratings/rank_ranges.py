"""What strengths say of places, and of two players. No database."""

from __future__ import annotations

from collections.abc import Mapping
from random import Random

from pacman_engine.trial_text import ordinal

from .bradley_terry import Strength, Z, chances

DRAWS = 300
OUTSIDE = 7
"""So many of the draws, 2.5 %, lie beyond either end."""
MOST_MATCHES = 500


def ranges(strengths: Mapping[int, Strength]) -> dict[int, tuple[int, int]]:
    """The best and the worst place that each may deserve; the same for the same strengths."""
    lots, keys = Random(0), sorted(strengths)  # noqa: S311
    places: dict[int, list[int]] = {key: [] for key in keys}
    for _ in range(DRAWS):
        drawn = sorted((-lots.gauss(*strengths[key]), key) for key in keys)
        for place, (_, key) in enumerate(drawn, start=1):
            places[key].append(place)
    ordered = {key: sorted(found) for key, found in places.items()}
    return {key: (found[OUTSIDE], found[-1 - OUTSIDE]) for key, found in ordered.items()}


def bands(strengths: Mapping[int, Strength]) -> dict[int, int]:
    """Numbers from 1, the strongest first. Within a band nobody is surely better than another."""
    found: dict[int, int] = {}
    number, band = 1, list[Strength]()
    for key, own in sorted(strengths.items(), key=lambda item: (-item[1].mean, item[0])):
        if any(other.surely_beats(own) for other in band):
            number, band = number + 1, []
        band.append(own)
        found[key] = number
    return found


def range_words(best: int, worst: int) -> str:
    """Such as "2nd to 4th"."""
    return ordinal(best) if best == worst else f"{ordinal(best)} to {ordinal(worst)}"


def matches_to_decide(one: Strength, other: Strength, drawing: float) -> int | None:
    """About how many more between the two, if their difference is what it seems; 0 if it is sure
    already, None if it would take more than MOST_MATCHES."""
    difference = abs(one.mean - other.mean)
    if one.surely_beats(other) or other.surely_beats(one):
        return 0
    if difference < 1e-6:
        return None
    lacking = (Z / difference) ** 2 - 1 / (one.error**2 + other.error**2)
    needed = lacking / max(1e-9, chances(difference, drawing)[1])
    step = 1 if needed < 20 else 10
    return max(1, step * round(needed / step)) if needed <= MOST_MATCHES else None
