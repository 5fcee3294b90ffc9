"""A pool of local worker processes.

When tasks are short, the pool sends a worker further tasks before its current task has finished.
"""

from __future__ import annotations

import os
import selectors
import shutil
import threading
import time
from collections import deque
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

from pymw_bridge.child.wire import MAX_DATAGRAM, PROGRESS, READY, dumps, spill
from pymw_bridge.child.workdir import ensure_directory
from pymw_bridge.errors import InterfaceException
from pymw_bridge.local import temp_directories
from pymw_bridge.local.launch import Launcher, PlainLauncher
from pymw_bridge.local.outcome import AttemptOutcome
from pymw_bridge.local.process import ChildProcess, ChildSettings, Dispatch
from pymw_bridge.task import Task

_IN_FLIGHT_SECONDS = 0.02  # Seconds of work to send to a worker in advance.
_MAX_IN_FLIGHT = 64  # Maximum number of tasks in flight per worker.
_MAX_MESSAGES_PER_READ = 256  # Maximum messages to read from one worker before serving the others.
# Once a task has run for this many seconds, the tasks queued behind it may be reclaimed.
_STALL_SECONDS = 0.02
_POLL_INTERVAL = 0.5  # Seconds between checks for dead workers if the OS cannot signal their exit.
_START_TIMEOUT = 60.0  # Seconds that a new worker has to report ready before it is killed.
_SHUTDOWN_GRACE = 2.0  # Seconds that idle workers get to exit by themselves at shutdown.


class Pool:
    """A thread-safe pool of up to `size` worker processes, which are started on demand.

    A background thread reads the workers' messages and calls `wake` whenever capacity may have
    become free. `Task.task_finished` is never called while the pool's lock is held.
    """

    def __init__(
        self, size: int, settings: ChildSettings, launcher: Launcher | None = None
    ) -> None:
        if size < 1:
            raise InterfaceException(f"a pool needs at least one worker, not {size}")
        self.size = size
        self.settings = settings
        self._launcher = launcher or PlainLauncher(settings.python)
        self._wake: Callable[[], None] = _no_op
        self._lock = threading.Lock()
        self._children: list[ChildProcess] = []
        self._unregistered: deque[ChildProcess] = deque()  # Not yet registered with the selector.
        self._worker_of: dict[Task, ChildProcess] = {}
        self._number = READY
        self._depth = 1  # Tasks to keep in flight per worker.
        self._mean_duration = 0.0  # Moving average of the task duration.
        self._closing = False
        self._thread: threading.Thread | None = None
        self._selector = selectors.DefaultSelector()
        self._wakeup_reader, self._wakeup_writer = os.pipe()
        self._wakeup_lock = threading.Lock()
        os.set_blocking(self._wakeup_reader, False)
        self._selector.register(self._wakeup_reader, selectors.EVENT_READ)
        self._buffer = bytearray(MAX_DATAGRAM)

    # Methods for interfaces to call.

    def attach(self, wake: Callable[[], None]) -> None:
        """Set the callback that the pool calls when it has free capacity."""
        self._wake = wake

    def free_slots(self) -> int:
        with self._lock:
            if self._closing:
                return 0
            now = time.monotonic()
            open_slots = sum(self._free_slots_of(child, now) for child in self._children)
            return open_slots + self._spawnable() * self._capacity()

    def execute(self, tasks: Sequence[Task]) -> None:
        """Send tasks to the least busy workers.

        Tasks for which no worker has capacity go back to the master's queue.

        A task that has already been cancelled is also handed back to the master. The master calls
        `kill` only once, and did so before the task reached the pool, so nothing would stop the
        task if it started.
        """
        failures: list[tuple[Task, OSError]] = []
        returned: list[Task] = []
        with self._lock:
            for task in tasks:
                try:
                    if task.state.terminal or not self._send(task):
                        returned.append(task)
                except OSError as error:
                    failures.append((task, error))
        for task in returned:
            task.give_back()
        for task, cause in failures:
            failure = InterfaceException(
                f"cannot start a worker with {self.settings.python}", str(cause)
            )
            failure.__cause__ = cause
            task.task_finished(failure)

    def kill(self, task: Task) -> bool:
        """Stop the task's attempt. Return False if the task is not in the pool.

        If the attempt has started, its worker is killed and its output so far is stored on the
        task.
        """
        with self._lock:
            child = self._worker_of.pop(task, None)
            if child is None:
                return False
            dispatch = next(dispatch for dispatch in child.in_flight if dispatch.task is task)
            keep = frozenset(other for other in child.in_flight if other is not dispatch)
            if child.reclaim(keep):
                self._discard(dispatch)
                returned = []
            else:
                returned = self._stop(child, dispatch)
        for other in returned:
            other.give_back()
        self._wake()
        return True

    def status(self) -> dict[str, Any]:
        """Return counts of workers, busy workers and tasks in flight, and the workers' PIDs."""
        with self._lock:
            return {
                "num_total_workers": self.size,
                "num_active_workers": sum(bool(c.in_flight) for c in self._children),
                "tasks_in_flight": len(self._worker_of),
                "worker_pids": [c.pid for c in self._children if not c.killed],
            }

    def close(self, *, force: bool = False) -> None:
        """Stop all workers, and wait until they have exited. Idempotent.

        Busy workers finish their tasks first, unless `force` is set. The pool must not be given any
        tasks afterwards.
        """
        with self._lock:
            self._closing = True
            for child in self._children:
                if force:
                    child.kill()
                else:
                    child.close_inbox()
            thread = self._thread
        if thread is None:
            self._finish(0.0)
        elif thread is not threading.current_thread():
            self._wake_thread()
            thread.join()

    # Sending tasks. These methods are called with the lock held.

    def _capacity(self) -> int:
        return min(self._depth, self.settings.tasks or self._depth)

    def _spawnable(self) -> int:
        alive = sum(not c.retired or bool(c.in_flight and not c.killed) for c in self._children)
        return max(0, self.size - alive)

    def _free_slots_of(self, child: ChildProcess, now: float) -> int:
        if child.retired:
            return 0
        slots = self._capacity() - len(child.in_flight)
        if child.in_flight and self._stalled(child, now):
            return 0
        return max(0, slots)

    def _stalled(self, child: ChildProcess, now: float) -> bool:
        return child.ready and now - child.running_since > _STALL_SECONDS

    def _send(self, task: Task) -> bool:
        child = self._least_busy()
        if child is None:
            return False
        dispatch = self._make_dispatch(task)
        if not child.send(dispatch):
            self._discard(dispatch)
            return False
        self._worker_of[task] = child
        if child.ready and len(child.in_flight) == 1:
            self._mark_started(child)
        return True

    def _least_busy(self) -> ChildProcess | None:
        now = time.monotonic()
        best, load = None, _MAX_IN_FLIGHT + 1
        for child in self._children:
            if len(child.in_flight) < load and self._free_slots_of(child, now):
                best, load = child, len(child.in_flight)
        if load and self._spawnable():
            return self._spawn()
        return best

    def _spawn(self) -> ChildProcess:
        if self._thread is None:
            temp_directories.remove_stale_directories()
        ensure_directory(self.settings.directory)
        child = ChildProcess(self.settings, self._launcher)
        self._children.append(child)
        self._unregistered.append(child)
        if self._thread is None:
            self._thread = threading.Thread(target=self._run, name="pymw-pool", daemon=True)
            self._thread.start()
        self._wake_thread()
        return child

    def _make_dispatch(self, task: Task) -> Dispatch:
        self._number += 1
        call = task.call
        directory = str(self.settings.directory / f"task-{self._number}") if call.files else ""
        body = spill(call.body, str(self.settings.directory / f"{self._number}.body"))
        message = dumps((self._number, call.code, body, call.files, directory))
        leftovers = [body] if isinstance(body, str) else []
        return Dispatch(self._number, task, message, directory, leftovers)

    def _mark_started(self, child: ChildProcess) -> None:
        child.running_since = time.monotonic()
        child.in_flight[0].task.task_started()

    def _stop(self, child: ChildProcess, dispatch: Dispatch) -> list[Task]:
        """Kill a worker to stop its running task, and return its other tasks for requeueing."""
        child.kill()
        dispatch.task.set_output(*child.output())
        child.in_flight.remove(dispatch)
        self._discard(dispatch)
        return self._reclaim_tasks(child)

    def _reclaim_tasks(self, child: ChildProcess) -> list[Task]:
        dispatches = child.reclaim()
        for dispatch in dispatches:
            self._discard(dispatch)
        return [
            dispatch.task for dispatch in dispatches if self._worker_of.pop(dispatch.task, None)
        ]

    def _discard(self, dispatch: Dispatch) -> None:
        for path in dispatch.temp_files:
            Path(path).unlink(missing_ok=True)
        if dispatch.directory:
            shutil.rmtree(dispatch.directory, ignore_errors=True)

    # The background thread, which reads the workers' messages.

    def _wake_thread(self) -> None:
        with self._wakeup_lock:
            if self._wakeup_writer >= 0:
                os.write(self._wakeup_writer, b"!")

    def _run(self) -> None:
        deadline = None
        while True:
            self._register_new_workers()
            ready = self._selector.select(self._select_timeout())
            outcomes, returned = self._handle_events(ready)
            for outcome in outcomes:
                outcome.deliver()
            for task in returned:
                task.give_back()
            if outcomes or returned:
                self._wake()
            if self._closing:
                deadline = deadline or time.monotonic() + _SHUTDOWN_GRACE
                if self._finish(deadline):
                    return

    def _register_new_workers(self) -> None:
        while self._unregistered:
            child = self._unregistered.popleft()
            self._selector.register(child.outbox, selectors.EVENT_READ, child)
            if child.pidfd >= 0:
                self._selector.register(child.pidfd, selectors.EVENT_READ, child)

    def _select_timeout(self) -> float | None:
        with self._lock:
            if any(len(child.in_flight) > 1 for child in self._children):
                return _STALL_SECONDS
            if self._closing:
                return 0.05
            all_watched = all(child.pidfd >= 0 and child.ready for child in self._children)
            return None if all_watched else _POLL_INTERVAL

    def _handle_events(
        self, ready: list[tuple[selectors.SelectorKey, int]]
    ) -> tuple[list[AttemptOutcome], list[Task]]:
        outcomes: list[AttemptOutcome] = []
        returned: list[Task] = []
        readable = {key.data for key, _ in ready if key.data is not None}
        if len(ready) > len(readable):
            self._drain_wakeups()
        with self._lock:
            for child in readable:
                self._read_messages(child, outcomes)
            for child in list(self._children):
                if (child in readable or child.pidfd < 0) and child.ended():
                    returned += self._remove_dead_worker(child, outcomes)
                elif child.disconnected or (not child.ready and child.age() > _START_TIMEOUT):
                    child.kill()
            returned += self._reclaim_stalled()
        return outcomes, returned

    def _drain_wakeups(self) -> None:
        try:
            os.read(self._wakeup_reader, 1 << 12)
        except BlockingIOError:
            return  # The extra selector event was a worker's exit, not a wake-up.

    def _read_messages(
        self, child: ChildProcess, outcomes: list[AttemptOutcome], *, everything: bool = False
    ) -> None:
        for message in child.receive(self._buffer, None if everything else _MAX_MESSAGES_PER_READ):
            if message[0] == READY:
                if child.in_flight:
                    self._mark_started(child)
            elif message[1] == PROGRESS:
                if child.in_flight and child.in_flight[0].number == message[0]:
                    child.in_flight[0].task.set_progress(message[2])
            else:
                self._handle_reply(child, message, outcomes)

    def _handle_reply(
        self, child: ChildProcess, message: tuple[Any, ...], outcomes: list[AttemptOutcome]
    ) -> None:
        number, reply, out, err, seconds = message
        if not child.in_flight or child.in_flight[0].number != number:
            return  # A reply for a task that was killed just as it finished.
        dispatch = child.in_flight.popleft()
        self._worker_of.pop(dispatch.task, None)
        self._adjust_depth(seconds)
        outcomes.append(AttemptOutcome(dispatch.task, reply, (out, err)))
        if child.in_flight:
            self._mark_started(child)

    def _adjust_depth(self, seconds: float) -> None:
        """Adjust how many tasks each worker gets in advance to the average task duration.

        The average rises quickly after a long task and falls slowly after short ones.
        """
        weight = 0.5 if seconds > self._mean_duration else 0.1
        self._mean_duration += weight * (seconds - self._mean_duration)
        ahead = _IN_FLIGHT_SECONDS / max(self._mean_duration, 1e-6)
        self._depth = max(1, min(_MAX_IN_FLIGHT, int(ahead)))

    def _reclaim_stalled(self) -> list[Task]:
        """Take back and return the tasks queued behind a long task while a worker is idle."""
        now = time.monotonic()
        idle = self._spawnable() or any(not c.in_flight and not c.retired for c in self._children)
        if not idle or self._closing:
            return []
        returned = []
        for child in self._children:
            if len(child.in_flight) > 1 and self._stalled(child, now):
                returned += self._reclaim_tasks(child)
        return returned

    def _remove_dead_worker(
        self, child: ChildProcess, outcomes: list[AttemptOutcome]
    ) -> list[Task]:
        """Remove a dead worker, fail its running task, and return its unstarted tasks."""
        self._read_messages(child, outcomes, everything=True)
        returned = self._reclaim_tasks(child)
        output = child.output()
        for descriptor in (child.outbox, child.pidfd):
            if descriptor != -1:
                self._selector.unregister(descriptor)
        exit_text = child.reap()
        self._children.remove(child)
        if returned and not child.ready:
            # Fail one task per failed start, so that the pool does not restart a broken worker
            # endlessly.
            reason = f"the worker could not start: it {exit_text}"
            outcomes.append(AttemptOutcome(returned.pop(0), None, output, reason))
        for dispatch in child.in_flight:
            self._worker_of.pop(dispatch.task, None)
            self._discard(dispatch)
            outcomes.append(AttemptOutcome(dispatch.task, None, output, f"the worker {exit_text}"))
        return returned

    def _finish(self, deadline: float) -> bool:
        """Continue the shutdown, and return True once all workers and resources are gone.

        Idle workers that are still alive after `deadline` are killed.
        """
        with self._lock:
            if self._children:
                if time.monotonic() > deadline:
                    for child in self._children:
                        if not child.in_flight or child.killed:
                            child.kill()
                return False
            self._selector.close()
            self._launcher.close()
        with self._wakeup_lock:
            if self._wakeup_writer >= 0:
                os.close(self._wakeup_reader)
                os.close(self._wakeup_writer)
                self._wakeup_writer = -1
        return True


def _no_op() -> None:
    """The `wake` callback until a master attaches."""
