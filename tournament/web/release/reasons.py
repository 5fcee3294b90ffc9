"""The reasons that the *Release* page gives for a grade."""

from __future__ import annotations

from datetime import date

from tournament.classroom.grades.basis import Basis
from tournament.classroom.grades.comparison.causes import causes_of
from tournament.classroom.grades.comparison.preview import Change
from tournament.classroom.grades.comparison.steps import Step, run_marks_text
from tournament.classroom.grades.rules import ZERO
from tournament.core.plurals import listed

MAX_STEPS = 12  # keeps the page under 150 kB


def reasons_of(row: Change) -> list[Step]:
    """Return the reasons for a grade's change, or [] if a release changes nothing about it."""
    old, new = row.old, row.new
    if not old:
        runs = Basis.loads(new.basis).runs.values() if new and new.basis else ()
        marks = [
            (f"{date.fromisoformat(one.day):%-d %b} " if one.day else "")
            + run_marks_text(one, new.most)
            for one in runs
            if new and one.entry and (one.day or one.replaced)
        ]
        return [Step("First release" + (f": {listed(marks, MAX_STEPS)}" if marks else ""))]
    steps = [*shortened(causes_of(row)), *_comment_steps(*row.comments)]
    if row.is_kept:
        return [*steps, Step("Kept, although it would fall.")]
    becomes_final = new and old.is_provisional and not new.is_provisional
    return steps or ([Step("Becomes final")] if becomes_final else [])


def _comment_steps(old: list[str], new: list[str]) -> list[Step]:
    added = [Step(f"Comment: “{one}”") for one in new if one not in old]
    return added or [Step("Comment removed")] * (old != new)


def shortened(steps: list[Step]) -> list[Step]:
    """Limit a grade's list of changes to `MAX_STEPS`, by summing the smallest into one step."""
    if len(steps) <= MAX_STEPS:
        return steps
    effects = {number: step.effect or ZERO for number, step in enumerate(steps)}
    smallest = sorted(effects, key=lambda number: -abs(effects[number]))[MAX_STEPS - 1 :]
    rest = sum((effects[number] for number in smallest), ZERO)
    shown = [step for number, step in enumerate(steps) if number not in smallest]
    return [*shown, Step(f"{len(smallest)} other changes", rest)]
