"""Timers for the safety limits around sandboxed work."""

from __future__ import annotations

from collections.abc import Callable
from time import monotonic, process_time

Timer = Callable[[], float]
"""A function that returns the seconds counted since the timer was started."""
WAIT_STEP = 0.2
"""The longest time in seconds for which the main thread may wait for a lock, queue or future.

On Windows, Ctrl-C does not interrupt such a wait. On macOS, another thread may receive the signal.
"""


def wall_timer() -> Timer:
    began = monotonic()
    return lambda: monotonic() - began


def cpu_timer() -> Timer:
    """Start a timer that stands still while this process is suspended or waits for a core.

    Not every system can read another thread's CPU time, so the timer counts that of the whole
    process. It never runs ahead of the wall clock, however many threads are busy.
    """
    wall, began = wall_timer(), process_time()
    return lambda: min(wall(), process_time() - began)
