"""The fields in which releases up to 0.12.0 store marks, read as the parts of a scheme.

The fields stay, because scripts read and set them, and forms and the API accept them.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace
from decimal import Decimal
from typing import Any

from tournament.classroom.marks.scheme import (
    Measure,
    Part,
    best_baseline,
    in_proportion,
    with_part,
)

MEASURES = {
    "for_playing": Measure.PARTICIPATION,
    "for_baselines": Measure.BASELINES_BEATEN,
    "thresholds": Measure.BASELINES,
    "for_place": Measure.RANK,
    "for_points": Measure.POINTS,
}
"""The measure of each field, in the order of their explanations."""
NO_MARKS: dict[str, Any] = dict.fromkeys(MEASURES, 0) | {"thresholds": None, "baselines": ()}


def with_fields(parts: Iterable[Part], values: Mapping[str, Any]) -> tuple[Part, ...]:
    """Return `parts` updated from the legacy grading fields in `values`. A 0 removes a part."""
    found = tuple(parts)
    for name in filter(values.__contains__, MEASURES):
        found = with_part(found, replace(_part(name, values), is_stored=True))
    return found


def _part(name: str, values: Mapping[str, Any]) -> Part:
    if name == "thresholds":
        return best_baseline({team: Decimal(marks) for team, marks in values[name] or ()})
    part = in_proportion(MEASURES[name], Decimal(str(values[name] or 0)))
    teams = tuple(values.get("baselines") or ())
    return replace(part, baselines=teams) if name == "for_baselines" else part
