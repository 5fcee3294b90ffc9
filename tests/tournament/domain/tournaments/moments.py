"""Moments around one deadline, for the tests of the deadline rules."""

from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

BERLIN = ZoneInfo("Europe/Berlin")
DUE = datetime(2026, 10, 23, 21, 59, tzinfo=UTC)
"""23:59 in Berlin. The second day after it has 25 hours there."""
TICK = timedelta.resolution


def at(hours):
    return None if hours is None else DUE + timedelta(hours=hours)


def end(hours):
    """Return the last instant of the minute that starts at `at(hours)`."""
    return None if hours is None else at(hours).replace(second=59, microsecond=999_999)
