"""The reasons why a recalculated grade differs from the released one."""

from __future__ import annotations

from tournament.domain.tournaments.states import EntryState

from .preview import Change
from .steps import Step, steps_between


def causes_of(row: Change) -> list[Step]:
    """Return the steps from a student's released grade to the new one.

    If the released grade is kept, the steps lead to the lower grade that a recalculation would
    give.
    """
    old, column = row.old, row.column
    new = row.recalculated if row.is_kept else row.new
    if not old:
        return []
    if column.grading.is_manual:
        if row.is_kept or (row.has_moved and new and new.team):
            return [Step(f"Not in {column.teams.get(old.team)} when that team was marked")]
        return [Step("Changed by staff")] if row.changes_value else []
    if new:
        return steps_between(old, new)
    if old.result is None:
        return [Step("Override removed")]
    if (entry := column.entries.get(old.entry)) and entry.state == EntryState.WITHDRAWN:
        return [Step("Team withdrawn")]
    return [Step("No longer graded with the same team" if old.team else "No result")]


def cause_of(row: Change) -> str:
    return "; ".join(step.text for step in causes_of(row))
