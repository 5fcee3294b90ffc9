"""The parts of a simple marking scheme, for tests and benchmarks that create a grading."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace
from decimal import Decimal
from typing import Any

from tournament.classroom.marks.document import write_parts
from tournament.classroom.marks.scheme import Measure, best_baseline, in_proportion


def parts_of(
    *,
    participation: Decimal | int = 0,
    baselines_beaten: Decimal | int = 0,
    baselines: Iterable[int] = (),
    thresholds: Mapping[int, Decimal | int] | None = None,
    rank: Decimal | int = 0,
    points: Decimal | int = 0,
) -> list[dict[str, Any]]:
    """Return a value for `Grading.parts`. The arguments are the API's short keys, with team IDs."""
    shared = in_proportion(Measure.BASELINES_BEATEN, Decimal(baselines_beaten))
    parts = (
        in_proportion(Measure.PARTICIPATION, Decimal(participation)),
        replace(shared, baselines=tuple(baselines)),
        best_baseline({team: Decimal(marks) for team, marks in (thresholds or {}).items()}),
        in_proportion(Measure.RANK, Decimal(rank)),
        in_proportion(Measure.POINTS, Decimal(points)),
    )
    return write_parts([part for part in parts if part.most], int)
