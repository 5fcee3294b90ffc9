"""Parsing and formatting of date lists, and the text that describes a series' schedule."""

from __future__ import annotations

from calendar import day_name
from datetime import date, timedelta
from itertools import groupby

from django.core.exceptions import ValidationError
from django.utils import timezone
from django.utils.text import get_text_list

from .date_parser import parse_ranges
from .models import Series

MAX_DAYS = 366
TOO_LONG = f"A repeating tournament can span at most {MAX_DAYS} days."
TOO_MANY = f"Enter at most {MAX_DAYS} days in total."


def read_dates(text: str, since: date | None = None) -> list[str]:
    """Parse a typed list of dates and ranges, and return every day in it as a sorted ISO date.

    A date without a year means its first occurrence from `since` on, which defaults to today.
    Raises ValidationError if the text is invalid or covers too many days.
    """
    found: set[date] = set()
    for first, last in parse_ranges(text, since or timezone.localdate()):
        days = (last - first).days + 1
        if days > MAX_DAYS:
            raise ValidationError(f"Check the years of {first} to {last}. {TOO_LONG}")
        found |= {first + timedelta(days=number) for number in range(days)}
        if len(found) > MAX_DAYS:
            raise ValidationError(TOO_MANY)
    return [day.isoformat() for day in sorted(found)]


def write_dates(days: list[str]) -> str:
    """Format sorted ISO dates as text for `read_dates`, joining consecutive days into ranges."""
    runs = groupby(enumerate(days), lambda one: date.fromisoformat(one[1]).toordinal() - one[0])
    spans = ([day for _, day in run] for _, run in runs)
    return ", ".join(f"{span[0]} to {span[-1]}" if span[1:] else span[0] for span in spans)


def describe_schedule(series: Series, *, with_end: bool = True) -> str:
    """Describe a series' schedule, as in "Every day at 02:00 (UTC) until 12 February 2027"."""
    at = f"at {series.at:%H:%M} ({series.course.zone})"
    if series.last_day is None or not series.weekdays:
        return f"On selected dates {at}"
    days = get_text_list([day_name[day] for day in series.weekdays], "and")
    which = "day" if len(series.weekdays) == len(day_name) else days
    exceptions = ", with exceptions" if series.also or series.without else ""
    end = f" until {series.last_day:%-d %B %Y}{exceptions}" if with_end else ""
    return f"Every {which} {at}{end}"
