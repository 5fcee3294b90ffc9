"""A pool of local worker processes that sends short tasks to each worker in advance."""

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
from pymw_bridge.errors import InterfaceException
from pymw_bridge.local import temporary
from pymw_bridge.local.launch import Launcher, PlainLauncher
from pymw_bridge.local.outcome import Settled
from pymw_bridge.local.process import ChildProcess, ChildSettings, Order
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
        self._fresh: deque[ChildProcess] = deque()  # Not yet registered with the selector.
        self._where: dict[Task, ChildProcess] = {}
        self._number = READY
        self._depth = 1  # Tasks to keep in flight per worker.
        self._seconds = 0.0  # Moving average of the task duration.
        self._closing = False
        self._thread: threading.Thread | None = None
        self._selector = selectors.DefaultSelector()
        self._bell, self._bell_rope = os.pipe()
        self._bell_lock = threading.Lock()
        os.set_blocking(self._bell, False)
        self._selector.register(self._bell, selectors.EVENT_READ)
        self._buffer = bytearray(MAX_DATAGRAM)

    # Methods for interfaces to call.

    def attach(self, wake: Callable[[], None]) -> None:
        """Set the callback that the pool calls when it has free capacity."""
        self._wake = wake

    def free_slots(self) -> int:
        """Return how many more tasks the pool can take now."""
        with self._lock:
            if self._closing:
                return 0
            now = time.monotonic()
            open_slots = sum(self._room(child, now) for child in self._children)
            return open_slots + self._unborn() * self._capacity()

    def execute(self, tasks: Sequence[Task]) -> None:
        """Send tasks to the least busy workers, and give back the tasks that do not fit.

        Tasks that have already been cancelled are given back too. `kill` has missed those tasks and
        will not be called for them again.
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
            task.task_finished(
                InterfaceException(f"cannot start a worker with {self.settings.python}", str(cause))
            )

    def kill(self, task: Task) -> bool:
        """Stop the task's attempt. Return False if the task is not in the pool.

        If the attempt has started, its worker is killed and its output so far is stored on the
        task.
        """
        with self._lock:
            child = self._where.pop(task, None)
            if child is None:
                return False
            dispatch = next(dispatch for dispatch in child.in_flight if dispatch.task is task)
            keep = frozenset(other for other in child.in_flight if other is not dispatch)
            if child.take_back(keep):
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
                "tasks_in_flight": len(self._where),
                "worker_pids": [c.pid for c in self._children if not c.doomed],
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
                    child.end()
                else:
                    child.dismiss()
            thread = self._thread
        if thread is None:
            self._finish(0.0)
        elif thread is not threading.current_thread():
            self._ring()
            thread.join()

    # Sending tasks. These methods are called with the lock held.

    def _capacity(self) -> int:
        return min(self._depth, self.settings.tasks or self._depth)

    def _unborn(self) -> int:
        alive = sum(not c.spent or bool(c.in_flight and not c.doomed) for c in self._children)
        return max(0, self.size - alive)

    def _room(self, child: ChildProcess, now: float) -> int:
        if child.spent:
            return 0
        slots = self._capacity() - len(child.in_flight)
        if child.in_flight and self._stalled(child, now):
            return 0
        return max(0, slots)

    def _stalled(self, child: ChildProcess, now: float) -> bool:
        return child.ready and now - child.head_since > _STALL_SECONDS

    def _send(self, task: Task) -> bool:
        child = self._least_busy()
        if child is None:
            return False
        dispatch = self._order(task)
        if not child.send(dispatch):
            self._discard(dispatch)
            return False
        self._where[task] = child
        if child.ready and len(child.in_flight) == 1:
            self._begin(child)
        return True

    def _least_busy(self) -> ChildProcess | None:
        now = time.monotonic()
        best, load = None, _MAX_IN_FLIGHT + 1
        for child in self._children:
            if len(child.in_flight) < load and self._room(child, now):
                best, load = child, len(child.in_flight)
        if load and self._unborn():
            return self._spawn()
        return best

    def _spawn(self) -> ChildProcess:
        if self._thread is None:
            temporary.sweep()
            self.settings.directory.mkdir(mode=0o700, exist_ok=True)
        child = ChildProcess(self.settings, self._launcher)
        self._children.append(child)
        self._fresh.append(child)
        if self._thread is None:
            self._thread = threading.Thread(target=self._run, name="pymw-pool", daemon=True)
            self._thread.start()
        self._ring()
        return child

    def _order(self, task: Task) -> Order:
        self._number += 1
        call = task.call
        directory = str(self.settings.directory / f"task-{self._number}") if call.files else ""
        body = spill(call.body, str(self.settings.directory / f"{self._number}.body"))
        message = dumps((self._number, call.code, body, call.files, directory))
        leftovers = [body] if isinstance(body, str) else []
        return Order(self._number, task, message, directory, leftovers)

    def _begin(self, child: ChildProcess) -> None:
        child.head_since = time.monotonic()
        child.in_flight[0].task.task_started()

    def _stop(self, child: ChildProcess, dispatch: Order) -> list[Task]:
        """Kill a worker to stop its running task, and return its other tasks for requeueing."""
        child.end()
        dispatch.task.set_output(*child.output())
        child.in_flight.remove(dispatch)
        self._discard(dispatch)
        return self._orphans(child)

    def _orphans(self, child: ChildProcess) -> list[Task]:
        dispatches = child.take_back()
        for dispatch in dispatches:
            self._discard(dispatch)
        return [dispatch.task for dispatch in dispatches if self._where.pop(dispatch.task, None)]

    def _discard(self, dispatch: Order) -> None:
        for path in dispatch.leftovers:
            Path(path).unlink(missing_ok=True)
        if dispatch.directory:
            shutil.rmtree(dispatch.directory, ignore_errors=True)

    # The background thread, which reads the workers' messages.

    def _ring(self) -> None:
        with self._bell_lock:
            if self._bell_rope >= 0:
                os.write(self._bell_rope, b"!")

    def _run(self) -> None:
        deadline = None
        while True:
            self._watch_fresh()
            ready = self._selector.select(self._patience())
            outcomes, returned = self._listen(ready)
            for outcome in outcomes:
                outcome.tell()
            for task in returned:
                task.give_back()
            if outcomes or returned:
                self._wake()
            if self._closing:
                deadline = deadline or time.monotonic() + _SHUTDOWN_GRACE
                if self._finish(deadline):
                    return

    def _watch_fresh(self) -> None:
        while self._fresh:
            child = self._fresh.popleft()
            self._selector.register(child.outbox, selectors.EVENT_READ, child)
            if child.pidfd >= 0:
                self._selector.register(child.pidfd, selectors.EVENT_READ, child)

    def _patience(self) -> float | None:
        with self._lock:
            if any(len(child.in_flight) > 1 for child in self._children):
                return _STALL_SECONDS
            if self._closing:
                return 0.05
            all_watched = all(child.pidfd >= 0 and child.ready for child in self._children)
            return None if all_watched else _POLL_INTERVAL

    def _listen(
        self, ready: list[tuple[selectors.SelectorKey, int]]
    ) -> tuple[list[Settled], list[Task]]:
        outcomes: list[Settled] = []
        returned: list[Task] = []
        readable = {key.data for key, _ in ready if key.data is not None}
        if len(ready) > len(readable):
            self._hush()
        with self._lock:
            for child in readable:
                self._hear(child, outcomes)
            for child in list(self._children):
                if (child in readable or child.pidfd < 0) and child.ended():
                    returned += self._bury(child, outcomes)
                elif child.mute or (not child.ready and child.age() > _START_TIMEOUT):
                    child.end()
            returned += self._relieve()
        return outcomes, returned

    def _hush(self) -> None:
        try:
            os.read(self._bell, 1 << 12)
        except BlockingIOError:
            return  # The extra selector event was a worker's exit, not a wake-up.

    def _hear(
        self, child: ChildProcess, outcomes: list[Settled], *, everything: bool = False
    ) -> None:
        for message in child.receive(self._buffer, None if everything else _MAX_MESSAGES_PER_READ):
            if message[0] == READY:
                if child.in_flight:
                    self._begin(child)
            elif message[1] == PROGRESS:
                if child.in_flight and child.in_flight[0].number == message[0]:
                    child.in_flight[0].task.set_progress(message[2])
            else:
                self._take_reply(child, message, outcomes)

    def _take_reply(
        self, child: ChildProcess, message: tuple[Any, ...], outcomes: list[Settled]
    ) -> None:
        number, reply, out, err, seconds = message
        if not child.in_flight or child.in_flight[0].number != number:
            return  # A reply for a task that was killed just as it finished.
        dispatch = child.in_flight.popleft()
        self._where.pop(dispatch.task, None)
        self._adapt(seconds)
        outcomes.append(Settled(dispatch.task, reply, (out, err)))
        if child.in_flight:
            self._begin(child)

    def _adapt(self, seconds: float) -> None:
        """Adjust the number of tasks in flight per worker to the average task duration.

        The average rises quickly after a long task and falls slowly after short ones.
        """
        weight = 0.5 if seconds > self._seconds else 0.1
        self._seconds += weight * (seconds - self._seconds)
        ahead = _IN_FLIGHT_SECONDS / max(self._seconds, 1e-6)
        self._depth = max(1, min(_MAX_IN_FLIGHT, int(ahead)))

    def _relieve(self) -> list[Task]:
        """Reclaim and return tasks that are queued behind a long task while a worker is idle."""
        now = time.monotonic()
        idle = self._unborn() or any(not c.in_flight and not c.spent for c in self._children)
        if not idle or self._closing:
            return []
        returned = []
        for child in self._children:
            if len(child.in_flight) > 1 and self._stalled(child, now):
                returned += self._orphans(child)
        return returned

    def _bury(self, child: ChildProcess, outcomes: list[Settled]) -> list[Task]:
        """Remove a dead worker, fail its running task, and return its unstarted tasks."""
        self._hear(child, outcomes, everything=True)
        returned = self._orphans(child)
        output = child.output()
        for descriptor in (child.outbox, child.pidfd):
            if descriptor != -1:
                self._selector.unregister(descriptor)
        exit_text = child.bury()
        self._children.remove(child)
        if returned and not child.ready:
            # Fail one task per failed start, so that the pool does not restart a broken worker
            # endlessly.
            reason = f"the worker could not start: it {exit_text}"
            outcomes.append(Settled(returned.pop(0), None, output, reason))
        for dispatch in child.in_flight:
            self._where.pop(dispatch.task, None)
            self._discard(dispatch)
            outcomes.append(Settled(dispatch.task, None, output, f"the worker {exit_text}"))
        return returned

    def _finish(self, deadline: float) -> bool:
        """Continue the shutdown, and return True once all workers and resources are gone.

        Idle workers that are still alive after `deadline` are killed.
        """
        with self._lock:
            if self._children:
                if time.monotonic() > deadline:
                    for child in self._children:
                        if not child.in_flight or child.doomed:
                            child.end()
                return False
            self._selector.close()
            self._launcher.close()
        with self._bell_lock:
            if self._bell_rope >= 0:
                os.close(self._bell)
                os.close(self._bell_rope)
                self._bell_rope = -1
        return True


def _no_op() -> None:
    """Do nothing. This is the `wake` callback until a master attaches."""
