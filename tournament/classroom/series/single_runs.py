"""Moving, skipping and restoring one future run of a series.

Each function edits the holidays and extra dates, and returns warnings for staff. It raises Refusal,
and changes nothing, if the run has meanwhile started, moved or otherwise changed.
"""

from __future__ import annotations

from datetime import date, datetime

from django.utils import timezone

from tournament.core.database.locks import lock_rows
from tournament.core.errors import Refusal
from tournament.domain.tournaments.deadlines import format_moment
from tournament.domain.tournaments.models import GRANTED, Tournament
from tournament.pipeline.controls import Actor

from .clock_changes import clock_change
from .models import Series
from .schedule_changes import ScheduleChange
from .schedule_text import MAX_DAYS, TOO_LONG
from .schedule_warnings import window_clash
from .season import run_on, skipped_days
from .services import apply_edit


def move(*, series: Series, day: date, to: date, actor: Actor) -> list[str]:
    """Move a run to another day, at the series' time. It keeps its extensions and settings."""

    def edit(row: Series) -> ScheduleChange:
        _take_draft(row, day, "moved")
        _check_free(row, to)
        row.also = sorted(set(row.also) - {day.isoformat()})
        row.without = sorted(set(row.without) - {to.isoformat()})
        if day in row.days:
            row.without = sorted({*row.without, day.isoformat()})
        if to not in row.days:
            row.also = sorted({*row.also, to.isoformat()})
        if clash := window_clash(row, row.pattern.get("late_hours")):
            raise Refusal(f"{clash} Choose another day, or shorten the window.")
        return ScheduleChange({day: to})

    warnings = apply_edit(series, actor, edit)
    note = clock_change("deadline", datetime.combine(to, series.at, series.course.zone))
    return [*warnings, note] if note else warnings


def skip(*, series: Series, day: date, actor: Actor) -> list[str]:
    """Skip a run and delete its draft. Its extensions apply again if the run is restored."""

    def edit(row: Series) -> ScheduleChange:
        if draft := _take_draft(row, day, "skipped"):
            if grading := draft.gradings.first():
                raise Refusal(
                    f"This run has a column of its own in the gradebook, “{grading}”. Delete that"
                    " column first, or move the run."
                )
            _keep_extra_time(row, day, draft)
        row.without = sorted({*row.without, day.isoformat()})
        return ScheduleChange()

    return apply_edit(series, actor, edit)


def restore(*, series: Series, day: date, actor: Actor) -> list[str]:
    def edit(row: Series) -> ScheduleChange:
        if day not in skipped_days(row):
            raise Refusal(f"{day:%-d %B} is not skipped any more, or its deadline has passed.")
        row.without = sorted(set(row.without) - {day.isoformat()})
        return ScheduleChange()

    return apply_edit(series, actor, edit)


def _take_draft(series: Series, day: date, verb: str) -> Tournament | None:
    """Check that the run can change, reset any custom deadline, and return its draft or None."""
    lock_rows(series.nights.filter(started_at=None))
    run, name = run_on(series, day), f"The run of {day:%-d %B}"
    if run is None:
        raise Refusal(f"{name} is no longer scheduled. Somebody may have moved or skipped it.")
    if run.is_cancelled:
        raise Refusal(f"{name} was cancelled, so it cannot be {verb}.")
    if not run.is_movable and series.next_at is None and run.is_upcoming:
        raise Refusal("The schedule has ended. Change or cancel this run under its settings.")
    if not run.is_movable:
        raise Refusal(
            f"{name} has started or is past its deadline, so it cannot be {verb}. You can give"
            " teams extra time, or cancel the run under its settings."
        )
    series.nights.filter(night=day).update(submissions_close_at=series.moment(day))
    return run.tournament


def _check_free(series: Series, day: date) -> None:
    if any(abs((day - other).days) >= MAX_DAYS for other in (*series.days, timezone.localdate())):
        raise Refusal(f"Check the year. {TOO_LONG}")
    if series.moment(day) <= timezone.now():
        deadline = format_moment(series.moment(day), series.course.zone)
        raise Refusal(f"{deadline} has passed. Choose a later day.")
    if run_on(series, day):
        raise Refusal(f"There is already a run on {day:%A %-d %B}. Choose another day.")


def _keep_extra_time(series: Series, day: date, draft: Tournament) -> None:
    lock_rows(draft.events.all())  # they are deleted later, but come before the teams
    granted = draft.extensions.filter(GRANTED)
    for one in granted:
        names = ("hours", "reason", "is_penalised", "counts_for_all")
        fields = {"until": one.one_off_until} | {name: getattr(one, name) for name in names}
        series.planned_extensions.update_or_create(day=day, team_id=one.team_id, defaults=fields)
    granted.delete()
