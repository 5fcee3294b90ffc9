"""A PyMW task that plays a job on the master's own machine and reports no progress."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from pacman_engine.job import play_job


def play(spec: Mapping[str, Any]) -> dict[str, Any]:
    """Play a job without a progress callback, which PyMW would pass to `play_job` itself.

    Each progress report switches threads, and those switches add about 8% to a match's CPU time.
    """
    return play_job(spec)
