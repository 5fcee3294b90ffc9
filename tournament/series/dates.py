"""Lists of dates as people type them, and the rule of a series in words."""

from __future__ import annotations

import re
import unicodedata
from calendar import day_name
from contextlib import suppress
from datetime import date, datetime, timedelta
from itertools import groupby

from django.core.exceptions import ValidationError
from django.utils.text import get_text_list

from .models import Series

MOST_DAYS = 366
TOO_LONG = f"A series spans at most {MOST_DAYS} days."
_FORMS = ("%Y-%m-%d", "%Y/%m/%d", "%d.%m.%Y", "%d %B %Y", "%d %b %Y", "%B %d %Y", "%b %d %Y")


def read_dates(text: str) -> list[str]:
    """Dates and spans ("A to B") between commas or on lines, in ISO. Raises ValidationError."""
    text = unicodedata.normalize("NFKC", text)
    text = re.sub(r"(?<=\d), *(?=\d{4}\b(?![-/]))", " ", text)  # February 12, 2027
    text = re.sub(r"(?<=\d) +(?=\d+[-./]\d)", ",", text)
    found: set[date] = set()
    for part in filter(str.strip, re.split(r"[,;\t\r\n]| and ", text)):
        ends = [_date(one) for one in re.split(r" to | - |\u2013|\.\.", part, maxsplit=1)]
        days = (max(ends) - min(ends)).days + 1
        if days > MOST_DAYS:
            raise ValidationError(TOO_LONG)
        found |= {min(ends) + timedelta(days=number) for number in range(days)}
    return [day.isoformat() for day in sorted(found)]


def write_dates(days: list[str]) -> str:
    """What `read_dates` reads as these."""
    runs = groupby(enumerate(days), lambda one: date.fromisoformat(one[1]).toordinal() - one[0])
    spans = ([day for _, day in run] for _, run in runs)
    return ", ".join(f"{span[0]} to {span[-1]}" if span[1:] else span[0] for span in spans)


def rule_words(series: Series) -> str:
    """Such as "Every night at 02:00 until 12 February 2027"."""
    at = f"at {series.at:%H:%M} ({series.course.zone})"
    if series.last_day is None or not series.weekdays:
        return f"On single dates {at}"
    days = get_text_list([day_name[day] for day in series.weekdays], "and")
    which = "night" if len(series.weekdays) == len(day_name) else days
    but = ", with exceptions" if series.also or series.without else ""
    return f"Every {which} {at} until {series.last_day:%-d %B %Y}{but}"


def _date(text: str) -> date:
    for form in _FORMS:
        with suppress(ValueError):
            return datetime.strptime(text.strip(), form).date()
    raise ValidationError(f"“{text.strip()[:40]}” is not clear. Write a date like 2027-02-12.")
