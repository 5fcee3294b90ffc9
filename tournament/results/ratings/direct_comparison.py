"""Comparison of two submissions from only the matches that they played against each other.

Unlike a comparison of ratings, the result does not depend on any other team's matches.
"""

from __future__ import annotations

from math import comb

from .bradley_terry import PairResults


def percent_stronger(results: PairResults, own: int, other: int) -> int:
    """Return the probability that `own` is stronger than `other`, as a percentage from 0 to 99.

    This is the probability that `own` wins more than half of the matches that are not drawn, given
    a uniform prior on that share. It is rounded down, and is 0 if the two have not played.

    The keys of `results` must have the lower ID first.
    """
    outcomes = results.get((min(own, other), max(own, other)))
    if not outcomes:
        return 0
    wins, _, losses = outcomes if own < other else reversed(outcomes)
    # The tail of Beta(wins + 1, losses + 1) above 1/2 equals this binomial sum.
    trials = wins + losses + 1
    ways = sum(comb(trials, count) for count in range(wins + 1))
    return 100 * ways // (1 << trials)
