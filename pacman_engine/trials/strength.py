"""One estimate of a team's strength from all its trial matches, and the level that follows from it.

Each match has a *value* from -1 to 1. The opponents are spaced evenly from weakest to strongest,
and a straight line is fitted to the team's mean value against each. The line's height is the team's
strength. The slope is fitted too, so a ladder in the wrong order costs only precision. The level is
the number of opponents that the team can be expected to beat.

The constants were chosen on recorded matches of the ladder's teams and of mixtures of their agents.
`benchmarks/level_accuracy.py` measures them with other teams, and must be run after any change.
"""

from __future__ import annotations

from collections.abc import Sequence
from statistics import NormalDist, fmean

from pacman_engine.trials.records import Match, Record, result_of
from pacman_engine.trials.schedule import layout_of

_FULL_MARGIN = 0.8
"""The share of one side's food from which a larger margin adds nothing."""
_USUAL_SLOPE, _USUAL_SLOPE_WEIGHT = 0.77, 0.25
"""The fall in value from the middle of the built-in ladder to its top, and the weight of that."""
_EQUAL_WEIGHT_MATCHES = 10
"""The number of matches against one opponent that says as much about it as the line does."""
_DOUBT = NormalDist(0.0, 0.45)
"""Turns an expected value into a probability of beating the opponent."""


def value_of(match: Match) -> float:
    """Rate a match from -1 to 1, half by its result and half by its margin. A forfeit is 1 or -1.

    The margin alone is too noisy, because coming home one move too late loses all the carried food.
    """
    result = result_of(match)
    if match["fault"] or match["end"] == "fault":
        return result
    share = abs(match["score"]) / (_FULL_MARGIN * max(1.0, layout_of(match).total_food / 2))
    return float(result * (1 + min(1.0, share)) / 2)


def expected_values(records: Sequence[Record]) -> list[float]:
    """Return the value that the team can expect against each opponent, weakest first."""
    last = len(records) - 1
    places = [2 * step / last - 1 if last else 0.0 for step in range(len(records))]
    means = [fmean(map(value_of, one.finished)) if one.finished else 0.0 for one in records]
    weights = [len(one.finished) / (len(one.finished) + _EQUAL_WEIGHT_MATCHES) for one in records]
    if not any(weights):
        return means
    centre, strength = fmean(places, weights), fmean(means, weights)
    points = [
        (place - centre, mean, weight)
        for place, mean, weight in zip(places, means, weights, strict=True)
    ]
    fall = sum(weight * place * (strength - mean) for place, mean, weight in points)
    spread = sum(weight * place**2 for place, _, weight in points)
    slope = (fall + _USUAL_SLOPE_WEIGHT * _USUAL_SLOPE) / (spread + _USUAL_SLOPE_WEIGHT)
    return [
        weight * mean + (1 - weight) * (strength - slope * place) for place, mean, weight in points
    ]


def beaten_opponents(records: Sequence[Record]) -> list[str]:
    """Return the opponents that count as beaten, weakest first. Their number is the team's level.

    The number is estimated from all matches, but never contradicts the record against one opponent.
    An unplayed opponent or a losing record never counts, and a clear lead always does. An even
    record counts only if the team is also expected to beat that opponent.
    """
    pairs = zip(records, expected_values(records), strict=True)
    played = [(record, value) for record, value in pairs if record.finished]
    estimate = round(sum(_DOUBT.cdf(value) for _, value in played))
    possible = [
        (record, value)
        for record, value in played
        if record.may_be_beaten and (record.lead > 0 or value > 0)
    ]
    possible.sort(
        key=lambda pair: (pair[0].must_be_beaten, pair[0].lead > 0, pair[1]), reverse=True
    )
    level = max(estimate, sum(record.must_be_beaten for record, _ in possible))
    beaten = {record.opponent for record, _ in possible[:level]}
    return [record.opponent for record in records if record.opponent in beaten]
