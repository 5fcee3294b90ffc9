"""Tasks of one master that run in another: a leg stands there for each."""

from __future__ import annotations

import threading
from collections.abc import Callable
from concurrent.futures import Future
from functools import partial
from typing import Any

from pymw_bridge.master import Master
from pymw_bridge.task import Task, TaskState

__all__ = ["Leg", "LegMaster", "Legs"]


class Leg(Task):
    """A task of an inner master; `outer` hears of its start and its progress."""

    outer: Task | None = None

    def task_started(self) -> None:
        super().task_started()
        if self.outer is not None:
            self.outer.task_started()

    def set_progress(self, ratio: float) -> None:
        super().set_progress(ratio)
        if self.outer is not None:
            self.outer.set_progress(ratio)


class LegMaster(Master):
    """Makes legs."""

    task_class = Leg


class Legs:
    """The legs of tasks until these are settled or killed. Thread-safe.

    `sees_to(task, leg, error)` is asked when a leg has failed: True = the task is not to fail.
    """

    def __init__(
        self, sees_to: Callable[[Task, Leg, BaseException], bool] = lambda *failure: False
    ) -> None:
        self._sees_to = sees_to
        self._lock = threading.Lock()
        self._legs: dict[Task, Leg] = {}

    def begin(self, task: Task, master: LegMaster) -> None:
        """Run a task in that master; what it refuses fails the task."""
        try:
            leg = self._begun(task, master)
        except Exception as error:
            task.task_finished(error)
            return
        if leg is None:
            task.give_back()
        else:
            self._follow(task, leg)

    def kill(self, task: Task) -> bool:
        """Stop a task's leg and take over its output; False if it has none."""
        with self._lock:
            leg = self._legs.pop(task, None)
        if leg is None or not leg.cancel():
            return False
        task.set_output(leg.stdout, leg.stderr)
        return True

    def end(self, task: Task, leg: Leg) -> bool:
        """No longer is this the task's leg; False if it was not: whoever ended it sees to it."""
        with self._lock:
            if self._legs.get(task) is not leg:
                return False
            del self._legs[task]
            return True

    def under_way(self) -> list[tuple[Task, Leg]]:
        """All tasks that have a leg now."""
        with self._lock:
            return list(self._legs.items())

    def _begun(self, task: Task, master: LegMaster) -> Leg | None:
        """A leg for the task; None if it was cancelled and `kill` has not found it here."""
        leg = _submit(task, master)
        if leg.outer is not None and leg.cancel():  # of a task with this key, just being cancelled
            leg = _submit(task, master)
        leg.outer = task
        with self._lock:
            self._legs[task] = leg
            cancelled = task.state is TaskState.CANCELLED
        if not cancelled or not self.end(task, leg):
            return leg
        leg.cancel()
        return None

    def _follow(self, task: Task, leg: Leg) -> None:
        """Pass on what a leg tells; it may have begun, or ended, or moved away, already."""
        if leg.outer is not None and leg.state not in (TaskState.QUEUED, TaskState.SENT):
            task.task_started()
            task.set_progress(leg.progress)
        leg.add_done_callback(partial(self._ended, task))

    def _ended(self, task: Task, leg: Future[Any]) -> None:
        if leg.cancelled() or not isinstance(leg, Leg) or not self.end(task, leg):
            return
        error = leg.exception()
        if error is not None and self._sees_to(task, leg, error):
            return
        task.set_output(leg.stdout, leg.stderr)
        task.task_finished(error, None if error else leg.result())


def _submit(task: Task, master: LegMaster) -> Leg:
    leg = master.submit_call(task.call, priority=task.priority, timeout=task.timeout, key=task.key)
    if not isinstance(leg, Leg):
        raise TypeError("the inner master must return Leg tasks")
    return leg
