"""Periodic pruning, in a child of the master process so that it never delays scheduling."""

from __future__ import annotations

import logging
import subprocess
import time

from tournament.processes import subprocesses

log = logging.getLogger(__name__)

FIRST_DELAY = 600.0  # seconds after the master has started
INTERVAL = 1800.0  # seconds between the end of one run and the start of the next


class PeriodicPruning:
    """Starts `manage.py prune --periodic` every `INTERVAL` seconds. This is a `LoopTask`."""

    def __init__(self) -> None:
        self._next = time.monotonic() + FIRST_DELAY
        self._child: subprocess.Popen[bytes] | None = None

    def step(self) -> bool:
        if self._child is not None:
            if (status := self._child.poll()) is not None:
                if status:
                    log.error("Pruning failed (exit status %s) and will be retried", status)
                self._child, self._next = None, time.monotonic() + INTERVAL
        elif time.monotonic() >= self._next:
            self._next = time.monotonic() + INTERVAL
            try:
                self._child = subprocesses.start(subprocesses.manage_command("prune", "--periodic"))
            except OSError:
                log.exception("Pruning could not be started and will be retried")
        return False

    def close(self) -> None:
        """Stop a run that is in progress. Pruning can be killed at any time."""
        if self._child is not None:
            self._child.kill()
            self._child.wait()
