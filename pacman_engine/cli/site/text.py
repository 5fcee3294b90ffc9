"""Formatting of the site's times, submissions and ratings for the terminal."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import UTC, datetime, timedelta
from typing import Any
from zoneinfo import ZoneInfo

from pacman_engine.client.responses import incompatible
from pacman_engine.client.shell import command
from pacman_engine.match.text import format_count

EXPIRY_WARNING = timedelta(days=14)
_STATUSES = {"checking": "being checked", "check_failed": "check failed (server error)"}


def parse_time(text: str) -> datetime:
    try:
        return datetime.fromisoformat(text).astimezone(UTC)
    except TypeError, ValueError, OverflowError:
        raise incompatible("it sent a time in an unknown format") from None


def format_time(text: str, course: Mapping[str, Any]) -> str:
    """Format a time in the course's time zone, or in this computer's if that zone is unknown."""
    try:
        zone = ZoneInfo(course["time_zone"])
    except LookupError, ValueError, OSError:  # Windows has no time zone database
        zone = None
    try:
        time = parse_time(text).astimezone(zone)
    except OverflowError, ValueError, OSError:
        return text
    return f"{time:%a} {time.day} {time:%b %Y, %H:%M %Z}"


def time_left(text: str) -> str:
    """Return a phrase such as "in 3 days", rounded down, or "passed"."""
    seconds = (parse_time(text) - datetime.now(UTC)).total_seconds()
    for unit, length, least in (("day", 86_400, 2), ("hour", 3_600, 2), ("minute", 60, 1)):
        if seconds >= least * length:
            return f"in {format_count(int(seconds // length), unit)}"
    return "now" if seconds > -60 else "passed"


def expiry_warning(account: Mapping[str, Any], site_url: str) -> str:
    """Return a warning in the last quarter of the token's life, but at most 14 days ahead."""
    expires_at, created_at = account["token"]["expires_at"], account["token"]["created_at"]
    period = min(EXPIRY_WARNING, (parse_time(expires_at) - parse_time(created_at)) / 4)
    if parse_time(expires_at) - datetime.now(UTC) > period:
        return ""
    return (
        f"Your token expires {time_left(expires_at)}. Run `{command('login', site_url)}` to "
        "create a new one, and update PACMAN_TOKEN if you use it."
    )


def describe_submission(submission: Mapping[str, Any], course: Mapping[str, Any]) -> str:
    status = _STATUSES.get(submission["status"], submission["status"])
    author = f" by {submission['submitted_by']}" if submission["submitted_by"] else ""
    note = f' ("{submission["note"]}")' if submission["note"] else ""
    when = format_time(submission["submitted_at"], course)
    return f"v{submission['version']}, {status}, submitted {when}{author}{note}"


def describe_level(version: int, level: Mapping[str, Any]) -> str:
    opponent = level["next_opponent"]
    return f"v{version} {level['text']}" + (f" (next to beat: {opponent})" if opponent else "")


def format_rating(rating: int | None, margin: int | None) -> str:
    if rating is None:
        return "-"
    return str(rating) if margin is None else f"{rating} ± {margin}"
