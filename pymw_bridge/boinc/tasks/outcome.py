"""Conversion of a finished workunit into its task's value, exception or failure to compute."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from pymw_bridge.boinc.rows import Result, Workunit
from pymw_bridge.boinc.states import ErrorMask, Outcome
from pymw_bridge.boinc.task_documents import read_output
from pymw_bridge.codec import ResultDocument
from pymw_bridge.errors import CodecError, TaskError, TaskTimeout, WorkerDied, WorkunitFailed
from pymw_bridge.task import Task, TaskState

__all__ = [
    "TIME_LIMIT_EXCEEDED",
    "TaskOutcome",
    "outcome_of_document",
    "outcome_of_workunit",
    "when_final",
]

TIME_LIMIT_EXCEEDED = 197
"""The exit status that a BOINC client reports when it stops a job for exceeding its time limit."""
_MAX_OUTPUT_BYTES = 64 << 20
_FAILURE_MESSAGES = {
    ErrorMask.COULDNT_SEND: "the task could not be sent to any host",
    ErrorMask.TOO_MANY_ERRORS: "too many hosts failed",
    ErrorMask.TOO_MANY_SUCCESSES: "too many results were returned without reaching agreement",
    ErrorMask.TOO_MANY_TOTAL: "the maximum number of attempts was reached",
    ErrorMask.CANCELLED: "the workunit was cancelled",
    ErrorMask.NO_CANONICAL: "the hosts' results do not agree",
}
# Maps the error types that the sandbox itself reports to PyMW exceptions.
_ERROR_TYPES: dict[str, type[TaskError]] = {
    "OutOfFuel": TaskTimeout,
    "OutOfMemory": WorkerDied,
    "StackExhausted": WorkerDied,
    "Trapped": WorkerDied,
}


@dataclass(frozen=True, slots=True)
class TaskOutcome:
    """The outcome of one attempt at running a task.

    If the attempt succeeded, `kind` is None and `value` is the task's return value. If it failed,
    `kind` is the exception class to report.
    """

    stdout: str = ""
    stderr: str = ""
    value: Any = None
    kind: type[TaskError] | None = None
    message: str = ""
    exc_type: str | None = None
    traceback: str = ""
    began: float = 0.0
    code: str | None = ""

    def apply_to(
        self, task: Task, fail: Callable[[Task, TaskError], None] = Task.task_finished
    ) -> None:
        """Complete the task with this outcome, or call `fail` with the task and the error."""
        task.task_started()
        if self.began:
            task.times.started = self.began
        task.set_output(self.stdout, self.stderr)
        if self.kind is None:
            task.task_finished(None, self.value)
            return
        error = task.failure(
            self.message,
            self.kind,
            exc_type=self.exc_type,
            code=self.code,
            traceback=self.traceback,
        )
        fail(task, error)


def when_final(task: Task, callback: Callable[[], None]) -> None:
    """Call `callback` once a completed task's outcome is final.

    If the master stores outcomes on disk (in its journal), the outcome is final once it has been
    stored. The callback is never called if this master stops and leaves the task for a later master
    to finish.
    """
    if task.state is TaskState.STORING:
        task.add_done_callback(lambda _: callback())
    elif task.state is not TaskState.LEFT:
        callback()


def outcome_of_workunit(
    workunit: Workunit, results: Sequence[Result], output: Callable[[str], Path]
) -> TaskOutcome:
    """Return a finished workunit's outcome. `output` maps a result name to its output's path."""
    if workunit.error_mask:
        return _failed(workunit, results)
    canonical = next((result for result in results if result.id == workunit.canonical), None)
    if canonical is None:
        return TaskOutcome(
            kind=WorkunitFailed, message="the workunit's canonical result no longer exists"
        )
    try:
        document = read_output(output(canonical.name), _MAX_OUTPUT_BYTES)
    except CodecError as error:
        return TaskOutcome(kind=WorkunitFailed, message=f"the result cannot be read: {error}")
    return outcome_of_document(document, canonical.sent)


def outcome_of_document(document: ResultDocument, began: float = 0.0) -> TaskOutcome:
    """Convert a result document. `began` is the task's start time, or 0 if unknown."""
    if document.error is None:
        return TaskOutcome(document.stdout, document.stderr, document.value, began=began)
    kind, code = document.error["type"], document.error.get("code")
    return TaskOutcome(
        document.stdout,
        document.stderr,
        kind=_ERROR_TYPES.get(kind, TaskError),
        message=document.error["message"],
        exc_type=kind,
        code=code if isinstance(code, str) else None,
        traceback=document.error["traceback"],
        began=began,
    )


def _failed(workunit: Workunit, results: Sequence[Result]) -> TaskOutcome:
    failures = [result for result in results if result.outcome == Outcome.CLIENT_ERROR]
    last = max(results, key=lambda result: (result.received, result.id), default=None)
    last_failure = max(failures, key=lambda result: (result.received, result.id), default=None)
    reasons = [text for mask, text in _FAILURE_MESSAGES.items() if mask & workunit.error_mask]
    if last_failure is not None:
        reasons.append(f"the last attempt exited with status {last_failure.exit_status}")
    if last_failure is not None and last_failure.exceeded_swap_limit:
        reasons.append("the task needs more swap space than that host's BOINC client allows")
    if last is not None and last.problem:
        reasons.append(last.problem)
    in_time = any(result.exit_status != TIME_LIMIT_EXCEEDED for result in failures)
    timed_out = bool(failures) and not in_time
    return TaskOutcome(
        stderr=last_failure.stderr if last_failure is not None else "",
        kind=TaskTimeout if timed_out else WorkunitFailed,
        message=f"no host returned a valid result: {'; '.join(reasons)}",
    )
