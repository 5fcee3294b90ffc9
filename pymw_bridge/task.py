"""The `Task` class, a `Future` that also tracks its state, progress, output and timing."""

from __future__ import annotations

import math
import time
from concurrent.futures import Future
from dataclasses import dataclass, field
from enum import Enum
from typing import TYPE_CHECKING, Any, NamedTuple, Protocol

from pymw_bridge.errors import TaskError

if TYPE_CHECKING:
    from pymw_bridge.call import Call

__all__ = ["TRANSITIONS", "Owner", "Task", "TaskState", "Times", "Worker", "Workers"]


class TaskState(Enum):
    """The stages in a task's life cycle."""

    QUEUED = "queued"  # Waiting in the master's queue.
    SENT = "sent"  # Passed to the interface, but not known to have started.
    RUNNING = "running"  # A worker is computing the task.
    STORING = "storing"  # The result is being written to the journal.
    FINISHED = "finished"
    FAILED = "failed"
    CANCELLED = "cancelled"
    LEFT = "left"  # The master stopped, and the interface keeps the task for a later master.

    @property
    def terminal(self) -> bool:
        """True if the state is final."""
        return not TRANSITIONS[self]

    @property
    def in_flight(self) -> bool:
        """True if the task was passed to the interface and its outcome is still pending."""
        return self in (TaskState.SENT, TaskState.RUNNING)


TRANSITIONS: dict[TaskState, frozenset[TaskState]] = {
    TaskState.QUEUED: frozenset(
        # A task that is restored from a journal goes straight to FINISHED.
        {
            TaskState.SENT,
            TaskState.CANCELLED,
            TaskState.FINISHED,
            TaskState.FAILED,
            TaskState.LEFT,
        }
    ),
    TaskState.SENT: frozenset(
        {
            TaskState.RUNNING,
            TaskState.QUEUED,  # Returned by the interface, or due for a retry.
            TaskState.STORING,
            TaskState.FINISHED,
            TaskState.FAILED,
            TaskState.CANCELLED,
            TaskState.LEFT,
        }
    ),
    TaskState.RUNNING: frozenset(
        {
            TaskState.QUEUED,
            TaskState.STORING,
            TaskState.FINISHED,
            TaskState.FAILED,
            TaskState.CANCELLED,
            TaskState.LEFT,
        }
    ),
    TaskState.STORING: frozenset({TaskState.FINISHED}),
    TaskState.FINISHED: frozenset(),
    TaskState.FAILED: frozenset(),
    TaskState.CANCELLED: frozenset(),
    TaskState.LEFT: frozenset(),
}


@dataclass
class Times:
    """A task's timestamps, in seconds since the epoch. None means that the event is yet to come."""

    submitted: float
    started: float | None = None  # Start of the latest attempt.
    finished: float | None = None

    @property
    def total(self) -> float | None:
        """Seconds from submission to completion, or None until the task has ended."""
        return None if self.finished is None else max(0.0, self.finished - self.submitted)

    @property
    def execution(self) -> float | None:
        """Seconds from the start of the last attempt to completion.

        This is None until the task has ended, and 0 if the task ended without starting.
        """
        if self.finished is None:
            return None
        return 0.0 if self.started is None else max(0.0, self.finished - self.started)


class Worker(NamedTuple):
    """A worker process on another machine. `name` changes when the process restarts."""

    name: str
    host: str


@dataclass
class Workers:
    """The Celery workers that have run a task.

    `current` is running the task or has finished it. `failed` lists the workers on which it failed.
    """

    current: Worker | None = None
    failed: list[Worker] = field(default_factory=list)


class Owner(Protocol):
    """The methods that a task calls on its master. Each may be called from any thread."""

    def task_started(self, task: Task) -> None: ...
    def task_settled(self, task: Task, error: BaseException | None, value: Any) -> None: ...
    def task_returned(self, task: Task) -> None: ...
    def cancel_task(self, task: Task) -> bool: ...


class Task(Future[Any]):
    """A function call that was submitted to a master. Only a `Master` creates tasks.

    The whole `concurrent.futures.Future` API works. `result()` raises `TaskError` if the task
    failed, and `CancelledError` if it was cancelled or left for a later master to resume.

    Callers may read these attributes:

    - `name`, `priority`, `retries`, `state` and `times`.
    - `key`: the idempotency key, or None.
    - `timeout`: the time limit per attempt in seconds, or None.
    - `attempts`: how many times the task has been started.
    - `progress`: a number from 0 to 1.
    - `stdout`, `stderr`: the last part of the output, even from a failed or killed attempt.
    - `moved`: why `FallbackInterface` moved the task to its second interface, or "" if it did not.
    """

    def __init__(
        self,
        owner: Owner,
        call: Call,
        *,
        name: str,
        key: str | None,
        priority: float,
        timeout: float | None,
        retries: int,
        order: int,
    ) -> None:
        super().__init__()
        self._owner = owner
        self.call = call
        self.name = name
        self.key = key
        self.priority = priority
        self.timeout = timeout
        self.retries = retries
        self.order = order
        self.state = TaskState.QUEUED
        self.attempts = 0
        self.progress = 0.0
        self.stdout = ""
        self.stderr = ""
        self.moved = ""
        self.workers = Workers()
        self.times = Times(submitted=time.time())
        # 1 for the master's first task to end, 2 for the second, and so on.
        self.completion_order: float = math.inf

    def __str__(self) -> str:
        return self.name

    def __repr__(self) -> str:
        return f"<Task {self.name} {self.state.value}>"

    @property
    def executable(self) -> Any:
        """The function, "module:function" string or script path that was submitted."""
        return self.call.executable

    @property
    def input_data(self) -> tuple[Any, ...]:
        """The positional arguments that the task's function is called with."""
        return self.call.args

    def cancel(self) -> bool:
        """Cancel the task, even if it is running. Return False if it had already ended.

        The worker of a running task is stopped if the interface supports that.
        """
        return self._owner.cancel_task(self)

    def running(self) -> bool:
        return self.state is TaskState.RUNNING

    def move(self, state: TaskState) -> None:
        """Change the task's state. Raise RuntimeError if the transition is not allowed.

        Only the master may call this method, and it must hold its lock.
        """
        if state not in TRANSITIONS[self.state]:
            raise RuntimeError(
                f"{self.name}: cannot change state from {self.state.value} to {state.value}"
            )
        self.state = state

    # Methods for interfaces to call.

    def task_started(self) -> None:
        """Report that a worker has started the task."""
        self._owner.task_started(self)

    def task_finished(self, task_err: BaseException | None = None, result: Any = None) -> None:
        """Report the attempt's error, or its result if there is no error.

        The report is ignored if it comes too late, for example after the task was cancelled.
        """
        self._owner.task_settled(self, task_err, result)

    def give_back(self) -> None:
        """Return a task that has not started to the master's queue."""
        self._owner.task_returned(self)

    def set_progress(self, ratio: float) -> None:
        """Set the task's progress, clamped to the range 0 to 1. NaN is ignored."""
        if ratio == ratio:
            self.progress = min(1.0, max(0.0, float(ratio)))

    def set_output(self, stdout: str, stderr: str) -> None:
        """Store the last part of the current attempt's stdout and stderr."""
        self.stdout = stdout
        self.stderr = stderr

    def failure(
        self,
        message: str,
        kind: type[TaskError] = TaskError,
        *,
        exc_type: str | None = None,
        code: str | None = "",
        traceback: str = "",
    ) -> TaskError:
        """Build an exception of the class `kind` that includes this task's captured output."""
        if exc_type == "NameError" and self.call.shipment is not None:
            message = self.call.shipment.explain_name_error(message)
        return kind(
            message,
            exc_type=exc_type,
            code=code,
            traceback=traceback,
            stdout=self.stdout,
            stderr=self.stderr,
            task=self,
        )
