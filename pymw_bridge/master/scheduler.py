"""The thread that dispatches a master's queued tasks and enforces their timeouts."""

from __future__ import annotations

import logging
import threading
from collections.abc import Callable
from functools import partial
from typing import Any
from weakref import WeakKeyDictionary

from pymw_bridge.errors import TaskTimeout
from pymw_bridge.master.adapter import InterfaceAdapter
from pymw_bridge.master.backlog import Backlog, Deadlines
from pymw_bridge.master.thread_pool import DaemonThreadPool
from pymw_bridge.task import Task, TaskState

__all__ = ["Matcher", "Scheduler"]

_log = logging.getLogger(__name__)

Matcher = Callable[[list[Task], list[Any]], tuple[Task | None, Any]]

# Seconds between checks for free workers, for interfaces that never call `wake`.
_POLL_INTERVAL = 1.0
# Extra seconds to wait for the result of a task that finished just at its deadline.
_RESULT_GRACE = 1.0


class Scheduler:
    """Dispatches a master's queued tasks to its interface, the backend that runs them.

    Tasks are sent in batches if the interface supports that. Otherwise they are matched to workers
    one by one.

    `lock` is the master's lock. It is never held while the interface is called, so an interface may
    call a task's methods while holding its own locks.

    The scheduler's thread calls two callbacks: `settle(task, error)` when an attempt at a task
    times out, and `on_exit()` just before the thread exits.
    """

    def __init__(
        self,
        adapter: InterfaceAdapter,
        lock: threading.RLock,
        matcher: Matcher | None,
        max_threads: int,
        settle: Callable[[Task, BaseException], None],
        on_exit: Callable[[], None],
    ) -> None:
        self._adapter = adapter
        self._lock: Any = lock
        self._changed = threading.Condition(self._lock)
        self._matcher = matcher
        self._batches = adapter.batches and matcher is None
        self._threads = DaemonThreadPool(max_threads)
        self._settle = settle
        self._on_exit = on_exit
        self._backlog = Backlog()
        self._deadlines = Deadlines()
        self._worker_of: dict[Task, Any] = {}
        # The attempt that has already had its grace period.
        self._overdue: WeakKeyDictionary[Task, int] = WeakKeyDictionary()
        self._notified = False
        self._full = False  # While the interface is full, new tasks do not wake the thread.
        self._finished = False
        self._thread: threading.Thread | None = None

    # These methods must be called with the lock held.

    def push(self, task: Task) -> None:
        """Queue a task, and start the scheduler's thread if necessary."""
        self._backlog.push(task)
        if not self._full:
            self._notify()
        if self._thread is None:
            self._start()

    def watch(self, task: Task) -> None:
        """Start the timeout of a task that has just started running."""
        self._deadlines.add(task, task.timeout or 0.0)
        self._notify()

    # These methods may be called with or without the lock.

    def wake(self) -> None:
        """Wake the scheduler's thread after a change in the interface, such as a free worker."""
        with self._lock:
            self._notify()

    def release(self, task: Task) -> None:
        with self._lock:
            if task not in self._worker_of:
                return
            worker = self._worker_of.pop(task)
        self._adapter.finished(worker)
        self.wake()

    def finish(self) -> None:
        """Make the scheduler shut down. Call this once no tasks remain and no more can arrive."""
        with self._lock:
            if self._finished:
                return
            self._finished = True
            self._notify()
            if self._thread is None:
                self._start()

    def join(self) -> None:
        """Wait for the scheduler's thread to exit, unless called from that thread."""
        thread = self._thread
        if thread is not None and thread is not threading.current_thread():
            thread.join()

    def _notify(self) -> None:
        if not self._notified:
            self._notified = True
            self._changed.notify_all()

    def _start(self) -> None:
        self._thread = threading.Thread(target=self._run, name="pymw-scheduler", daemon=True)
        self._thread.start()

    # The scheduler's thread.

    def _run(self) -> None:
        while not self._finished:
            try:
                self._run_once()
            except Exception:
                _log.exception("error in the scheduler loop; continuing")
        self._threads.close()
        self._on_exit()

    def _run_once(self) -> None:
        with self._lock:
            self._notified = False
            due = self._deadlines.pop_due()
        for task in due:
            self._end_overdue(task)
        dispatched = self._dispatch_batch() if self._batches else self._match_one()
        if dispatched or self._adapter.advance(self._waiting()):
            return
        if not self._batches and self._waiting() and self._adapter.check_again():
            return
        self._sleep()

    def _waiting(self) -> bool:
        with self._lock:  # Testing the backlog also removes cancelled tasks from it.
            return bool(self._backlog)

    def _sleep(self) -> None:
        with self._lock:
            if self._notified or self._finished:
                return
            self._full = bool(self._backlog)
            timeout = self._deadlines.next_in()
            if self._backlog:
                timeout = min(_POLL_INTERVAL, _POLL_INTERVAL if timeout is None else timeout)
            self._changed.wait(timeout)
            self._full = False

    def _dispatch_batch(self) -> bool:
        slots = self._adapter.free_slots() if self._waiting() else 0
        tasks: list[Task] = []
        with self._lock:
            while len(tasks) < slots and (task := self._backlog.pop()) is not None:
                self._mark_sent(task)
                tasks.append(task)
        if tasks:
            self._adapter.execute_batch(tasks)
        return bool(tasks)

    def _match_one(self) -> bool:
        if not self._waiting() or not (self._adapter.returns_at_once or self._threads.has_capacity):
            return False
        workers = self._adapter.available_workers()
        if not workers:
            return False
        with self._lock:
            task, worker = self._match(workers)
            if task is None:
                return False
            self._mark_sent(task)
            self._worker_of[task] = worker
        self._adapter.reserve(worker)
        if self._adapter.returns_at_once:
            self._adapter.execute(task, worker)
        else:
            self._threads.run(partial(self._run_blocking, task, worker))
        return True

    def _run_blocking(self, task: Task, worker: Any) -> None:
        task.task_started()
        if task.state.terminal:
            self.release(task)  # The task was cancelled in the meantime.
        else:
            self._adapter.execute(task, worker)
        self.wake()

    def _mark_sent(self, task: Task) -> None:
        task.move(TaskState.SENT)
        task.attempts += 1

    def _match(self, workers: list[Any]) -> tuple[Task | None, Any]:
        """Take a task from the queue, choose one of `workers`, and return `(task, worker)`.

        The task is None if nothing can be assigned.
        """
        if self._matcher is None:
            return self._backlog.pop(), workers[0]
        tasks = self._backlog.in_order()
        if not tasks:
            return None, None
        task, worker = self._ask_matcher(tasks, workers)
        if task is None and worker is None:
            return None, None
        task = task if task in tasks else tasks[0]
        self._backlog.remove(task)
        return task, worker if worker in workers else workers[0]

    def _ask_matcher(self, tasks: list[Task], workers: list[Any]) -> tuple[Task, Any]:
        try:
            task, worker = self._matcher(list(tasks), list(workers))  # type: ignore[misc]
        except Exception:
            _log.exception("the matcher failed; assigning the first task to the first worker")
            return tasks[0], workers[0]
        return task, worker  # type: ignore[return-value]

    def _end_overdue(self, task: Task) -> None:
        attempt = task.attempts
        killed = self._adapter.kill(task)
        if not killed and self._adapter.can_kill and self._overdue.get(task) != attempt:
            with self._lock:  # The kill failed, so the result must already be on its way.
                self._overdue[task] = attempt
                self._deadlines.add(task, _RESULT_GRACE)
            return
        text = f"the task ran longer than its timeout of {task.timeout:g} seconds"
        if killed:
            self.release(task)
        else:
            # The attempt is still running somewhere, and a retry would overlap with it.
            task.retries = 0
        self._settle(task, task.failure(text, TaskTimeout))
