"""Local times that a change of the clocks skips or repeats."""

from __future__ import annotations

from datetime import UTC, datetime


def existing_time(local: datetime) -> datetime:
    """Move a local time that daylight saving skips to one that exists, as `Series.moment` does."""
    return local.astimezone(UTC).astimezone(local.tzinfo)


def clock_change(label: str, local: datetime) -> str:
    """Return a warning if the clocks skip or repeat this time, or else ""."""
    if local.replace(fold=0).utcoffset() == local.replace(fold=1).utcoffset():
        return ""
    used = existing_time(local)
    effect = "occurs twice" if used.time() == local.time() else "does not exist"
    return (
        f"The clocks change on {local:%-d %B %Y}, so {local:%H:%M} {effect} on that day. The"
        f" {label.lower()} will be at {used:%H:%M %Z}."
    )
