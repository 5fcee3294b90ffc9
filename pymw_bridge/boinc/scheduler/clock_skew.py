"""Clients whose clocks are wrong: they hold deadlines against them, so they get them in their time.

By any clock but ours a deadline may have passed before a job arrives; its client then gives up the
job at once, and all others too.
"""

from __future__ import annotations

from pymw_bridge.boinc.protocol.request import SchedulerRequest

__all__ = ["complaint", "seconds_fast"]

_ON_THE_WAY = 60.0  # seconds that a request may take to arrive
_WORTH_A_WORD = 600.0
_UNITS = ((86_400.0, "days"), (3600.0, "hours"), (60.0, "minutes"))


def seconds_fast(request: SchedulerRequest, *, now: float) -> float:
    """How much later it is by the client's clock than by ours; less than 0 if that is slow.

    0 if they agree as well as can be told, or if the client does not say.
    """
    difference = request.clock - now if request.clock else 0.0
    return difference if abs(difference) > _ON_THE_WAY else 0.0


def complaint(fast: float) -> str:
    """What to tell the owner of a client whose clock is so many seconds fast; "" if it will do."""
    off = abs(fast)
    if off < _WORTH_A_WORD:
        return ""
    size, unit = next(each for each in _UNITS if off >= 2 * each[0])
    return (
        f"Your computer's clock is {off / size:.0f} {unit} {'fast' if fast > 0 else 'slow'}, or"
        " its time zone is wrong. Please correct the time. Until then, job deadlines are adjusted"
        " to match your clock."
    )
