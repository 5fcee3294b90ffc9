"""Sequential probability ratio test (SPRT) for comparing a team with its opponent.

Matches are played in pairs. The team's score for a pair is 0, 1/4, 1/2, 3/4 or 1, with a mean of
1/2 if both teams are equally strong. The functions take `counts`, the number of pairs with each of
these five scores.

The likelihood of each hypothesis is maximised exactly. SPRT tools often approximate this step, but
their approximation is designed for tens of thousands of games and would decide far too early.
"""

from __future__ import annotations

from collections.abc import Sequence
from enum import StrEnum
from math import log, log1p, sqrt

SCORES = (0.0, 0.25, 0.5, 0.75, 1.0)
EQUAL = 0.5
MIN_DIFFERENCE = 0.1
"""The smallest difference in strength that the test should detect, as a deviation of the mean score
from 1/2.
"""
FALSE_POSITIVE_RATE, FALSE_NEGATIVE_RATE = 0.02, 0.05
"""The test's false positive and false negative rates.

They apply separately to the verdicts "better" and "worse".
"""
_ACCEPT, _REJECT = (
    log((1 - FALSE_NEGATIVE_RATE) / FALSE_POSITIVE_RATE),
    log(FALSE_NEGATIVE_RATE / (1 - FALSE_POSITIVE_RATE)),
)
MIN_PAIRS = 10
"""The number of pairs below which a confidence interval is too unreliable to report."""
_PSEUDO_COUNT = 0.001  # replaces a count of 0
_BISECTION_STEPS = 40


class Verdict(StrEnum):
    BETTER = "better"
    WORSE = "worse"
    EQUAL = "equal"


def verdict_of(counts: Sequence[int]) -> Verdict | None:
    """Return whether the team is better, worse or equal, or None if more matches are needed.

    Stop playing at the first verdict, because the test's error rates assume that.
    """
    better, worse = (
        log_likelihood_ratio(counts, EQUAL, EQUAL + way)
        for way in (MIN_DIFFERENCE, -MIN_DIFFERENCE)
    )
    if max(better, worse) >= _ACCEPT:
        return Verdict.BETTER if better > worse else Verdict.WORSE
    return Verdict.EQUAL if max(better, worse) <= _REJECT else None


def log_likelihood_ratio(counts: Sequence[int], null: float, alternative: float) -> float:
    """Return the log-likelihood ratio of two mean scores. A positive one favours `alternative`."""
    return _log_likelihood(counts, alternative) - _log_likelihood(counts, null)


def _log_likelihood(counts: Sequence[int], mean: float) -> float:
    """Return the log-likelihood of `counts` for a true mean score, up to an additive constant.

    Many probability distributions over these scores have the given mean. The one that fits `counts`
    best is used.
    """
    cells = [
        (count or _PSEUDO_COUNT, score - mean) for count, score in zip(counts, SCORES, strict=True)
    ]
    low, high = -1 / (1 - mean), 1 / mean
    for _ in range(_BISECTION_STEPS):
        tilt = (low + high) / 2
        if sum(count * off / (1 + tilt * off) for count, off in cells) > 0:
            low = tilt
        else:
            high = tilt
    return -sum(count * log1p(tilt * off) for count, off in cells)


def estimate(counts: Sequence[int]) -> tuple[float, float]:
    """Return a team's mean score and the half-width of its 95% confidence interval.

    The variance is computed with two extra pairs, scoring 0 and 1, so that a few identical results
    do not give a zero-width interval.
    """
    pairs = sum(counts)
    if not pairs:
        return EQUAL, EQUAL
    mean = sum(count * score for count, score in zip(counts, SCORES, strict=True)) / pairs
    squares = sum(count * (score - mean) ** 2 for count, score in zip(counts, SCORES, strict=True))
    variance = (squares + mean**2 + (1 - mean) ** 2) / (pairs + 1)
    return mean, min(EQUAL, 1.96 * sqrt(variance / pairs))


def confidence_interval(counts: Sequence[int]) -> tuple[float, float] | None:
    """Return the mean score's 95% interval within 0 to 1, or None below `MIN_PAIRS` pairs."""
    if sum(counts) < MIN_PAIRS:
        return None
    mean, margin = estimate(counts)
    return max(0.0, mean - margin), min(1.0, mean + margin)
