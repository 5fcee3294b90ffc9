"""Keeping each run in its gradebook column when it moves to another day."""

from __future__ import annotations

from tournament.domain.tournaments.graded_runs import days_following

from .models import Series
from .schedule_changes import ScheduleChange


def keep_columns(change: ScheduleChange, before: Series, after: Series) -> list[str]:
    """Let the graded days follow the runs. Return a warning for each run that they cannot follow.

    That happens only if staff move one run past another. The caller must hold the course's lock.
    """
    warnings = []
    days = {*before.days, *filter(None, after.nights.values_list("night", flat=True))}
    moves = {day: day for day in days - set(change.moved.values())} | dict(change.moved)
    for grading in after.gradings.all() if change.moved else ():
        if graded_days := days_following(grading.scope, moves):
            after.gradings.filter(pk=grading.pk).update(**graded_days)
            continue
        warnings += [
            f"The run that moved to {new:%A %-d %B} {'no longer' if grading.covers(old) else 'now'}"
            f" counts for “{grading}”. Check that column's first and last graded day."
            for old, new in change.moved.items()
            if grading.covers(new) != grading.covers(old)
        ]
    return warnings
