"""Rank ranges, tiers and comparisons derived from uncertain strengths, without database access."""

from __future__ import annotations

from collections.abc import Mapping
from random import Random

from .bradley_terry import Strength, Z, match_expectation

SAMPLES = 300
TAIL_SAMPLES = 7
"""The number of samples (about 2.5%) that fall outside each end of a rank range."""
MAX_MATCHES = 500


def ranges(strengths: Mapping[int, Strength]) -> dict[int, tuple[int, int]]:
    """Return each player's `(best, worst)` plausible rank, a 95% interval found by sampling.

    The sampling is seeded, so the same strengths always give the same ranges.
    """
    rng, keys = Random(0), sorted(strengths)  # noqa: S311
    ranks: dict[int, list[int]] = {key: [] for key in keys}
    for _ in range(SAMPLES):
        sample = sorted((-rng.gauss(*strengths[key]), key) for key in keys)
        for rank, (_, key) in enumerate(sample, start=1):
            ranks[key].append(rank)
    ordered = {key: sorted(found) for key, found in ranks.items()}
    return {key: (found[TAIL_SAMPLES], found[-1 - TAIL_SAMPLES]) for key, found in ordered.items()}


def bands(strengths: Mapping[int, Strength]) -> dict[int, int]:
    """Return each player's tier, numbered from 1 for the strongest.

    No player is significantly stronger than another player in the same tier.
    """
    found: dict[int, int] = {}
    number, band = 1, list[Strength]()
    for key, own in sorted(strengths.items(), key=lambda item: (-item[1].mean, item[0])):
        if any(other.is_significantly_stronger_than(own) for other in band):
            number, band = number + 1, []
        band.append(own)
        found[key] = number
    return found


def tier_name(number: int) -> str:
    """Convert a tier's number to letters (1 is A, 27 is AA). Return "" for 0."""
    if not number:
        return ""
    more, letter = divmod(number - 1, 26)
    return tier_name(more) + chr(ord("A") + letter)


def matches_to_decide(one: Strength, other: Strength, drawing: float) -> int | None:
    """Estimate how many more matches two players need before one is significantly stronger.

    The estimate assumes that their current difference is real. Returns 0 if the difference is
    already significant, and None if more than `MAX_MATCHES` would be needed.
    """
    difference = abs(one.mean - other.mean)
    if one.is_significantly_stronger_than(other) or other.is_significantly_stronger_than(one):
        return 0
    if difference < 1e-6:
        return None
    lacking = (Z / difference) ** 2 - 1 / (one.error**2 + other.error**2)
    needed = lacking / max(1e-9, match_expectation(difference, drawing)[1])
    step = 1 if needed < 20 else 10
    return max(1, step * round(needed / step)) if needed <= MAX_MATCHES else None
