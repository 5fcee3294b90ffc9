"""Strengths on the scale of a course, whose baselines are its fixed points. No database."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from math import hypot, log

from .bradley_terry import Fit, Strength, Sums, Z, by_information

ORIGIN = 2000
UNIT = 100 / log(2)
"""Whoever has 100 points more wins twice as often as the other."""
DOUBT = 1.5
"""The least error of a version that has only its predecessor's matches."""


@dataclass(frozen=True)
class Scaled:
    """The errors of `strengths` are for comparing them; against the baselines `link` is added."""

    strengths: dict[int, Strength]
    link: float
    drawing: float


def on_scale(
    sums: Sums, playing: Collection[int], baselines: Collection[int], kept: Mapping[int, Strength]
) -> Scaled:
    """All strengths are shifted so that the baselines have on average those that are `kept` for
    them. Without any their mean is 0; without baselines that of those `playing`."""
    fit = Fit(sums)
    found = fit.strengths
    field = {key: found[key] for key in playing if key in found} or found
    played = {key: found[key] for key in baselines if key in found}
    known = {
        key: Strength(mean - kept[key].mean, hypot(error, kept[key].error))
        for key, (mean, error) in played.items()
        if key in kept
    }
    fixed = known or played or field
    weights, middle = by_information(fixed), by_information(field)
    shift = sum(weight * fixed[key].mean for key, weight in weights.items())
    shifted = {
        key: Strength(mean - shift, error) for key, (mean, error) in fit.within(middle).items()
    }
    return Scaled(shifted, fit.error_between(middle, weights), fit.drawing)


def successor_of(strength: Strength) -> Strength:
    """Until it has played. From then on it owes its predecessor nothing, or a mended agent would go
    on paying for old crashes."""
    return Strength(strength.mean, hypot(strength.error, DOUBT))


def points(mean: float) -> int:
    """A strength as people read it."""
    return round(ORIGIN + UNIT * mean)


def margin(*errors: float) -> int:
    """Half the width of its 95 % interval."""
    return round(UNIT * Z * hypot(*errors))
