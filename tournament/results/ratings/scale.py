"""A course's rating scale, which is anchored to its baseline teams (fixed reference opponents).

This module does not use the database.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from math import hypot, log

from .bradley_terry import Fit, PairResults, Strength, Z, inverse_variance_weights

ORIGIN = 2000
UNIT = 100 / log(2)
"""Rating points per unit of strength. A team rated 100 points higher wins twice as often."""
PROVISIONAL_ERROR = 1.5
"""The minimum standard error of a new submission whose rating is taken from the previous one."""


@dataclass(frozen=True)
class Scaled:
    """Fitted strengths on a course's scale, with the model's draw parameter (`drawing`).

    The errors in `strengths` are for comparing submissions with each other. `link` is the
    additional standard error for comparing them with the baseline teams.
    """

    strengths: dict[int, Strength]
    link: float
    drawing: float


def fit_to_scale(
    sums: PairResults,
    playing: Collection[int],
    baselines: Collection[int],
    anchors: Mapping[int, Strength],
) -> Scaled:
    """Fit strengths to the match results in `sums`, and shift them onto the course's rating scale.

    The shift gives the baseline teams (the reference opponents) the same mean as the strengths
    recorded for them in `anchors`. If none are recorded, the baselines' mean is 0. Without
    baselines, the mean of the `playing` submissions is 0.
    """
    fit = Fit(sums)
    found = fit.strengths
    field = {key: found[key] for key in playing if key in found} or found
    played = {key: found[key] for key in baselines if key in found}
    known = {
        key: Strength(mean - anchors[key].mean, hypot(error, anchors[key].error))
        for key, (mean, error) in played.items()
        if key in anchors
    }
    fixed = known or played or field
    weights, middle = inverse_variance_weights(fixed), inverse_variance_weights(field)
    shift = sum(weight * fixed[key].mean for key, weight in weights.items())
    shifted = {
        key: Strength(mean - shift, error) for key, (mean, error) in fit.relative_to(middle).items()
    }
    return Scaled(shifted, fit.error_between(middle, weights), fit.drawing)


def provisional_strength(strength: Strength) -> Strength:
    """Return a provisional strength for a new submission, given its predecessor's `strength`.

    The estimate applies only until the submission has played. After that the predecessor is
    ignored, so that a fixed agent is not penalised for old crashes.
    """
    return Strength(strength.mean, hypot(strength.error, PROVISIONAL_ERROR))


def points(mean: float) -> int:
    return round(ORIGIN + UNIT * mean)


def margin(*errors: float) -> int:
    """Return the 95% margin of error in rating points, given independent standard `errors`."""
    return round(UNIT * Z * hypot(*errors))
