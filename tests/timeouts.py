"""Times that only what is broken takes, on however busy a machine."""

from __future__ import annotations

from pacman_engine.teams.limits import TimeLimits

PLENTY = 120.0
"""Seconds for what should be done at once."""
PATIENT = TimeLimits(startup=PLENTY, move=PLENTY, warning=PLENTY, final=PLENTY, total=3600.0)
"""For matches in the seconds of a machine, of which a pause of it takes some."""
