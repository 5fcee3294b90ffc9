"""Timeouts so generous that only broken code exceeds them, however busy the machine is."""

from __future__ import annotations

from pacman_engine.teams.limits import TimeLimits

LONG_TIMEOUT = 120.0
"""Seconds to wait for something that should finish immediately."""
GENEROUS_LIMITS = TimeLimits(
    startup=LONG_TIMEOUT, move=LONG_TIMEOUT, warning=LONG_TIMEOUT, final=LONG_TIMEOUT, total=3600.0
)
"""Agent time limits for matches that are timed by the wall clock.

They are high enough that a stalled machine does not cause a timeout.
"""
