"""Management commands that the master process runs in a child, so they never delay scheduling."""

from __future__ import annotations

import logging
import os
import subprocess
import time
from abc import ABC, abstractmethod
from contextlib import suppress
from pathlib import Path

from tournament.core.logs.error_report import SAFE_ARGUMENTS
from tournament.processes import subprocesses

log = logging.getLogger(__name__)

_LOWEST_PRIORITY = 19
_KILL_TIMEOUT = 5.0  # A process that waits for a broken disk may not die at once.


class PeriodicCommand(ABC):
    """A `LoopTask` that runs one command at a time. The command must be safe to kill.

    Delays are in seconds. `interval` counts from the end of a run, or from the last time that the
    command was not due. `retry_delay` replaces it after a failure.
    """

    arguments: tuple[str, ...]
    has_lowest_priority = False

    def __init__(self, *, first_delay: float, interval: float, retry_delay: float) -> None:
        self._interval, self._retry_delay = interval, retry_delay
        self._next = time.monotonic() + first_delay
        self._child: subprocess.Popen[bytes] | None = None
        self._must_lower_priority = False

    def is_due(self) -> bool:
        return True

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
        if self._child is not None and self._must_lower_priority:
            self._must_lower_priority = not _lower_priority(self._child.pid)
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
                self._child = subprocesses.start(subprocesses.manage_command(*self.arguments))
                self._must_lower_priority = self.has_lowest_priority
        except OSError:
            self._next = time.monotonic() + self._retry_delay
            log.exception(
                "`manage.py %s` could not be started and will be retried",
                " ".join(self.arguments),
                extra=SAFE_ARGUMENTS,
            )


def _lower_priority(pid: int) -> bool:
    """Give a session leader the lowest CPU and I/O priority. Return False to be called again.

    Linux derives the idle I/O class from `SCHED_IDLE`. It may share the CPU between sessions first
    ("autogroup"), and lets ordinary users change only one session's share per 0.1 s.
    """
    with suppress(OSError):
        os.setpriority(os.PRIO_PROCESS, pid, _LOWEST_PRIORITY)
        os.sched_setscheduler(pid, os.SCHED_IDLE, os.sched_param(0))
    try:
        Path(f"/proc/{pid}/autogroup").write_text(str(_LOWEST_PRIORITY))
    except OSError as error:
        return not isinstance(error, BlockingIOError)
    return True
