"""Parsing of ISO-style timestamps in file names and metadata."""

from __future__ import annotations

import re
from datetime import UTC, datetime, timedelta

# File systems that forbid ":" replace it with one of these characters, or drop it.
_COLON = r"(?:[-:_. \uf022\uf03a\ua789\u2236]|%3A)?"
TIMESTAMP = (
    r"(?P<year>(?:19|20)\d\d)[-_]?(?P<month>\d\d)[-_]?(?P<day>\d\d)"
    rf"(?:[-T_ ](?P<hour>\d\d){_COLON}(?P<minute>\d\d)(?:{_COLON}(?P<second>\d\d))?"
    r"(?:[.,](?P<fraction>\d+))?"
    rf"(?: ?(?P<utc>Z|UTC|GMT))?"
    rf"(?: ?(?P<sign>[-+])(?P<hours>\d\d)(?:{_COLON}(?P<minutes>\d\d))?)?)?"
)


def time_of(found: re.Match[str] | None) -> datetime | None:
    """Return the time in a match of `TIMESTAMP`, or None if it is invalid.

    The result is in UTC if the text states a zone, and naive otherwise. A date without a time of
    day gives the day's last second, so that it is never taken to be earlier than it was.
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
    if not found["hour"]:
        return time.replace(hour=23, minute=59, second=59)
    if not (found["utc"] or found["sign"]):
        return time
    time = time.replace(tzinfo=UTC)
    offset = timedelta(hours=int(found["hours"] or 0), minutes=int(found["minutes"] or 0))
    return time + offset if found["sign"] == "-" else time - offset


def parse_time(text: str) -> datetime | None:
    return time_of(re.match(TIMESTAMP, text))


def sort_key(time: datetime | None) -> datetime:
    """Return a key that orders unknown times first, and can mix times with and without a zone."""
    return time.replace(tzinfo=None) if time else datetime.min
