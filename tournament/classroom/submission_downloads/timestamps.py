"""Parsing of ISO-style timestamps in file names and metadata."""

from __future__ import annotations

import re
from datetime import datetime, timedelta

# File systems that forbid ":" replace it with one of these characters, or drop it.
_COLON = r"(?:[-:_. \uf022\uf03a\ua789\u2236]|%3A)?"
TIMESTAMP = (
    r"(?P<year>(?:19|20)\d\d)[-_]?(?P<month>\d\d)[-_]?(?P<day>\d\d)"
    rf"(?:[-T_ ](?P<hour>\d\d){_COLON}(?P<minute>\d\d)(?:{_COLON}(?P<second>\d\d))?"
    r"(?:[.,](?P<fraction>\d+))?"
    rf"(?: ?(?:Z|UTC|GMT))?(?: ?(?P<sign>[-+])(?P<hours>\d\d)(?:{_COLON}(?P<minutes>\d\d))?)?)?"
)


def time_of(found: re.Match[str] | None) -> datetime | None:
    """Return the time in a match of `TIMESTAMP`, or None if it is invalid.

    A time with a UTC offset is converted to UTC.
    """
    if found is None:
        return None
    fields = found.group("year", "month", "day", "hour", "minute", "second")
    year, month, day, hour, minute, second = (int(field or 0) for field in fields)
    microsecond = int((found["fraction"] or "").ljust(6, "0")[:6])
    try:
        time = datetime(year, month, day, hour, minute, second, microsecond)
    except ValueError:
        return None
    offset = timedelta(hours=int(found["hours"] or 0), minutes=int(found["minutes"] or 0))
    return time + offset if found["sign"] == "-" else time - offset


def parse_time(text: str) -> datetime | None:
    return time_of(re.match(TIMESTAMP, text))
