"""Matching the runs of a series with the dates of its changed schedule.

A run keeps its identity when its date changes, so that its extra time and its gradings go with it
and no week is played twice. A week lasts from Monday to Sunday, as in the series' calendar.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from itertools import combinations

from .models import Series

WEEK = timedelta(weeks=1)


@dataclass
class ScheduleChange:
    """The effect of a schedule change on the runs whose dates it removes.

    - `moved` maps the dates of runs to their new dates.
    - `repeats` are new dates that would repeat a run that is over, and must be skipped.
    - `stays` are the dates of runs that cannot move, because their new date has passed.
    """

    moved: dict[date, date] = field(default_factory=dict)
    repeats: list[date] = field(default_factory=list)
    stays: list[date] = field(default_factory=list)


def match_runs(
    before: Series, after: Series, *, drafts: set[date], over: set[date], now: datetime
) -> ScheduleChange:
    """Decide which of the new dates replace which runs.

    `drafts` has the dates of the runs still open for submissions, and `over` the other runs' dates.
    """
    scheduled = set(before.days_from(now)) - over
    pending, upcoming = scheduled | drafts, set(after.days_from(now))
    leaving = (pending | over) - set(after.days)
    arriving = set(after.days) - set(before.days) - pending - over
    change = ScheduleChange(_extra_dates(before, after, leaving & pending, arriving & upcoming))
    leaving -= change.moved.keys()
    arriving -= set(change.moved.values())
    for old, new in _by_week(leaving, arriving, pending | upcoming):
        is_new_weekday = new.weekday() not in before.weekdays and new.isoformat() not in after.also
        if old in pending and new in upcoming:
            change.moved[old] = new
        elif is_new_weekday and new in upcoming:
            change.repeats.append(new)
        elif is_new_weekday and old in scheduled and old.isoformat() not in after.without:
            change.stays.append(old)
    return change


def _extra_dates(
    before: Series, after: Series, leaving: set[date], arriving: set[date]
) -> dict[date, date]:
    """Map removed dates to the one-off dates (`Series.also`) that replace them.

    A removed date qualifies if it was a one-off, or is now skipped and within a week of a new
    one-off. If the numbers of old and new dates differ, the match is ambiguous and none is made.
    """
    new = sorted(day for day in arriving if day.isoformat() in after.also)
    old = sorted(
        day
        for day in leaving
        if day.isoformat() in before.also
        or (day.isoformat() in after.without and any(abs(day - one) <= WEEK for one in new))
    )
    return dict(zip(old, new, strict=True)) if len(old) == len(new) else {}


def _by_week(
    leaving: set[date], arriving: set[date], future: set[date]
) -> Iterator[tuple[date, date]]:
    """Pair removed dates with added dates of the same week, keeping their order.

    If there is a choice, prefer pairs that are both future or both past, then the closest dates.
    """

    def cost(pairs: list[tuple[date, date]]) -> tuple[int, int]:
        mixed = sum((old in future) != (new in future) for old, new in pairs)
        return mixed, sum(abs((new - old).days) for old, new in pairs)

    for monday in sorted({day - timedelta(days=day.weekday()) for day in arriving}):
        week = [monday + timedelta(days=number) for number in range(WEEK.days)]
        olds, news = ([day for day in week if day in days] for days in (leaving, arriving))
        size = min(len(olds), len(news))
        choices = (
            list(zip(old, new, strict=True))
            for old in combinations(olds, size)
            for new in combinations(news, size)
        )
        yield from min(choices, key=cost)
