"""Management commands that the master process runs in a child, so they never delay scheduling."""

from __future__ import annotations

import logging
import os
import subprocess
import time
from abc import ABC, abstractmethod
from contextlib import suppress

from tournament.core.logs.error_report import SAFE_ARGUMENTS
from tournament.processes import subprocesses

log = logging.getLogger(__name__)

_LOWEST_PRIORITY = 19
_KILL_TIMEOUT = 5.0  # A process that waits for a broken disk may not die at once.


class PeriodicCommand(ABC):
    """A `LoopTask` that regularly runs a command in a child process, which must be safe to kill.

    Delays are in seconds. `interval` counts from the end of a run, or from the last time that the
    command was not due. `retry_delay` replaces it after a failure.
    """

    activity: str
    arguments: tuple[str, ...]
    has_lowest_priority = False

    def __init__(self, *, first_delay: float, interval: float, retry_delay: float) -> None:
        self._interval, self._retry_delay = interval, retry_delay
        self._next = time.monotonic() + first_delay
        self._child: subprocess.Popen[bytes] | None = None

    def is_due(self) -> bool:
        return True

    def command(self) -> list[str]:
        return subprocesses.manage_command(*self.arguments)

    @abstractmethod
    def report_failure(self, status: int) -> bool:
        """Log a run's non-zero exit status. Return False if the run needs no retry."""

    def step(self) -> bool:
        if self._child is None:
            if time.monotonic() >= self._next:
                self._start_if_due()
        elif (status := self._child.poll()) is not None:
            self._child = None
            must_retry = status != 0 and self.report_failure(status)
            self._next = time.monotonic() + (self._retry_delay if must_retry else self._interval)
        return False

    def close(self) -> None:
        if self._child is not None:
            self._child.kill()
            with suppress(subprocess.TimeoutExpired):
                self._child.wait(_KILL_TIMEOUT)

    def _start_if_due(self) -> None:
        self._next = time.monotonic() + self._interval
        try:
            if self.is_due():
                start = _start_idle if self.has_lowest_priority else subprocesses.start
                self._child = start(self.command())
        except OSError:
            self._next = time.monotonic() + self._retry_delay
            log.exception(
                "`manage.py %s` could not be started and will be retried",
                " ".join(self.arguments),
                extra=SAFE_ARGUMENTS,
            )


def _start_idle(argv: list[str]) -> subprocess.Popen[bytes]:
    """Start a child with the lowest CPU priority. Linux then gives it idle I/O priority too."""
    child = subprocesses.start(argv, nice=_LOWEST_PRIORITY)
    with suppress(OSError):
        os.sched_setscheduler(child.pid, os.SCHED_IDLE, os.sched_param(0))
    return child
