"""A sequential test on pairs of matches: better, worse, or no difference that matters.

A pair scores 0, 1/4, 1/2, 3/4 or 1, on average 1/2 for equal players; `counts` says how often each.
The likelihood ratio is the exact, generalised one: its popular short form is made for tens of
thousands of games, and decides far too soon.
"""

from __future__ import annotations

from collections.abc import Sequence
from enum import StrEnum
from math import log, log1p, sqrt

SCORES = (0.0, 0.25, 0.5, 0.75, 1.0)
EQUAL = 0.5
MATTERS = 0.1
"""So far from EQUAL a difference is to be found."""
FALSE_ALARM, MISS = 0.02, 0.05
"""The rates of errors, for each of the two directions."""
_ACCEPT, _REFUSE = log((1 - MISS) / FALSE_ALARM), log(MISS / (1 - FALSE_ALARM))
_SELDOM = 0.001  # stands for a count of 0
_HALVINGS = 40


class Verdict(StrEnum):
    BETTER = "better"
    WORSE = "worse"
    EQUAL = "equal"


def verdict_of(counts: Sequence[int]) -> Verdict | None:
    """None while it is open. Stop at the first verdict."""
    better, worse = (
        log_likelihood_ratio(counts, EQUAL, EQUAL + way) for way in (MATTERS, -MATTERS)
    )
    if max(better, worse) >= _ACCEPT:
        return Verdict.BETTER if better > worse else Verdict.WORSE
    return Verdict.EQUAL if max(better, worse) <= _REFUSE else None


def log_likelihood_ratio(counts: Sequence[int], null: float, alternative: float) -> float:
    """How much more the counts speak for a mean score of `alternative` than for one of `null`."""
    return _log_likelihood(counts, alternative) - _log_likelihood(counts, null)


def _log_likelihood(counts: Sequence[int], mean: float) -> float:
    """Of the likeliest distribution with this mean, but for a constant."""
    cells = [(count or _SELDOM, score - mean) for count, score in zip(counts, SCORES, strict=True)]
    low, high = -1 / (1 - mean), 1 / mean
    for _ in range(_HALVINGS):
        tilt = (low + high) / 2
        if sum(count * off / (1 + tilt * off) for count, off in cells) > 0:
            low = tilt
        else:
            high = tilt
    return -sum(count * log1p(tilt * off) for count, off in cells)


def estimate(counts: Sequence[int]) -> tuple[float, float]:
    """The mean score, and half the width of its 95 % interval.

    The spread is reckoned with one more pair at either end: a few equal pairs are no certainty.
    """
    pairs = sum(counts)
    if not pairs:
        return EQUAL, EQUAL
    mean = sum(count * score for count, score in zip(counts, SCORES, strict=True)) / pairs
    squares = sum(count * (score - mean) ** 2 for count, score in zip(counts, SCORES, strict=True))
    variance = (squares + mean**2 + (1 - mean) ** 2) / (pairs + 1)
    return mean, min(EQUAL, 1.96 * sqrt(variance / pairs))
