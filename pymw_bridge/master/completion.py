"""Task completion: retries, cancellation, and saving results to the journal.

Each attempt and each task ends exactly once. A result is written to the journal before callers can
see it.
"""

from __future__ import annotations

import itertools
import logging
import queue
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import Future
from typing import Any

from pymw_bridge.child.error_info import error_code
from pymw_bridge.errors import TaskError
from pymw_bridge.journal import Entry, Journal
from pymw_bridge.master.journal_writer import JournalWriter
from pymw_bridge.task import TRANSITIONS, Task, TaskState

__all__ = ["Completion", "in_completion_order"]

_log = logging.getLogger(__name__)


class Completion:
    """Handles the end of each attempt at a task, by retrying the task or resolving its future.

    Thread-safe.

    `lock` is the master's lock, and is held during both callbacks. `on_retry` receives a task that
    must be queued again. `on_done` receives a task whose future has been resolved.
    """

    def __init__(
        self,
        lock: threading.RLock,
        journal: Journal | None,
        on_retry: Callable[[Task], None],
        on_done: Callable[[Task], None],
    ) -> None:
        self._lock: Any = lock
        self._journal_writer = JournalWriter(journal) if journal is not None else None
        self._on_retry = on_retry
        self._on_done = on_done
        self._numbers = itertools.count(1)

    def settle(self, task: Task, error: BaseException | None, value: Any = None) -> None:
        """Record an attempt's outcome, and retry or complete the task.

        The outcome is ignored unless the task is in the SENT or RUNNING state.
        """
        with self._lock:
            if not task.state.in_flight:
                _log.debug("ignoring a late result for %s", task.name)
                return
            if error is not None and task.attempts <= task.retries:
                _log.info("%s failed (%s) on attempt %d; retrying", task.name, error, task.attempts)
                task.move(TaskState.QUEUED)
                self._on_retry(task)
                return
            task.times.finished = time.time()
            storing = error is None and self._journal_writer is not None and task.key is not None
            task.move(_state_after(error, storing))
        if storing:
            self._store(task, value)
        else:
            self._resolve(task, error=error, value=value)

    def requeue_unstarted(self, task: Task) -> None:
        """Requeue a task that the interface did not start, without counting the attempt.

        Do nothing unless the task is in the SENT or RUNNING state.
        """
        with self._lock:
            if task.state.in_flight:
                task.attempts -= 1
                task.move(TaskState.QUEUED)
                self._on_retry(task)

    def restore(self, task: Task, entry: Entry) -> None:
        """Resolve the future of a FINISHED task with the result that an earlier run saved."""
        task.set_output(entry.stdout, entry.stderr)
        task.times.started = entry.started
        self._resolve(task, value=entry.value)

    def withdraw(self, task: Task, state: TaskState) -> TaskState | None:
        """Change a task's state to CANCELLED, or to LEFT for a later master to resume.

        Return the previous state. Return None if that state does not allow the change, for example
        because the task has ended. After a successful change, call `Completion.drop` to notify the
        callers that wait for the task.
        """
        with self._lock:
            was = task.state
            if state not in TRANSITIONS[was]:
                return None
            task.move(state)
            return was

    def drop(self, task: Task) -> None:
        """Cancel a task's future, and notify the callers that are waiting for the task.

        Call this only after `Completion.withdraw` has changed the task's state to CANCELLED or
        LEFT.
        """
        task.completion_order = next(self._numbers)
        task.times.finished = time.time()
        Future.cancel(task)
        task.set_running_or_notify_cancel()
        self._notify_done(task)

    def close(self) -> None:
        """Block until all pending results have been written to the journal."""
        if self._journal_writer is not None:
            self._journal_writer.close()

    def _store(self, task: Task, value: Any) -> None:
        if task.key is None or self._journal_writer is None:
            raise RuntimeError("storing a task requires a key and a journal")
        entry = Entry(
            task.key, value, task.stdout, task.stderr, task.times.started, task.times.finished
        )
        self._journal_writer.put(entry, lambda: self._stored(task, value))

    def _stored(self, task: Task, value: Any) -> None:
        with self._lock:
            task.move(TaskState.FINISHED)
        self._resolve(task, value=value)

    def _resolve(self, task: Task, error: BaseException | None = None, value: Any = None) -> None:
        """Resolve the future. No other thread can do so, because the task's state is final."""
        task.completion_order = next(self._numbers)
        if task.times.finished is None:
            task.times.finished = time.time()
        if error is None:
            task.progress = 1.0
            task.set_result(value)
        else:
            task.set_exception(_as_task_error(task, error))
        self._notify_done(task)

    def _notify_done(self, task: Task) -> None:
        with self._lock:
            self._on_done(task)


def in_completion_order(tasks: Iterable[Task], timeout: float | None) -> Iterator[Task]:
    """Return an iterator that yields the tasks as they end. See `Master.as_completed`."""
    chosen = dict.fromkeys(tasks)
    arrivals: queue.SimpleQueue[Task] = queue.SimpleQueue()
    for task in sorted(chosen, key=lambda task: task.completion_order):
        task.add_done_callback(lambda done, task=task: arrivals.put(task))  # type: ignore[misc]
    return _iter_arrivals(arrivals, len(chosen), timeout)


def _iter_arrivals(
    arrivals: queue.SimpleQueue[Task], number: int, timeout: float | None
) -> Iterator[Task]:
    end = None if timeout is None else time.monotonic() + timeout
    for left in range(number, 0, -1):
        try:
            yield arrivals.get(timeout=None if end is None else max(0.0, end - time.monotonic()))
        except queue.Empty:
            raise TimeoutError(f"{left} of {number} tasks have not finished") from None


def _state_after(error: BaseException | None, storing: bool) -> TaskState:
    if error is not None:
        return TaskState.FAILED
    return TaskState.STORING if storing else TaskState.FINISHED


def _as_task_error(task: Task, error: BaseException) -> TaskError:
    if isinstance(error, TaskError):
        error.task = task
        return error
    wrapped = task.failure(str(error), exc_type=type(error).__qualname__, code=error_code(error))
    wrapped.__cause__ = error
    return wrapped
