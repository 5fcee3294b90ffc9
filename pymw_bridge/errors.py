"""The exceptions that this package raises.

PymwError
├── InterfaceException      an interface is unknown, misconfigured or cannot start its workers
├── JournalError            a journal file is in use, damaged or in the wrong format
├── CodecError              a value or document violates a schema or limit (also a ValueError)
└── TaskException           a task submission or result request is invalid
    ├── BadExecutable       the executable cannot be sent to a worker (also a TypeError)
    └── TaskError           the task failed; includes its traceback and output
        ├── TaskTimeout     the task ran longer than its timeout (also a TimeoutError)
        ├── WorkerDied      the worker exited while running the task
        └── WorkunitFailed  no BOINC host returned a valid result
"""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from pymw_bridge.task import Task

__all__ = [
    "BadExecutable",
    "CodecError",
    "InterfaceException",
    "JournalError",
    "PymwError",
    "TaskError",
    "TaskException",
    "TaskTimeout",
    "WorkerDied",
    "WorkunitFailed",
]


class PymwError(Exception):
    """Base class for all of this package's exceptions."""


class InterfaceException(PymwError):
    """Raised when an interface (the backend that runs a master's tasks) cannot be used.

    `param` is the message, and `details` is extra text or None.
    """

    def __init__(self, value: str, detail_str: str | None = None) -> None:
        self.param = value
        self.details = detail_str
        super().__init__(value if detail_str is None else f"{value}: {detail_str}")


class JournalError(PymwError):
    """Raised when a journal, the file of saved task results, cannot be used.

    The message explains how to fix the problem.
    """


class CodecError(PymwError, ValueError):
    """A value cannot be encoded as JSON, or a document violates its schema or a limit."""


class TaskException(PymwError):
    """A task submission or result request is invalid. `param` is the message."""

    def __init__(self, value: str) -> None:
        self.param = value
        super().__init__(value)


class BadExecutable(TaskException, TypeError):
    """Raised when a submitted function cannot be sent to a worker, because it is a lambda, a
    closure or not callable.
    """


class TaskError(TaskException):
    """A task failed on its worker.

    - `exc_type`, `message`: the class name and the text of the exception on the worker.
    - `code`: the exception class's attribute `task_error_code`, the name of an `OSError`'s number
      such as "ENOSPC", or "". It is None if the worker reports no codes.
    - `traceback`: the formatted traceback of the task's own frames, or "" if there is none.
    - `stdout`, `stderr`: the last part of the task's output.
    - `task`: the failed task. This is None only until the master has recorded the failure.
    """

    def __init__(
        self,
        message: str,
        *,
        exc_type: str | None = None,
        code: str | None = "",
        traceback: str = "",
        stdout: str = "",
        stderr: str = "",
        task: Task | None = None,
    ) -> None:
        self.task = task
        self.exc_type = exc_type or type(self).__name__
        self.message = message
        self.code = code
        self.traceback = traceback
        self.stdout = stdout
        self.stderr = stderr
        super().__init__(message)

    def __str__(self) -> str:
        name = f" in task {self.task.name}" if self.task is not None else ""
        text = f"{self.exc_type}{name}: {self.message}"
        return f"{text}\n{self.traceback.rstrip()}" if self.traceback else text


class TaskTimeout(TaskError, TimeoutError):
    """A task ran longer than its timeout and was stopped."""


class WorkerDied(TaskError):
    """The worker process crashed, was killed or exited while running the task."""


class WorkunitFailed(TaskError):
    """No BOINC host returned a valid result, although the task's own code raised no error.

    The message gives the reason. `stderr` contains the error output from the last host.
    """
