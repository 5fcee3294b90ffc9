"""Two interfaces in a row: what gets stuck in the first is run by the second."""

from __future__ import annotations

import logging
import math
import threading
import time
from collections.abc import Callable, Sequence
from typing import Any

from pymw_bridge.errors import WorkunitFailed
from pymw_bridge.interfaces.proxy_tasks import Leg, LegMaster, Legs
from pymw_bridge.options import get_interface
from pymw_bridge.task import Task

__all__ = ["FallbackInterface"]

_log = logging.getLogger(__name__)

_ROOM = 1 << 20  # all that waits, waits in the two inner masters
_PER_WORKER = 2  # of the second: a task that runs, and the next
_LOOKS = 4  # so often in `patience` seconds stuck tasks are looked for, ...
_LOOK_EVERY = 5.0  # ... and at least every so many seconds


class FallbackInterface:
    """Hands tasks to `first`; one that gets stuck there is cancelled and run by `second`.

    `first` says through `stalled(task, patience)` which tasks do not get on (see
    `interfaces.base`). A task that the first's hosts failed, though not by an error of its own
    (`WorkunitFailed`), moves too. `task.moved` then says why, its progress begins anew, and what
    the first finds out later counts no more; retries of the task stay with the second. Stuck
    tasks move as the second has room, so the first still has the others when it is back.

    Both are interfaces, or names of some, made with `workers`. A task must suit both of them.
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
            get_interface(one, workers=workers) if isinstance(one, str) else one
            for one in (first, second)
        ]
        self.durable = bool(getattr(self._inner[0], "durable", False))
        self._first, self._second = (LegMaster(one, remember=0) for one in self._inner)
        self._lock = threading.Lock()
        self._legs = Legs(self._moves)
        self._moved = 0
        self._with_second: set[Task] = set()
        self._news = threading.Event()
        self._closed = threading.Event()
        self._watcher: threading.Thread | None = None

    def attach(self, wake: Callable[[], None]) -> None:
        """See `interfaces.base`."""
        if callable(getattr(self._inner[0], "stalled", None)):
            self._watcher = threading.Thread(target=self._watch, name="pymw-fallback", daemon=True)
            self._watcher.start()

    def check_task(self, task: Task) -> None:
        """Refuse what one of the two refuses."""
        for interface in self._inner:
            if callable(getattr(interface, "check_task", None)):
                interface.check_task(task)

    def free_slots(self) -> int:
        """See `interfaces.base`."""
        return _ROOM

    def execute_batch(self, tasks: Sequence[Task]) -> None:
        """See `interfaces.base`."""
        for task in tasks:
            self.execute_task(task, None)

    def execute_task(self, task: Task, worker: Any) -> None:
        """Send a task to the first, or to the second if it was moved there before."""
        self._legs.begin(task, self._second if task.moved else self._first)

    def kill_task(self, task: Task) -> bool:
        """See `interfaces.base`."""
        return self._legs.kill(task)

    def get_status(self) -> dict[str, Any]:
        """What the two say, and how many tasks moved from one to the other."""
        first, second = (master.status()["interface"] for master in (self._first, self._second))
        return {"first": first, "second": second, "moved": self._moved}

    def close(self, force: bool = False) -> None:
        """See `interfaces.base`."""
        self._closed.set()
        self._news.set()
        if self._watcher is not None and self._watcher is not threading.current_thread():
            self._watcher.join()
        for master in (self._first, self._second):
            if force:
                master.leave()
            else:
                master.shutdown(wait=True)

    def _moves(self, task: Task, leg: Leg, error: BaseException) -> bool:
        """Whether a task that its hosts failed goes to the second."""
        if not isinstance(error, WorkunitFailed) or task.moved:
            return False
        self._turn_to_second(task, leg, error.message)
        return True

    def _watch(self) -> None:
        pause = min(_LOOK_EVERY, self._patience / _LOOKS)
        line: list[tuple[Task, Leg]] = []  # whose turn it is to be looked at stands last
        next_round, room = time.monotonic() + pause, 0.0
        while not self._closed.is_set():
            self._news.wait(max(0.0, next_round - time.monotonic()))
            self._news.clear()
            if time.monotonic() >= next_round:
                next_round = time.monotonic() + pause
                line = sorted(self._legs.under_way(), key=lambda x: (x[0].priority, -x[0].order))
                room = self._room()
            while line and len(self._with_second) < room and not self._closed.is_set():
                task, leg = line.pop()
                try:
                    if not task.moved and not leg.done():
                        self._move_if_stalled(task, leg)
                except Exception:
                    _log.exception("could not check whether %s is stuck; continuing", task.name)

    def _room(self) -> float:
        """How many tasks the second should have; any number if it does not tell its workers."""
        workers: float = self._second.status()["interface"].get("num_total_workers") or math.inf
        return _PER_WORKER * workers

    def _make_room(self, task: Any) -> None:
        self._with_second.discard(task)
        self._news.set()

    def _move_if_stalled(self, task: Task, leg: Leg) -> None:
        reason = self._inner[0].stalled(leg, self._patience)
        if reason and leg.cancel() and self._legs.end(task, leg):
            self._turn_to_second(task, leg, reason)

    def _turn_to_second(self, task: Task, leg: Leg, reason: str) -> None:
        _log.info("moving %s to the second interface: %s", task.name, reason)
        leg.outer = None
        task.moved = reason
        task.set_progress(0.0)
        with self._lock:
            self._moved += 1
        self._with_second.add(task)
        task.add_done_callback(self._make_room)
        self.execute_task(task, None)
