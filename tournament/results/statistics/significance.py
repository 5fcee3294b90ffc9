"""Tests that give the probability (p-value) that luck alone would produce a difference.

Matches are not always independent. Deterministic agents repeat a match move for move, and the
first two matches of a pairing share a layout. `inflation` is the number of matches that are worth
one independent match.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from math import atanh, copysign, inf, log, log1p, sqrt
from statistics import NormalDist, StatisticsError, correlation
from typing import NamedTuple

from tournament.results.statistics.sums import Ratio

MIN_MATCHES_TO_COMPARE = 6
MIN_TEAMS_TO_CORRELATE = 5
_tail = NormalDist().cdf


class Trials(NamedTuple):
    """A number of matches, with the `observed` and the `expected` number of successes."""

    matches: float
    observed: float
    expected: float


def p_value(z: float) -> float:
    """Return the probability of a deviation of at least `z` standard errors, in one direction."""
    return _tail(-abs(z))


def deviation(part: Trials, rest: Trials, inflation: float = 1.0) -> float:
    """Return by how many standard errors `part` beat expectations, compared with the `rest`.

    This is a likelihood-ratio test with a continuity correction, because the normal approximation
    would take one loss of a strong team for a finding. It treats all matches of a group as equally
    hard, which can only make it more cautious.
    """
    spreads = [one.expected * (1 - one.expected / (one.matches or 1)) for one in (part, rest)]
    if min(spreads) <= 0:
        return 0.0
    common = (part.observed - part.expected + rest.observed - rest.expected) / sum(spreads)
    excess = part.observed - part.expected - common * spreads[0]
    corrected = copysign(max(0.0, abs(excess) - inflation / 2), excess)
    deviance = sum(
        _deviance(one.matches, one.expected + common * spread, sign * corrected)
        for one, spread, sign in zip((part, rest), spreads, (1, -1), strict=True)
    )
    return copysign(sqrt(max(0.0, deviance) / inflation), excess)


def imbalance(wins: int, losses: int, inflation: float) -> float:
    """Return by how many standard errors `wins` exceed those of a fair coin."""
    excess = (wins - losses) / 2
    corrected = max(0.0, abs(excess) - inflation / 2)
    deviance = _deviance(wins + losses, (wins + losses) / 2, corrected)
    return copysign(sqrt(max(0.0, deviance) / inflation), excess)


def _deviance(matches: float, expected: float, excess: float) -> float:
    pairs = (expected + excess, expected), (matches - expected - excess, matches - expected)
    return 2 * sum(seen * log(seen / due) for seen, due in pairs if seen > 0 and due > 0)


def difference(one: Ratio, other: Ratio, inflation: float) -> float:
    """Return by how many standard errors the first mean exceeds the second, or 0 for few matches.

    Student's t is converted to a normal deviate, so that a small sample proves less.
    """
    independent = min(one.matches, other.matches) / inflation
    if independent < MIN_MATCHES_TO_COMPARE or not (one.y and other.y):
        return 0.0
    gap, variance = one.mean - other.mean, (one.variance + other.variance) * inflation
    if not variance:
        return copysign(inf, gap) if gap else 0.0
    freedom = independent - 1
    return copysign(sqrt((freedom - 0.5) * log1p(gap**2 / variance / freedom)), gap)


class Correlation(NamedTuple):
    """Spearman's rank correlation over a number of `teams`."""

    value: float
    teams: int

    @classmethod
    def of(cls, pairs: Sequence[tuple[float, float]]) -> Correlation | None:
        """Return None for too few teams, or if they all have the same value."""
        if len(pairs) < MIN_TEAMS_TO_CORRELATE:
            return None
        xs, ys = zip(*pairs, strict=True)
        try:
            return cls(correlation(xs, ys, method="ranked"), len(pairs))
        except StatisticsError:
            return None

    @property
    def z(self) -> float:
        # Even a perfect order can be luck among few teams, so it must not count as certain.
        limit = 1 - 6 / (self.teams**3 - self.teams)
        return atanh(max(-limit, min(limit, self.value))) * sqrt((self.teams - 3) / 1.06)


class Sample(NamedTuple):
    """The smallest of the hashes of some matches. It has every such hash that is `below` a limit.

    Identical matches have the same hash, so they are in all samples or in none. The samples of
    several tournaments therefore show how often matches were repeated, without a list of them all.
    """

    hashes: Sequence[int]
    below: int | None

    @classmethod
    def of(cls, hashes: Iterable[int], size: int) -> Sample:
        ordered = sorted(hashes)
        distinct = list(dict.fromkeys(ordered))
        if len(distinct) <= size:
            return cls(ordered, None)
        return cls(ordered[: ordered.index(distinct[size])], distinct[size])


def repetition(samples: Sequence[Sample]) -> float:
    """Return how often the average match was played, which is 1 if all matches differ."""
    limit = min((below for _, below in samples if below is not None), default=inf)
    copies = Counter(one for hashes, _ in samples for one in hashes if one < limit)
    return sum(number**2 for number in copies.values()) / copies.total() if copies else 1.0
