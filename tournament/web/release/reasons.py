"""The reasons that the *Release* page gives for a grade."""

from __future__ import annotations

from tournament.classroom.grades.comparison.causes import causes_of
from tournament.classroom.grades.comparison.preview import Change
from tournament.classroom.grades.comparison.steps import Step
from tournament.classroom.grades.rules import ZERO

MAX_STEPS = 12  # keeps the page under 150 kB


def reasons_of(row: Change) -> list[Step]:
    """Return nothing if a release changes nothing about the grade."""
    old, new = row.old, row.new
    if not old:
        return [Step("First release")]
    steps = shortened(causes_of(row))
    if row.is_kept:
        return [*steps, Step("Kept, although it would fall.")]
    becomes_final = new and old.is_provisional and not new.is_provisional
    return steps or ([Step("Becomes final")] if becomes_final else [])


def shortened(steps: list[Step]) -> list[Step]:
    """Merge the steps with the smallest effects, so that the list still adds up."""
    if len(steps) <= MAX_STEPS:
        return steps
    effects = {number: step.effect or ZERO for number, step in enumerate(steps)}
    smallest = sorted(effects, key=lambda number: -abs(effects[number]))[MAX_STEPS - 1 :]
    rest = sum((effects[number] for number in smallest), ZERO)
    shown = [step for number, step in enumerate(steps) if number not in smallest]
    return [*shown, Step(f"{len(smallest)} other changes", rest)]
