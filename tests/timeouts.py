"""Timeouts so generous that only broken code exceeds them, however busy the machine is."""

from __future__ import annotations

from pacman_engine.teams.limits import TimeLimits

PLENTY = 120.0
"""Seconds to wait for something that should finish immediately."""
PATIENT = TimeLimits(startup=PLENTY, move=PLENTY, warning=PLENTY, final=PLENTY, total=3600.0)
"""Time limits for matches that are timed in real seconds, which a stalled machine can use up."""
