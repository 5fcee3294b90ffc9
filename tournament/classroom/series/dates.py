"""Lists of dates as people type them, and the rule of a series in words."""

from __future__ import annotations

from calendar import day_name
from datetime import date, timedelta
from itertools import groupby

from django.core.exceptions import ValidationError
from django.utils import timezone
from django.utils.text import get_text_list

from .date_parser import parse_ranges
from .models import Series

MOST_DAYS = 366
TOO_LONG = f"A series can span at most {MOST_DAYS} days."
TOO_MANY = f"Enter at most {MOST_DAYS} days in total."


def read_dates(text: str, since: date | None = None) -> list[str]:
    """Return all days of a list of dates and ranges, in ISO format. Raises ValidationError.

    A date without a year is its first occurrence from `since` on, by default from today on.
    """
    found: set[date] = set()
    for first, last in parse_ranges(text, since or timezone.localdate()):
        days = (last - first).days + 1
        if days > MOST_DAYS:
            raise ValidationError(f"Check the years of {first} to {last}. {TOO_LONG}")
        found |= {first + timedelta(days=number) for number in range(days)}
        if len(found) > MOST_DAYS:
            raise ValidationError(TOO_MANY)
    return [day.isoformat() for day in sorted(found)]


def write_dates(days: list[str]) -> str:
    """What `read_dates` reads as these."""
    runs = groupby(enumerate(days), lambda one: date.fromisoformat(one[1]).toordinal() - one[0])
    spans = ([day for _, day in run] for _, run in runs)
    return ", ".join(f"{span[0]} to {span[-1]}" if span[1:] else span[0] for span in spans)


def rule_words(series: Series) -> str:
    """Such as "Every day at 02:00 until 12 February 2027"."""
    at = f"at {series.at:%H:%M} ({series.course.zone})"
    if series.last_day is None or not series.weekdays:
        return f"On selected dates {at}"
    days = get_text_list([day_name[day] for day in series.weekdays], "and")
    which = "day" if len(series.weekdays) == len(day_name) else days
    but = ", with exceptions" if series.also or series.without else ""
    return f"Every {which} {at} until {series.last_day:%-d %B %Y}{but}"
