"""Warnings for staff about the effects of changing the schedule of a series."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date
from itertools import pairwise

from django.utils import timezone

from tournament.core.plurals import listed
from tournament.domain.tournaments.late_window import end_after

from .models import Series
from .schedule_changes import ScheduleChange


def warnings_about(change: ScheduleChange, before: Series, after: Series) -> Iterator[str]:
    for day in change.repeats:
        yield (
            f"{_day(day)} was added to the holidays, because that week has already had its run."
            " To play again on that day, remove it from the holidays."
        )
    for day in change.stays:
        yield (
            f"The run on {_day(day)} stays as an extra date, because its new weekday has passed."
            " To drop the run, remove it from the extra dates."
        )
    removed = set(before.days) - set(after.days)
    unused = after.planned_extensions.filter(day__in=removed).select_related("team")
    if names := [f"{one.team} ({_day(one.day)})" for one in unused]:
        yield f"This extra time has no effect, because its run was removed: {listed(names)}."


def window_clash(series: Series, hours: int | None) -> str:
    """Return a message if a late window of `hours` would reach the next deadline, or else "".

    Every submission for the next run would then enter the earlier one too, with a penalty.
    """
    for day, following in pairwise(series.days_from(timezone.now())):
        end = end_after(series.moment(day), hours, series.course.zone)
        if end and end >= series.moment(following):
            return (
                f"The late window of {day:%-d %B} must end before the next deadline, on"
                f" {following:%-d %B}."
            )
    return ""


def _day(day: date) -> str:
    return f"{day:%A %-d %B}"
