"""A master's record of the workers whose tasks fail, and of how long each must back off ("rest").

One failure does not show whether the worker or the task is at fault. The worker always backs off,
because a broken worker fails quickly and would otherwise take most tasks. A worker is reported as
faulty only if the error can have no other cause, or once the same task has succeeded elsewhere.
"""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import Protocol

from pymw_bridge.errors import TaskError
from pymw_bridge.task import Workers

__all__ = ["WorkerHealth"]

_log = logging.getLogger(__name__)

MIN_REST, MAX_REST = 5.0, 60.0
"""Seconds of rest after a worker's first failure, and the limit up to which they double."""
_MEMORY_SECONDS = 600.0
"""Seconds after which a failure is forgotten, because its worker may no longer exist."""
_MAX_REASON_LENGTH = 300


class _Task(Protocol):
    workers: Workers


@dataclass(slots=True)
class _Failures:
    host: str
    reason: str = ""
    is_proven: bool = False
    rest: float = 0.0
    rests_until: float = 0.0


class WorkerHealth:
    """Tracks which workers fail tasks. Thread-safe, so the masters of one process can share it.

    `machine_cause(error)` returns a description if only the machine can have caused the error, and
    otherwise "". The program must call `accept` or `reject` for each result.
    """

    def __init__(self, machine_cause: Callable[[TaskError], str] = lambda error: "") -> None:
        self._machine_cause = machine_cause
        self._lock = threading.RLock()
        self._failures: dict[str, _Failures] = {}

    def record_error(self, task: _Task, error: TaskError) -> None:
        cause = self._machine_cause(error)
        self._record(task, cause or f"{error.exc_type}: {error.message}", is_proven=bool(cause))

    def reject(self, task: _Task, reason: str) -> None:
        """Count a wrong or missing result against the task's current worker."""
        self._record(task, reason, is_proven=False)

    def accept(self, *tasks: _Task) -> None:
        """Record a success, and blame the workers that failed earlier attempts at the same work.

        `tasks` are all the attempts, on any master, with the successful one last.
        """
        with self._lock:
            for task in tasks:
                for worker in task.workers.failed:
                    if found := self._failures.get(worker.name):
                        self._prove(found)
            if worker_now := tasks[-1].workers.current:
                self._clear(worker_now.name, worker_now.host)

    def is_failing(self, worker: str) -> bool:
        return worker in self._recent()

    def rest_left(self, worker: str) -> float:
        found = self._failures.get(worker)
        return max(0.0, found.rests_until - time.monotonic()) if found else 0.0

    def faulty_hosts(self) -> dict[str, str]:
        """Map each machine with a worker that is known to be faulty to the failure's reason."""
        return {one.host: one.reason for one in self._recent().values() if one.is_proven}

    def forget(self) -> None:
        self._failures = {}

    def _recent(self) -> dict[str, _Failures]:
        earliest = time.monotonic() - _MEMORY_SECONDS
        with self._lock:
            kept = {name: one for name, one in self._failures.items() if one.rests_until > earliest}
            self._failures = kept
            return dict(kept)

    def _record(self, task: _Task, reason: str, *, is_proven: bool) -> None:
        with self._lock:
            worker, task.workers.current = task.workers.current, None
            if worker is None:
                return
            task.workers.failed.append(worker)
            found = self._failures.setdefault(worker.name, _Failures(worker.host))
            found.reason = " ".join(reason.split())[:_MAX_REASON_LENGTH]
            if not self.rest_left(worker.name):  # Tasks that ran side by side count as one.
                found.rest = min(MAX_REST, max(MIN_REST, 2 * found.rest))
                found.rests_until = time.monotonic() + found.rest
            if is_proven:
                self._prove(found)

    def _prove(self, found: _Failures) -> None:
        if not found.is_proven:
            _log.warning("tasks fail on %s and go elsewhere: %s", found.host, found.reason)
        found.is_proven = True

    def _clear(self, worker: str, host: str) -> None:
        """Forget the failures of a worker that has succeeded, unless it is still backing off.

        Also forget old failures on its host. Their workers must be gone, or they would have failed
        again.
        """
        earliest = time.monotonic() - MAX_REST
        for name, found in list(self._failures.items()):
            is_replaced = found.host == host and found.rests_until < earliest
            if is_replaced or (name == worker and not self.rest_left(name)):
                del self._failures[name]
                if found.is_proven:
                    _log.warning("tasks succeed on %s again", host)
