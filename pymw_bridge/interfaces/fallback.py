"""The `fallback` interface, which moves stuck tasks from one interface to a second one."""

from __future__ import annotations

import logging
import math
import threading
import time
from collections.abc import Callable, Sequence
from typing import Any

from pymw_bridge.errors import WorkunitFailed
from pymw_bridge.interfaces.proxy_tasks import ProxyMaster, ProxyTask, ProxyTasks
from pymw_bridge.options import get_interface
from pymw_bridge.task import Task

__all__ = ["FallbackInterface"]

_log = logging.getLogger(__name__)

_FREE_SLOTS = 1 << 20  # Effectively unlimited, because tasks queue in the two inner masters.
_TASKS_PER_WORKER = 2  # Tasks per worker of the second interface: one running and one queued.
_CHECKS_PER_TIMEOUT = 4  # Number of checks for stuck tasks per `patience` seconds.
_MAX_CHECK_INTERVAL = 5.0  # Maximum seconds between checks for stuck tasks.


class FallbackInterface:
    """Runs tasks on the `first` interface, and moves stuck tasks to the `second` interface.

    A task is stuck if `first.stalled(task, patience)` reports it (see `interfaces.base`), or if it
    fails with `WorkunitFailed`. The task is then cancelled on the first interface, its progress is
    reset, and `task.moved` gives the reason. A late result from the first interface is ignored, and
    any retries of the task run on the second interface.

    Stalled tasks move only when the second interface has capacity, so the first interface still has
    the remaining tasks if it recovers.

    `first` and `second` are interface objects or names. An interface given by name is created with
    `workers` workers. A task is rejected at submission if either interface cannot run it.
    """

    own_deadlines = True

    def __init__(
        self,
        first: Any = "boinc",
        second: Any = "multicore",
        *,
        patience: float = 600.0,
        workers: int = 1,
    ) -> None:
        self._patience = patience
        self._inner = [
            get_interface(inner, workers=workers) if isinstance(inner, str) else inner
            for inner in (first, second)
        ]
        self.durable = bool(getattr(self._inner[0], "durable", False))
        self._first, self._second = (ProxyMaster(inner, remember=0) for inner in self._inner)
        self._lock = threading.Lock()
        self._proxies = ProxyTasks(self._move_if_failed)
        self._moved = 0
        self._with_second: set[Task] = set()
        self._wake_watcher = threading.Event()
        self._closed = threading.Event()
        self._watcher: threading.Thread | None = None

    @property
    def second(self) -> ProxyMaster:
        """The second interface's master, for tasks that must skip the first interface."""
        return self._second

    @property
    def trouble(self) -> str:
        return str(getattr(self._inner[0], "trouble", ""))

    def attach(self, wake: Callable[[], None]) -> None:
        """Start a thread that watches the primary interface (`first`) for stuck tasks."""
        if callable(getattr(self._inner[0], "stalled", None)):
            self._watcher = threading.Thread(target=self._watch, name="pymw-fallback", daemon=True)
            self._watcher.start()

    def check_task(self, task: Task) -> None:
        """Raise an exception if either of the two interfaces rejects the task."""
        for interface in self._inner:
            if callable(getattr(interface, "check_task", None)):
                interface.check_task(task)

    def free_slots(self) -> int:
        return _FREE_SLOTS

    def execute_batch(self, tasks: Sequence[Task]) -> None:
        for task in tasks:
            self.execute_task(task, None)

    def execute_task(self, task: Task, worker: Any) -> None:
        self._proxies.begin(task, self._second if task.moved else self._first)

    def kill_task(self, task: Task) -> bool:
        return self._proxies.kill(task)

    def get_status(self) -> dict[str, Any]:
        """Return the status of both interfaces and the number of tasks that were moved."""
        first, second = (master.status()["interface"] for master in (self._first, self._second))
        return {"first": first, "second": second, "moved": self._moved}

    def close(self, force: bool = False) -> None:
        self._closed.set()
        self._wake_watcher.set()
        if self._watcher is not None and self._watcher is not threading.current_thread():
            self._watcher.join()
        for master in (self._first, self._second):
            if force:
                master.leave()
            else:
                master.shutdown(wait=True)

    def _move_if_failed(self, task: Task, proxy: ProxyTask, error: BaseException) -> bool:
        """Move a task that failed with `WorkunitFailed`. Return True if it moved."""
        if not isinstance(error, WorkunitFailed) or task.moved:
            return False
        self._move_to_second(task, proxy, error.message)
        return True

    def _watch(self) -> None:
        pause = min(_MAX_CHECK_INTERVAL, self._patience / _CHECKS_PER_TIMEOUT)
        # Sorted so that the next task to check is last.
        candidates: list[tuple[Task, ProxyTask]] = []
        next_round, capacity = time.monotonic() + pause, 0.0
        while not self._closed.is_set():
            self._wake_watcher.wait(max(0.0, next_round - time.monotonic()))
            self._wake_watcher.clear()
            if time.monotonic() >= next_round:
                next_round = time.monotonic() + pause
                candidates = sorted(
                    self._proxies.active(), key=lambda x: (x[0].priority, -x[0].order)
                )
                capacity = self._second_capacity()
            while candidates and len(self._with_second) < capacity and not self._closed.is_set():
                task, proxy = candidates.pop()
                try:
                    if not task.moved and not proxy.done():
                        self._move_if_stalled(task, proxy)
                except Exception:
                    _log.exception("could not check whether %s is stuck; continuing", task.name)

    def _second_capacity(self) -> float:
        """Return how many tasks the second interface should hold at a time.

        There is no limit if that interface does not report its number of workers.
        """
        workers: float = self._second.status()["interface"].get("num_total_workers") or math.inf
        return _TASKS_PER_WORKER * workers

    def _release_slot(self, task: Any) -> None:
        self._with_second.discard(task)
        self._wake_watcher.set()

    def _move_if_stalled(self, task: Task, proxy: ProxyTask) -> None:
        reason = self._inner[0].stalled(proxy, self._patience)
        if reason and proxy.cancel() and self._proxies.end(task, proxy):
            self._move_to_second(task, proxy, reason)

    def _move_to_second(self, task: Task, proxy: ProxyTask, reason: str) -> None:
        _log.info("moving %s to the second interface: %s", task.name, reason)
        proxy.outer = None
        task.moved = reason
        task.set_progress(0.0)
        with self._lock:
            self._moved += 1
        self._with_second.add(task)
        task.add_done_callback(self._release_slot)
        self.execute_task(task, None)
