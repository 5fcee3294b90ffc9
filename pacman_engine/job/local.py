"""A PyMW task that plays a job on the master's own machine and reports no progress."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from pacman_engine.job import play_job


def play(spec: Mapping[str, Any]) -> dict[str, Any]:
    """Call `play_job` through this wrapper, so that PyMW passes it no progress callback.

    Each progress report costs CPU time, because it switches threads.
    """
    return play_job(spec)
