"""Replacements for the clocks in `time`, all driven by the count of executed instructions."""

from __future__ import annotations

from collections.abc import Callable
from math import isnan
from typing import Any

from pymw_bridge.interpreter.constants import EPOCH

_MAX_SLEEP = 10**9  # Longer sleeps are cut to this many seconds.


class Clocks:
    """Implements the functions of the `time` module on a virtual clock.

    `now()` returns the time in nanoseconds, and `sleep(nanoseconds)` advances the clock.
    """

    def __init__(self, now: Callable[[], int], sleep: Callable[[int], None]) -> None:
        self._now = now
        self._sleep = sleep

    def functions(self) -> dict[str, Callable[..., Any]]:
        now = self._now

        def since_start() -> float:
            return now() / 1e9

        def wall() -> float:
            return EPOCH + now() / 1e9

        def wall_ns() -> int:
            return EPOCH * 10**9 + now()

        clocks = ("monotonic", "perf_counter", "process_time", "thread_time")
        return {
            **dict.fromkeys(clocks, since_start),
            **{f"{name}_ns": now for name in clocks},
            "time": wall,
            "time_ns": wall_ns,
            "clock_gettime": lambda clock: wall() if clock == 0 else since_start(),
            "clock_gettime_ns": lambda clock: wall_ns() if clock == 0 else now(),
            "sleep": self.sleep,
        }

    def sleep(self, seconds: float, /) -> None:
        """Advance the virtual clock. Sleeping counts towards the time limit like computing does."""
        if isnan(seconds):
            raise ValueError("Invalid value NaN (not a number)")
        if seconds < 0:
            raise ValueError("sleep length must be non-negative")
        self._sleep(int(min(seconds, _MAX_SLEEP) * 1e9))
