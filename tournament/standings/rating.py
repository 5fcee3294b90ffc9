"""Strengths with their errors, from wins, draws and losses: Bradley-Terry with Davidson's draws.

No database. Unlike Elo and its kin it does not depend on the order of the matches.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from math import exp, hypot, sqrt
from statistics import NormalDist, fmean
from typing import NamedTuple

from tournament.standings.points import Played

PRIOR = 3.0
"""Wide and fixed: a narrower one, or one that is estimated, makes the intervals too narrow."""
MATCHES = 3
_EXACT, _LONGEST_STEP, _MOST_ROUNDS = 1e-4, 2.0, 500

Sums = Mapping[tuple[int, int], Sequence[int]]
"""By pair of players: the wins, draws and losses of the first."""


class Strength(NamedTuple):
    """Who is stronger by 1 wins e times as often as the other."""

    mean: float
    error: float

    def beats(self, other: Strength) -> float:
        """How sure it is that this is the greater one, from 0 to 1."""
        return NormalDist().cdf((self.mean - other.mean) / hypot(self.error, other.error))


UNKNOWN = Strength(0.0, PRIOR)


def sums_of(
    jobs: Iterable[Played], players: Mapping[int, int] | None = None
) -> dict[tuple[int, int], list[int]]:
    """Of entries, or of the `players` that stand behind them."""
    found: dict[tuple[int, int], list[int]] = {}
    for job in jobs:
        two = (players[job.first], players[job.second]) if players else (job.first, job.second)
        sums = found.setdefault(two, [0, 0, 0])
        sums[0] += job.first_wins
        sums[1] += MATCHES - job.first_wins - job.second_wins
        sums[2] += job.second_wins
    return found


def fit(sums: Sums) -> dict[int, Strength]:
    """Newton's steps for one player after the other; finite also for who always wins."""
    met: defaultdict[int, list[tuple[int, int, float]]] = defaultdict(list)
    for (one, other), (wins, draws, losses) in sorted(sums.items()):
        met[one].append((other, wins + draws + losses, wins + draws / 2))
        met[other].append((one, wins + draws + losses, losses + draws / 2))
    all_draws = sum(draws for _, draws, _ in sums.values())
    means, errors, drawing = dict.fromkeys(met, 0.0), {}, 1.0
    for _ in range(_MOST_ROUNDS if met else 0):
        largest = expected_draws = 0.0
        for player, opponents in met.items():
            own = means[player]
            slope, information = -own / PRIOR**2, 1 / PRIOR**2
            for other, matches, score in opponents:
                odds = exp((own - means[other]) / 2)
                total = odds + 1 / odds + drawing
                expected = (odds + drawing / 2) / total
                slope += score - matches * expected
                information += matches * ((odds + drawing / 4) / total - expected * expected)
                expected_draws += matches * drawing / total / 2
            step = max(-_LONGEST_STEP, min(_LONGEST_STEP, slope / information))
            means[player], errors[player] = own + step, 1 / sqrt(information)
            largest = max(largest, abs(step))
        drawing *= (all_draws + 1) / (expected_draws + 1)
        middle = fmean(means.values())
        means = {player: mean - middle for player, mean in means.items()}
        if largest < _EXACT:
            break
    return {player: Strength(means[player], errors[player]) for player in met}
