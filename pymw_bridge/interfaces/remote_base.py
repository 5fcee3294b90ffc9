"""Base class for interfaces that send tasks to remote machines and wait for the results."""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Callable, Sequence
from typing import Any, Protocol

from pymw_bridge.boinc.tasks.payload import Packer
from pymw_bridge.task import Task

__all__ = ["Backoff", "RemoteInterface", "TasksInFlight"]

_log = logging.getLogger(__name__)

# Effectively unlimited, because tasks queue at their destination rather than in the master.
_FREE_SLOTS = 1 << 20
_POLL_INTERVAL = 1.0  # Seconds between polls for changes that trigger no notification.


class TasksInFlight(Protocol):
    """Protocol for a remote interface's collection of unfinished tasks.

    The `work_available` event is set whenever the interface's background thread has work to do.
    """

    work_available: threading.Event

    def __len__(self) -> int: ...

    def add(self, tasks: Sequence[Task]) -> None: ...

    def drop(self, task: Task) -> bool: ...


class Backoff:
    """Exponential backoff for a failing background operation, with the reason for the failure."""

    def __init__(self, min_delay: float, max_delay: float) -> None:
        self._min_delay = min_delay
        self._max_delay = max_delay
        self._pause = 0.0
        self._until = 0.0
        self.reason = ""
        self.since = 0.0

    @property
    def remaining(self) -> float:
        """Seconds until the next retry."""
        return max(0.0, self._until - time.monotonic())

    def retry_now(self) -> None:
        self._until = 0.0

    def record_failure(self, reason: str) -> None:
        """Record a failure and double the delay, within its limits. Log the reason if it is new."""
        now = time.monotonic()
        self.since = self.since or now
        self._pause = min(self._max_delay, max(self._min_delay, 2 * self._pause))
        self._until = now + self._pause
        if reason != self.reason:
            _log.warning("tasks are on hold: %s", reason)
        self.reason = reason

    def reset(self) -> None:
        if self.reason:
            _log.warning("tasks are no longer on hold")
        self.reason, self._pause, self.since = "", 0.0, 0.0


class RemoteInterface:
    """Base class for interfaces that do their work in a single background thread.

    `steps` are functions that the thread calls in a loop. Each step does a bounded amount of work,
    and returns a true value if it found work to do. A step that raises an exception is retried
    after `min_delay` to `max_delay` seconds, while the other steps continue. See `interfaces.base`
    for the public methods.
    """

    returns_at_once = True
    own_deadlines = True
    batch_delay = 0.0
    """Maximum seconds to wait so that separately submitted tasks form one batch."""
    shutdown_timeout: float | None = 30.0
    """Seconds that `close` waits for the background thread. None means no limit."""

    def __init__(
        self,
        name: str,
        tasks: TasksInFlight,
        packer: Packer,
        steps: Sequence[Callable[[], object]],
        *,
        min_delay: float,
        max_delay: float,
    ) -> None:
        self._tasks = tasks
        self._packer = packer
        self._steps = {step: Backoff(min_delay, max_delay) for step in steps}
        self._global_backoff = Backoff(min_delay, max_delay)
        self._closed = False
        self._thread = threading.Thread(target=self._run, name=f"pymw-{name}", daemon=True)

    def attach(self, wake: Callable[[], None]) -> None:
        self._thread.start()

    def check_task(self, task: Task) -> None:
        """Raise an exception if the task cannot be sent to a remote worker.

        For the first function that is submitted, this may block while the WebAssembly image that
        runs functions is built.
        """
        self._packer.check(task)

    def free_slots(self) -> int:
        return _FREE_SLOTS

    def execute_batch(self, tasks: Sequence[Task]) -> None:
        self._tasks.add(tasks)

    def execute_task(self, task: Task, worker: Any) -> None:
        self._tasks.add([task])

    def kill_task(self, task: Task) -> bool:
        """Abandon the task. The remote worker is notified shortly afterwards, in the background."""
        return self._tasks.drop(task)

    @property
    def trouble(self) -> str:
        """The error that is blocking tasks, or "". Reading it needs no I/O."""
        backoff = self._oldest_failure()
        return backoff.reason if backoff is not None else ""

    def get_status(self) -> dict[str, Any]:
        return {"tasks_in_flight": len(self._tasks), "trouble": self.trouble}

    def poll_now(self) -> None:
        """Make the background thread check for changes now, skipping any backoff. Thread-safe."""
        for backoff in (self._global_backoff, *self._steps.values()):
            backoff.retry_now()
        self._tasks.work_available.set()

    def close(self, force: bool = False) -> None:
        """Stop the background thread and disconnect. Remote work in progress is not cancelled."""
        if self._closed:
            return
        self._closed = True
        self._tasks.work_available.set()
        if self._thread.is_alive():
            self._thread.join(self.shutdown_timeout)
        self._disconnect()

    # Hooks for subclasses.

    def _idle_delay(self) -> float:
        """Return the seconds to wait between iterations when there is no work."""
        return _POLL_INTERVAL

    def _blocks_all_steps(self, error: Exception) -> bool:
        """Return True if this error from one step means that all others would fail too."""
        return False

    def _describe_error(self, error: Exception) -> str:
        """Describe an error of the background thread, and log its traceback if it is new."""
        if isinstance(error, OSError) and error.strerror:  # Its file name differs every time.
            return f"{type(error).__name__}: {error.strerror}"
        reason = f"{type(error).__name__}: {error}"
        if all(backoff.reason != reason for backoff in self._steps.values()):
            _log.error("a background step failed; continuing with the other steps", exc_info=error)
        return reason

    def _finish(self) -> None:
        """Do any final work in the background thread, just before the thread exits."""

    def _disconnect(self) -> None:
        """Release connections and other resources after the background thread has stopped."""

    # The background thread.

    def _oldest_failure(self) -> Backoff | None:
        """Return the `Backoff` of the step that has been failing for longest, if any."""
        failing = [
            backoff for backoff in (self._global_backoff, *self._steps.values()) if backoff.reason
        ]
        return min(failing, key=lambda backoff: backoff.since, default=None)

    def _run(self) -> None:
        while not self._closed:
            pause = self._run_once()
            if pause and self._tasks.work_available.wait(pause) and not self._closed:
                time.sleep(self.batch_delay)
            # Clearing is safe: the next iteration handles everything signalled so far, including
            # shutdown.
            self._tasks.work_available.clear()
        try:
            self._finish()
        except Exception as error:
            _log.warning(
                "could not send all pending updates during shutdown: %s",
                self._describe_error(error),
            )

    def _run_once(self) -> float:
        """Run each step once, and return the seconds to wait before the next round."""
        if self._global_backoff.remaining:
            return self._global_backoff.remaining
        busy = False
        for step, backoff in self._steps.items():
            if backoff.remaining:
                continue
            try:
                busy |= bool(step())
            except Exception as error:
                if self._blocks_all_steps(error):
                    self._global_backoff.record_failure(str(error))
                    return self._global_backoff.remaining
                backoff.record_failure(self._describe_error(error))
            else:
                backoff.reset()
        self._global_backoff.reset()
        delays = [backoff.remaining for backoff in self._steps.values() if backoff.remaining]
        return 0.0 if busy else min([self._idle_delay(), *delays])
