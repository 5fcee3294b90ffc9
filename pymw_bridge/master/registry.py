"""A master's record of its tasks: the unfinished ones, an index by key, and counts by state."""

from __future__ import annotations

from collections import Counter, deque
from weakref import WeakValueDictionary

from pymw_bridge.task import Task, TaskState

__all__ = ["TaskRegistry"]

_UNSUCCESSFUL = frozenset({TaskState.FAILED, TaskState.CANCELLED})


class TaskRegistry:
    """Registry of a master's tasks. The registry is falsy once all tasks have ended.

    Up to `remember` of the most recently ended tasks with keys are kept, so that `find` can still
    return them. Only the `live` property is thread-safe.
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
        """The tasks whose futures are not resolved yet, in order of submission."""
        return list(self._live)

    def find(self, key: str | None) -> Task | None:
        """Return the task with this key, or None if it is unknown, failed or cancelled."""
        known = self._keyed.get(key) if key is not None else None
        return None if known is None or known.state in _UNSUCCESSFUL else known

    def add(self, task: Task) -> None:
        self._live[task] = None
        if task.key is not None:
            self._keyed[task.key] = task

    def mark_done(self, task: Task) -> None:
        del self._live[task]
        self._ended[task.state] += 1
        if task.key is not None:
            self._remembered.append(task)

    def counts(self) -> dict[TaskState, int]:
        counts = Counter(task.state for task in self._live)
        counts.update(self._ended)
        return {state: counts[state] for state in TaskState}
