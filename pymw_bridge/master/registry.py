"""The tasks of a master: which have not ended, which a key finds again, how the others ended."""

from __future__ import annotations

from collections import Counter, deque
from weakref import WeakValueDictionary

from pymw_bridge.task import Task, TaskState

__all__ = ["Roll"]

_IN_VAIN = frozenset({TaskState.FAILED, TaskState.CANCELLED})


class Roll:
    """A master's list of its tasks; false when all have ended. Not thread-safe, but for `live`.

    `remember`: so many ended tasks with keys are kept, so that the key finds them again.
    """

    def __init__(self, remember: int) -> None:
        self._live: dict[Task, None] = {}
        self._keyed: WeakValueDictionary[str, Task] = WeakValueDictionary()
        self._remembered: deque[Task] = deque(maxlen=remember)
        self._ended: Counter[TaskState] = Counter()

    def __bool__(self) -> bool:
        return bool(self._live)

    @property
    def live(self) -> list[Task]:
        """Tasks whose ends are not known yet, in the order of submission."""
        return list(self._live)

    def find(self, key: str | None) -> Task | None:
        """The task with this key, unless there is none or it ended in vain."""
        known = self._keyed.get(key) if key is not None else None
        return None if known is None or known.state in _IN_VAIN else known

    def add(self, task: Task) -> None:
        """A task was submitted."""
        self._live[task] = None
        if task.key is not None:
            self._keyed[task.key] = task

    def strike(self, task: Task) -> None:
        """The end of a task is known."""
        del self._live[task]
        self._ended[task.state] += 1
        if task.key is not None:
            self._remembered.append(task)

    def counts(self) -> dict[TaskState, int]:
        """Numbers of tasks, of those that have ended, too, by state."""
        counts = Counter(task.state for task in self._live)
        counts.update(self._ended)
        return {state: counts[state] for state in TaskState}
