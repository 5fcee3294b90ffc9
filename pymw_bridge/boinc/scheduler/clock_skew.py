"""Compensation for BOINC clients whose clocks are wrong.

A client compares deadlines with its own clock, so the scheduler shifts the deadlines by the
client's clock skew. Otherwise a job could appear overdue on arrival, and the client would abort
every job immediately.
"""

from __future__ import annotations

from pymw_bridge.boinc.protocol.request import SchedulerRequest

__all__ = ["skew_seconds", "skew_warning"]

_MAX_TRANSIT_TIME = 60.0  # seconds that a request may spend in transit
_WARNING_THRESHOLD = 600.0
_UNITS = ((86_400.0, "days"), (3600.0, "hours"), (60.0, "minutes"))


def skew_seconds(request: SchedulerRequest, *, now: float) -> float:
    """Return the seconds by which the client's clock is ahead, or a negative number if behind.

    Return 0 if the transit time could explain the difference, or if the request contains no time.
    """
    difference = request.clock - now if request.clock else 0.0
    return difference if abs(difference) > _MAX_TRANSIT_TIME else 0.0


def skew_warning(skew: float) -> str:
    """Return a warning about a clock that is `skew` seconds fast, or "" if the skew is small."""
    off = abs(skew)
    if off < _WARNING_THRESHOLD:
        return ""
    size, unit = next(each for each in _UNITS if off >= 2 * each[0])
    return (
        f"Your computer's clock is {off / size:.0f} {unit} {'fast' if skew > 0 else 'slow'}, or"
        " its time zone is wrong. Please correct the time. Until then, job deadlines are adjusted"
        " to match your clock."
    )
