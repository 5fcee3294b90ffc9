"""Registry of a master's unfinished tasks and the workunits that compute them."""

from __future__ import annotations

import itertools
import threading
from collections.abc import Callable, Collection, Iterable, Sequence
from typing import Protocol

from pymw_bridge.errors import WorkunitFailed
from pymw_bridge.task import Task

__all__ = ["OpenTasks"]


class _HasId(Protocol):
    """Any object with an `id` that represents a task remotely, such as a workunit."""

    @property
    def id(self) -> int: ...


class OpenTasks:
    """Thread-safe registry of tasks, from submission until they are completed or dropped.

    The `work_available` event is set whenever the PyMW interface's background thread has work to
    do.

    The optional callback `rescue` takes over a task that no host is allowed to compute, or that the
    hosts have failed to compute. Without the callback, the task fails.
    """

    def __init__(self, rescue: Callable[[Task], None] | None = None) -> None:
        self.work_available = threading.Event()
        self._rescue = rescue
        self._lock = threading.Lock()
        self._new: list[Task] = []
        self._workunit_of: dict[Task, int] = {}  # 0 if the task has no workunit yet
        self._task_of: dict[int, Task] = {}
        self._dropped: dict[int, None] = {}

    def __len__(self) -> int:
        return len(self._workunit_of)

    def add(self, tasks: Sequence[Task]) -> None:
        """Register tasks that need workunits.

        A task that was already cancelled is handed back to the master immediately, because `drop`
        will never be called for it.
        """
        late = []
        with self._lock:
            for task in tasks:
                self._workunit_of[task] = 0
                if task.state.terminal:
                    del self._workunit_of[task]
                    late.append(task)
                else:
                    self._new.append(task)
        self.work_available.set()
        for task in late:
            task.give_back()

    def requeue_at_front(self, tasks: Iterable[Task]) -> None:
        with self._lock:
            self._new = [task for task in tasks if task in self._workunit_of] + self._new

    def take_new(self, limit: int) -> list[Task]:
        """Remove and return up to `limit` tasks that need a workunit, in order."""
        with self._lock:
            taken, self._new = self._new[:limit], self._new[limit:]
            return [task for task in taken if task in self._workunit_of]

    def bind(self, task: Task, workunit: _HasId) -> None:
        """Record that this workunit computes the task.

        Tasks with the same `Task.key` share a workunit, so the workunit may be marked for
        cancellation because an earlier task was dropped. That mark is removed.

        If `task` itself has been dropped and no other task uses the workunit, the workunit is
        marked for cancellation.
        """
        with self._lock:
            if task in self._workunit_of:
                self._workunit_of[task] = workunit.id
                self._task_of[workunit.id] = task
                self._dropped.pop(workunit.id, None)
            elif workunit.id not in self._task_of:
                self._dropped[workunit.id] = None

    def renew(self, task: Task) -> None:
        """Detach the task from a workunit that will give it no outcome, and queue it again."""
        with self._lock:
            number = self._workunit_of.get(task)
            if not number:
                return
            if self._task_of.get(number) is task:
                del self._task_of[number]
            self._workunit_of[task] = 0
            self._new.append(task)
        self.work_available.set()

    def drop(self, task: Task) -> bool:
        """Remove a task and mark its workunit for cancellation. Return False if unknown."""
        with self._lock:
            number = self._workunit_of.pop(task, None)
            # Another task with the same key may have reattached to the workunit in the meantime.
            if number and self._task_of.get(number) is task:
                del self._task_of[number]
                self._dropped[number] = None
        self.work_available.set()
        return number is not None

    def dropped(self, limit: int) -> list[int]:
        """Return up to `limit` IDs of workunits to cancel. They stay listed until `ended`."""
        with self._lock:
            return list(itertools.islice(self._dropped, limit))

    def ended(self, workunits: Iterable[int]) -> None:
        """Record that these workunits are cancelled, so that `dropped()` omits them."""
        with self._lock:
            for number in workunits:
                self._dropped.pop(number, None)

    def settle(self, task: Task) -> bool:
        """Unregister a task before completing it. Return False if it was already dropped."""
        with self._lock:
            number = self._workunit_of.pop(task, None)
            if number and self._task_of.get(number) is task:
                del self._task_of[number]
            return number is not None

    def fail(self, task: Task, error: BaseException) -> None:
        """Fail a task for which the hosts produced no result.

        If the error is WorkunitFailed and the registry has a `rescue` callback, pass the task to
        that callback instead.
        """
        if isinstance(error, WorkunitFailed) and self._rescue is not None:
            self._rescue(task)
        else:
            task.task_finished(error)

    def workunit_of(self, task: Task) -> int:
        return self._workunit_of.get(task, 0)

    def known(self, workunits: Collection[int]) -> dict[int, Task]:
        with self._lock:
            return {n: task for n in workunits if (task := self._task_of.get(n)) is not None}

    def workunits(self) -> list[int]:
        """Return the IDs of all workunits that have a task, in the order of linking."""
        with self._lock:
            return list(self._task_of)
