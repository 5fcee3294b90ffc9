"""Measures a process's elapsed time, excluding the time that it spent waiting for a CPU.

When several matches share a machine, a runnable process may have to wait for a CPU. The program is
not responsible for that wait, but it is responsible for sleeping. The measured time is therefore
CPU time plus sleep time. The kernel counts both, so the process cannot manipulate them.
"""

from __future__ import annotations

import contextlib
import os
from time import monotonic


class Stopwatch:
    """Times the calls to one single-threaded process. Call `close` when finished.

    It measures plain wall-clock time if `exclude_cpu_wait` is false or the kernel provides no
    scheduler statistics.
    """

    def __init__(self, process: int, *, exclude_cpu_wait: bool = True) -> None:
        self._process = process
        self._last = 0.0, 0.0
        self._cpu_seconds: float | None = None
        self._file = -1
        if exclude_cpu_wait:
            with contextlib.suppress(OSError):
                self._file = os.open(f"/proc/{process}/schedstat", os.O_RDONLY | os.O_CLOEXEC)
        self.start()

    def start(self) -> None:
        self._cpu_seconds = None
        self._began = monotonic()
        self._worked_before, self._waited_before = self._counts()

    def seconds(self) -> float:
        """Return the seconds since `start`, excluding the time spent waiting for a CPU.

        The result is never below the CPU time used. Otherwise a wait that began before `start`
        could hide work, because the kernel records the whole wait when it ends.
        """
        worked, waited = self._counts()
        elapsed = monotonic() - self._began
        cpu_seconds = min(worked - self._worked_before, elapsed)
        return max(elapsed - (waited - self._waited_before), cpu_seconds)

    def is_exact(self) -> bool:
        """Return True if `seconds()` has subtracted all the time that the process waited for a CPU.

        The kernel records a wait only when the wait ends, so `seconds()` is too high during a wait.
        No wait can be missing if the process is not runnable, or if it has used CPU time since the
        previous call of this method. After a result of False, call this method again shortly.
        """
        if self._file < 0 or not self._is_ready_to_run():
            return True
        worked, before = self._counts()[0], self._cpu_seconds
        has_worked = before is not None and worked != before
        self._cpu_seconds = None if has_worked else worked
        return has_worked

    def _is_ready_to_run(self) -> bool:
        with contextlib.suppress(OSError), open(f"/proc/{self._process}/stat") as file:
            return file.read().rsplit(")", 1)[1].split()[0] == "R"
        return False

    def _counts(self) -> tuple[float, float]:
        """Return the process's total `(CPU seconds, seconds waiting for a CPU)` from `/proc`."""
        if self._file >= 0:
            try:
                worked, waited = os.pread(self._file, 100, 0).split()[:2]
                self._last = int(worked) / 1e9, int(waited) / 1e9
            except OSError, ValueError:
                return self._last  # The process has exited, so the last values are final.
        return self._last

    def close(self) -> None:
        if self._file >= 0:
            os.close(self._file)
            self._file = -1
