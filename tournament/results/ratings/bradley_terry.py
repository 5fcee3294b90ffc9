"""The Bradley-Terry model with Davidson's extension for draws, which estimates player strengths.

The module fits strengths and standard errors to wins, draws and losses, without using the database.
Unlike Elo and similar systems, the result does not depend on the order of the matches.

The fit uses Newton's method, which updates all players at once. The players are submissions, and
each meets only submissions from the same part of the term. Early and late submissions are thus
linked only through many opponents in between, so updating one player at a time would converge
slowly.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from math import exp, hypot, log, sqrt
from operator import mul
from random import Random
from statistics import NormalDist
from typing import NamedTuple

PRIOR = 3.0
"""The standard deviation of the prior on strengths.

The prior is wide and fixed, because a narrower or estimated prior makes the intervals too narrow.
"""
Z = 1.96
"""The half-width of a 95% confidence interval, in standard errors."""
_TOLERANCE, _MAX_STEP, _MAX_ITERATIONS = 1e-4, 2.0, 200
# The precision of the prior on the draw parameter. It keeps the estimate finite when no match, or
# every match, is a draw.
_DRAW_PRIOR_PRECISION = 0.01
_PERTURBATIONS = 8

PairResults = Mapping[tuple[int, int], Sequence[int]]
"""The first player's wins, draws and losses, keyed by a pair of player IDs."""
Weights = Mapping[int, float]
"""The weights of a weighted mean, keyed by player ID. They add up to 1."""


class Strength(NamedTuple):
    """A player's estimated strength and its standard error.

    A player who is stronger by 1 wins e times as often as the opponent.
    """

    mean: float
    error: float

    def probability_stronger_than(self, other: Strength) -> float:
        return NormalDist().cdf((self.mean - other.mean) / hypot(self.error, other.error))

    def percent_stronger_than(self, other: Strength) -> int:
        """Return the probability (0 to 99%, rounded down) of being stronger than `other`."""
        return min(99, int(100 * self.probability_stronger_than(other)))

    def is_significantly_stronger_than(self, other: Strength) -> bool:
        """Return True if this strength exceeds `other` by more than the 95% margin of error."""
        return self.mean - other.mean > Z * hypot(self.error, other.error)


UNKNOWN = Strength(0.0, PRIOR)


def match_expectation(difference: float, drawing: float) -> tuple[float, float, float]:
    """Return `(expected score, variance of the score, draw probability)` for one match.

    The score is that of a player who is stronger by `difference`. `drawing` is the model's draw
    parameter, which is higher the more often matches are drawn.
    """
    odds = exp(difference / 2)
    total = odds + 1 / odds + drawing
    expected = (odds + drawing / 2) / total
    return expected, (odds + drawing / 4) / total - expected * expected, drawing / total


def inverse_variance_weights(strengths: Mapping[int, Strength]) -> dict[int, float]:
    """Return weights that sum to 1 and are proportional to 1 / (standard error)².

    They give the most precise average of the players' strengths.
    """
    total = sum(error**-2 for _, error in strengths.values())
    return {player: error**-2 / total for player, (_, error) in strengths.items()}


class Fit:
    """A Bradley-Terry model fitted to the results between pairs of players.

    `strengths` maps each player to a strength centred on 0, which is finite even for a player who
    always wins. The standard errors treat the opponents' strengths as known. `drawing` is the draw
    parameter; the higher it is, the more matches are drawn.
    """

    def __init__(self, sums: PairResults) -> None:
        self._players = sorted({player for two in sums for player in two})
        index = {player: n for n, player in enumerate(self._players)}
        self._pairs = [
            (index[one], index[other], wins + draws + losses, wins + draws / 2)
            for (one, other), (wins, draws, losses) in sorted(sums.items())
        ]
        self._opponents: list[list[int]] = [[] for _ in index]
        for one, other, _, _ in self._pairs:
            self._opponents[one].append(other)
            self._opponents[other].append(one)
        self.drawing = 1.0
        means, draws = [0.0] * len(index), sum(draws for _, draws, _ in sums.values())
        for _ in range(_MAX_ITERATIONS):
            steps, drawing_step = self._newton(means, draws)
            longest = max(map(abs, (drawing_step, *steps)))
            share = _MAX_STEP / max(longest, _MAX_STEP)
            means = [mean + share * step for mean, step in zip(means, steps, strict=True)]
            self.drawing *= exp(share * drawing_step)
            if longest < _TOLERANCE:
                break
        errors = (1 / sqrt(information) for information in self._information)
        self.strengths = dict(zip(self._players, map(Strength, means, errors), strict=True))

    def relative_to(self, field: Weights) -> dict[int, Strength]:
        """Return each player's strength, with an error for comparisons with a reference group.

        `field` maps the group's players to their weights in the group's mean strength.

        A player's opponents may have played the group rarely or never, which makes the comparison
        less certain. To measure this, the method adds random noise to all results several times.
        The further the noise shifts the opponents' strengths relative to the group's mean, the more
        the player's standard error is increased.
        """
        weights, moved, rng = self._as_vector(field), [0.0] * len(self._players), Random(0)  # noqa: S311
        for _ in range(_PERTURBATIONS):
            perturbed = self._solve(self._noise(rng), 0.3 / PRIOR)
            middle = sum(map(mul, weights, perturbed))
            around = [one - middle for one in perturbed]
            pulls = zip(moved, self._opponent_sums(around), self._information, strict=True)
            moved = [before + (pull / information) ** 2 for before, pull, information in pulls]
        return {
            player: Strength(mean, sqrt(error**2 + squares / _PERTURBATIONS))
            for (player, (mean, error)), squares in zip(self.strengths.items(), moved, strict=True)
        }

    def error_between(self, one: Weights, other: Weights) -> float:
        """Return the standard error of the difference between two weighted means of strengths."""
        contrast = [
            a - b for a, b in zip(self._as_vector(one), self._as_vector(other), strict=True)
        ]
        return sqrt(
            max(0.0, sum(map(mul, contrast, self._solve(contrast, 0.01 * hypot(*contrast)))))
        )

    def _as_vector(self, weights: Weights) -> list[float]:
        return [weights.get(player, 0.0) for player in self._players]

    def _newton(self, means: Sequence[float], draws: int) -> tuple[list[float], float]:
        """Compute one iteration of Newton's method, starting from the current strengths, `means`.

        `draws` is the total number of drawn matches. Returns the change to each strength, and the
        change to the logarithm of `self.drawing` (the tendency to draw).

        Also stores the information matrix, which holds the negated second derivatives of the
        log-probability that the fit maximises. Its diagonal goes into `_information`. Its other
        entries go into `_links`, with their signs reversed.
        """
        slopes, crossed = [-mean / PRIOR**2 for mean in means], [0.0] * len(means)
        draws_slope, draws_information = (
            draws - log(self.drawing) * _DRAW_PRIOR_PRECISION,
            _DRAW_PRIOR_PRECISION,
        )
        self._links: list[list[float]] = [[] for _ in means]
        for one, other, matches, score in self._pairs:
            expected, variance, draw = match_expectation(means[one] - means[other], self.drawing)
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
        left = max(_DRAW_PRIOR_PRECISION, draws_information - sum(map(mul, crossed, along)))
        step = (draws_slope - sum(map(mul, crossed, alone))) / left
        return [own - step * tied for own, tied in zip(alone, along, strict=True)], step

    def _opponent_sums(self, values: list[float]) -> list[float]:
        """Return, for each player, a weighted sum of its opponents' entries in `values`.

        An opponent's weight, stored in `_links`, measures how much the matches between the two
        reveal about their difference in strength. It equals the variance of the player's total
        score in those matches, so it grows with the number of matches.
        """
        value_of, rows = values.__getitem__, zip(self._links, self._opponents, strict=True)
        return [sum(map(mul, links, map(value_of, met))) for links, met in rows]

    def _noise(self, rng: Random) -> list[float]:
        """Return a random change to each player's total score, to simulate luck in the results.

        For each pair of opponents, one gains a random amount and the other loses the same amount.
        That amount is as variable as the pair's score is under the fitted model. Each player also
        gets independent noise, which represents the uncertainty about a strength before any match.

        The covariance of the changes must equal the matrix that `_newton` stores in `_information`
        and `_links`.
        """
        slopes, draw = [rng.gauss(0, 1 / PRIOR) for _ in self._players], rng.random
        for one, (links, met) in enumerate(zip(self._links, self._opponents, strict=True)):
            for link, other in zip(links, met, strict=True):
                if one < other:
                    noise = sqrt(link) if draw() < 0.5 else -sqrt(link)
                    slopes[one] += noise
                    slopes[other] -= noise
        return slopes

    def _solve(self, slopes: list[float], tolerance: float) -> list[float]:
        """Solve the linear system `M * steps = slopes` by conjugate gradients, and return `steps`.

        `M` is the matrix of negated second derivatives that `_newton` last stored. The iteration
        stops when the length of the vector `slopes - M * steps` is at most `tolerance`.
        """
        information, steps, residual = self._information, [0.0] * len(slopes), slopes
        direction = [rest / own for rest, own in zip(residual, information, strict=True)]
        size = sum(map(mul, residual, direction))
        for _ in range(_MAX_ITERATIONS):
            if hypot(*residual) <= max(tolerance, 1e-12):
                break
            rows = zip(information, direction, self._opponent_sums(direction), strict=True)
            effect = [own * along - pull for own, along, pull in rows]
            step_length = size / sum(map(mul, direction, effect))
            steps = [
                step + step_length * along for step, along in zip(steps, direction, strict=True)
            ]
            residual = [
                rest - step_length * done for rest, done in zip(residual, effect, strict=True)
            ]
            preconditioned = [rest / own for rest, own in zip(residual, information, strict=True)]
            size, before = sum(map(mul, residual, preconditioned)), size
            direction = [
                new + size / before * old
                for new, old in zip(preconditioned, direction, strict=True)
            ]
        return steps
