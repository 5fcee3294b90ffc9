"""Strengths with their errors, from wins, draws and losses: Bradley-Terry with Davidson's draws.

No database. Unlike Elo and its kin it does not depend on the order of the matches. All players
take Newton's step together: the versions of a term are a long chain, along which steps of one
player after the other would creep.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from math import exp, hypot, log, sqrt
from operator import mul
from random import Random
from statistics import NormalDist
from typing import NamedTuple

PRIOR = 3.0
"""Wide and fixed: a narrower one, or one that is estimated, makes the intervals too narrow."""
Z = 1.96
"""So many errors to either side are a 95 % interval."""
_EXACT, _LONGEST_STEP, _MOST_ROUNDS = 1e-4, 2.0, 200
_FAINT = 0.01  # information of the prior on draws: finite also without any, or nothing else
_SHAKES = 8

Sums = Mapping[tuple[int, int], Sequence[int]]
"""By pair of players: the wins, draws and losses of the first."""
Weights = Mapping[int, float]
"""A mean over some players; the weights add up to 1."""


class Strength(NamedTuple):
    """Whoever is stronger by 1 wins e times as often as the other."""

    mean: float
    error: float

    def beats(self, other: Strength) -> float:
        """How sure it is that this is the greater one, from 0 to 1."""
        return NormalDist().cdf((self.mean - other.mean) / hypot(self.error, other.error))

    def percent_over(self, other: Strength) -> int:
        """The same for people: rounded down, and never certain."""
        return min(99, int(100 * self.beats(other)))

    def surely_beats(self, other: Strength) -> bool:
        return self.mean - other.mean > Z * hypot(self.error, other.error)


UNKNOWN = Strength(0.0, PRIOR)


def chances(difference: float, drawing: float) -> tuple[float, float, float]:
    """Of one match of whoever is stronger by so much: expected score, its variance, a draw."""
    odds = exp(difference / 2)
    total = odds + 1 / odds + drawing
    expected = (odds + drawing / 2) / total
    return expected, (odds + drawing / 4) / total - expected * expected, drawing / total


def by_information(strengths: Mapping[int, Strength]) -> dict[int, float]:
    """The weights of the surest mean over these."""
    total = sum(error**-2 for _, error in strengths.values())
    return {player: error**-2 / total for player, (_, error) in strengths.items()}


class Fit:
    """`strengths` by player, around 0, and finite also for whoever always wins. Their errors take
    the opponents' strengths for known. `drawing` is how readily matches end in a draw."""

    def __init__(self, sums: Sums) -> None:
        self._players = sorted({player for two in sums for player in two})
        place = {player: n for n, player in enumerate(self._players)}
        self._pairs = [
            (place[one], place[other], wins + draws + losses, wins + draws / 2)
            for (one, other), (wins, draws, losses) in sorted(sums.items())
        ]
        self._met: list[list[int]] = [[] for _ in place]
        for one, other, _, _ in self._pairs:
            self._met[one].append(other)
            self._met[other].append(one)
        self.drawing = 1.0
        means, draws = [0.0] * len(place), sum(draws for _, draws, _ in sums.values())
        for _ in range(_MOST_ROUNDS):
            steps, drawing_step = self._newton(means, draws)
            longest = max(map(abs, (drawing_step, *steps)))
            share = _LONGEST_STEP / max(longest, _LONGEST_STEP)
            means = [mean + share * step for mean, step in zip(means, steps, strict=True)]
            self.drawing *= exp(share * drawing_step)
            if longest < _EXACT:
                break
        errors = (1 / sqrt(information) for information in self._information)
        self.strengths = dict(zip(self._players, map(Strength, means, errors), strict=True))

    def within(self, field: Weights) -> dict[int, Strength]:
        """The same with errors that hold against the mean of a field, which a player may have met
        only through few others, or not at all.

        They grow by how far its opponents move against the field when all results are shaken.
        """
        weights, moved, lots = self._spread(field), [0.0] * len(self._players), Random(0)  # noqa: S311
        for _ in range(_SHAKES):
            shaken = self._solve(self._noise(lots), 0.3 / PRIOR)
            middle = sum(map(mul, weights, shaken))
            around = [one - middle for one in shaken]
            pulls = zip(moved, self._pulls(around), self._information, strict=True)
            moved = [before + (pull / information) ** 2 for before, pull, information in pulls]
        return {
            player: Strength(mean, sqrt(error**2 + squares / _SHAKES))
            for (player, (mean, error)), squares in zip(self.strengths.items(), moved, strict=True)
        }

    def error_between(self, one: Weights, other: Weights) -> float:
        """Of the difference of two means."""
        contrast = [a - b for a, b in zip(self._spread(one), self._spread(other), strict=True)]
        return sqrt(
            max(0.0, sum(map(mul, contrast, self._solve(contrast, 0.01 * hypot(*contrast)))))
        )

    def _spread(self, weights: Weights) -> list[float]:
        return [weights.get(player, 0.0) for player in self._players]

    def _newton(self, means: Sequence[float], draws: int) -> tuple[list[float], float]:
        """Notes the information at these strengths; returns their steps, and that of the logarithm
        of `drawing`."""
        slopes, crossed = [-mean / PRIOR**2 for mean in means], [0.0] * len(means)
        draws_slope, draws_information = draws - log(self.drawing) * _FAINT, _FAINT
        self._links: list[list[float]] = [[] for _ in means]
        for one, other, matches, score in self._pairs:
            expected, variance, draw = chances(means[one] - means[other], self.drawing)
            surprise, link = score - matches * expected, matches * max(0.0, variance)
            cross = matches * draw * (0.5 - expected)
            slopes[one] += surprise
            slopes[other] -= surprise
            crossed[one] += cross
            crossed[other] -= cross
            self._links[one].append(link)
            self._links[other].append(link)
            draws_slope -= matches * draw
            draws_information += matches * draw * (1 - draw)
        self._information = [1 / PRIOR**2 + sum(links) for links in self._links]
        alone, along = (self._solve(one, 0.03 * hypot(*one)) for one in (slopes, crossed))
        left = max(_FAINT, draws_information - sum(map(mul, crossed, along)))
        step = (draws_slope - sum(map(mul, crossed, alone))) / left
        return [own - step * tied for own, tied in zip(alone, along, strict=True)], step

    def _pulls(self, values: list[float]) -> list[float]:
        """For each player the values of its opponents, each times the information of their pair."""
        value_of, rows = values.__getitem__, zip(self._links, self._met, strict=True)
        return [sum(map(mul, links, map(value_of, met))) for links, met in rows]

    def _noise(self, lots: Random) -> list[float]:
        """Slopes as chance makes them: their covariance is the information."""
        slopes, draw = [lots.gauss(0, 1 / PRIOR) for _ in self._players], lots.random
        for one, (links, met) in enumerate(zip(self._links, self._met, strict=True)):
            for link, other in zip(links, met, strict=True):
                if one < other:
                    luck = sqrt(link) if draw() < 0.5 else -sqrt(link)
                    slopes[one] += luck
                    slopes[other] -= luck
        return slopes

    def _solve(self, slopes: list[float], tolerance: float) -> list[float]:
        """By conjugate gradients, the steps that leave no more than `tolerance` of these slopes."""
        information, steps, left = self._information, [0.0] * len(slopes), slopes
        way = [rest / own for rest, own in zip(left, information, strict=True)]
        size = sum(map(mul, left, way))
        for _ in range(_MOST_ROUNDS):
            if hypot(*left) <= max(tolerance, 1e-12):
                break
            rows = zip(information, way, self._pulls(way), strict=True)
            effect = [own * along - pull for own, along, pull in rows]
            far = size / sum(map(mul, way, effect))
            steps = [step + far * along for step, along in zip(steps, way, strict=True)]
            left = [rest - far * done for rest, done in zip(left, effect, strict=True)]
            alone = [rest / own for rest, own in zip(left, information, strict=True)]
            size, before = sum(map(mul, left, alone)), size
            way = [new + size / before * old for new, old in zip(alone, way, strict=True)]
        return steps
