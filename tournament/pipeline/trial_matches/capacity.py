"""The number of trial matches that may run without delaying other work or filling memory."""

from __future__ import annotations

import time
from collections import deque
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

from django.conf import settings

from tournament.core import memory
from tournament.core.background import work, work_queue
from tournament.domain.agents.models import Check
from tournament.pipeline.submissions.trials import has_tournament_jobs

from .computers import MAX_PAUSED

LOAD_FILE = Path("/proc/loadavg")
LOAD_SECONDS = 5.0
"""A core is idle only if it has been for this long, and not just between two jobs."""


class Slots(NamedTuple):
    """Limits on concurrent trial matches. `in_memory` limits running plus paused matches."""

    on_server: int
    may_use_lab: bool
    in_memory: int


def runnable_threads() -> int | None:
    """Return how many other threads on this machine are runnable, or None if unknown."""
    try:
        count = int(LOAD_FILE.read_text("ascii").split()[3].partition("/")[0])
    except OSError, IndexError, ValueError:
        return None
    return count - 1 if count else None


class Capacity:
    """Decides how many of the `workers` cores trial matches may use.

    During a tournament or practice, they get the idle cores, or one if none is idle. They never get
    a core that a running check needs.
    """

    def __init__(self, workers: int, has_practice: Callable[[], bool]) -> None:
        self._workers, self._has_practice = workers, has_practice
        self._loads: deque[tuple[float, int]] = deque()

    def slots(self, playing: int) -> Slots:
        """Return the current limits, given the number of trial matches `playing` on the server."""
        has_jobs = has_tournament_jobs()
        cores, is_shared = self._workers, has_jobs or self._has_practice()
        if is_shared:
            cores = max(1, cores - self._other_load(playing))
        else:
            self._loads.clear()
        running = Check.objects.filter(state=work.WorkState.RUNNING).defer("report")
        checks = sum(not work.is_abandoned(check) for check in running)
        in_memory = self._in_memory(self._workers if is_shared else 0)
        return Slots(max(0, min(cores, self._workers - checks, in_memory)), not has_jobs, in_memory)

    def _in_memory(self, jobs: int) -> int:
        """Return how many trial matches fit in memory beside `jobs` jobs and background tasks.

        Even if memory is short, there is assumed to be room for `MATCH_WORKERS` + 1 matches.
        """
        free = max(memory.live_matches(), self._workers + 1) - jobs
        if free - settings.WORKER_PROCESSES >= self._workers + MAX_PAUSED:
            return free
        large = (kind.model for kind in work_queue.worker_kinds() if kind.is_long_running)
        running = (model._default_manager.filter(state=work.WorkState.RUNNING) for model in large)
        return max(0, free - min(settings.WORKER_PROCESSES, sum(rows.count() for rows in running)))

    def _other_load(self, playing: int) -> int:
        now, threads = time.monotonic(), runnable_threads()
        # A tournament that has just started has not begun to load the cores.
        is_known = threads is not None and self._loads and self._loads[-1][0] > now - LOAD_SECONDS
        self._loads.append((now, (threads or 0) - playing if is_known else self._workers))
        while self._loads[0][0] < now - LOAD_SECONDS:
            self._loads.popleft()
        return max(0, *(load for _, load in self._loads))
