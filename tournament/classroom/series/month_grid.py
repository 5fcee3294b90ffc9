"""A series' dates, laid out as a calendar of months."""

from __future__ import annotations

from calendar import Calendar
from copy import copy
from dataclasses import dataclass
from datetime import date

from django.utils import timezone

from .models import Series


@dataclass(frozen=True)
class Month:
    """One month. Each week lists `(day, mark)` from Monday on, with day 0 outside the month.

    The mark is "run", "skipped", "past" or "".
    """

    first: date
    weeks: list[list[tuple[int, str]]]


@dataclass(frozen=True)
class MonthGrid:
    months: list[Month]
    upcoming: list[date]
    marks: set[str]


def month_grid(series: Series) -> MonthGrid:
    """Return the months that contain a scheduled or skipped date. `series` need not be saved.

    A draft that was kept outside the schedule counts as upcoming.
    """
    unskipped = copy(series)
    unskipped.without = []
    drafts = series.open_drafts.values_list("night", flat=True) if series.pk else ()
    upcoming = sorted({*series.days_from(timezone.now()), *filter(None, drafts)})
    marks = (
        dict.fromkeys(unskipped.days, "skipped")
        | dict.fromkeys(series.days, "past")
        | dict.fromkeys(upcoming, "run")
    )
    months = [
        Month(
            first,
            [
                [(day, marks.get(first.replace(day=day), "") if day else "") for day in week]
                for week in Calendar().monthdayscalendar(first.year, first.month)
            ],
        )
        for first in sorted({day.replace(day=1) for day in marks})
    ]
    return MonthGrid(months, upcoming, set(marks.values()))
