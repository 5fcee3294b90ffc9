"""The priority queue of waiting tasks, and the deadlines of running tasks."""

from __future__ import annotations

import heapq
import time
from weakref import WeakKeyDictionary

from pymw_bridge.task import Task, TaskState

__all__ = ["Backlog", "Deadlines"]

_MIN_SWEEP_SIZE = 64


class Backlog:
    """Queue of waiting tasks, ordered by descending priority and then by submission.

    Tasks that have left the QUEUED state, such as cancelled ones, are skipped. Not thread-safe.
    """

    def __init__(self) -> None:
        self._heap: list[tuple[float, int, Task]] = []

    def push(self, task: Task) -> None:
        """Add a task. A requeued task regains its original position."""
        heapq.heappush(self._heap, (-task.priority, task.order, task))

    def pop(self) -> Task | None:
        while self._heap:
            task = heapq.heappop(self._heap)[2]
            if task.state is TaskState.QUEUED:
                return task
        return None

    def in_order(self) -> list[Task]:
        return [task for _, _, task in sorted(self._heap) if task.state is TaskState.QUEUED]

    def remove(self, task: Task) -> None:
        self._heap.remove((-task.priority, task.order, task))
        heapq.heapify(self._heap)

    def __bool__(self) -> bool:
        while self._heap and self._heap[0][2].state is not TaskState.QUEUED:
            heapq.heappop(self._heap)
        return bool(self._heap)


class Deadlines:
    """The monotonic times at which running attempts time out. Not thread-safe."""

    def __init__(self) -> None:
        self._heap: list[tuple[float, int, int, Task]] = []
        self._sweep_threshold = _MIN_SWEEP_SIZE
        # The deadline of each task's latest start.
        self._deadline_of: WeakKeyDictionary[Task, float] = WeakKeyDictionary()

    def add(self, task: Task, seconds: float) -> None:
        """Set a deadline for the task's current attempt, `seconds` from now."""
        if len(self._heap) >= self._sweep_threshold:
            self._sweep()
        deadline = time.monotonic() + seconds
        self._deadline_of[task] = deadline
        heapq.heappush(self._heap, (deadline, task.order, task.attempts, task))

    def next_in(self) -> float | None:
        """Return the seconds until the next deadline, or None if there is no deadline."""
        self._drop_stale()
        return max(0.0, self._heap[0][0] - time.monotonic()) if self._heap else None

    def pop_due(self) -> list[Task]:
        """Remove and return the tasks that are still running past their deadline."""
        due = []
        now = time.monotonic()
        self._drop_stale()
        while self._heap and self._heap[0][0] <= now:
            due.append(heapq.heappop(self._heap)[3])
            self._drop_stale()
        return due

    def _sweep(self) -> None:
        """Drop the deadlines of ended attempts, so that their results can be garbage-collected."""
        self._heap = [item for item in self._heap if self._is_running(item)]
        heapq.heapify(self._heap)
        self._sweep_threshold = max(_MIN_SWEEP_SIZE, 2 * len(self._heap))

    def _drop_stale(self) -> None:
        while self._heap and not self._is_running(self._heap[0]):
            heapq.heappop(self._heap)

    def _is_running(self, item: tuple[float, int, int, Task]) -> bool:
        """Return True if a deadline's attempt is still running and has not been restarted.

        `item` starts with the deadline and ends with the attempt number and the task. A pool can
        restart a task under the same attempt number, so the deadline is also compared with the
        task's current deadline.
        """
        deadline, _, attempt, task = item
        begun = task.state is TaskState.RUNNING and task.attempts == attempt
        return begun and self._deadline_of.get(task) == deadline
