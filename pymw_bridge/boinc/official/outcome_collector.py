"""Delivery of finished jobs' outcomes to their tasks, and cancellation of unneeded jobs.

Each outcome is delivered once.
"""

from __future__ import annotations

import logging
from collections import Counter
from collections.abc import Iterator, Sequence
from concurrent.futures import Executor
from contextlib import contextmanager
from functools import partial
from weakref import WeakKeyDictionary

from pymw_bridge.boinc.official.client import Client
from pymw_bridge.boinc.official.job_ledger import Attempt, Batch, Ledger
from pymw_bridge.boinc.official.quorum import InvalidOutput, Quorum, UnusableOutput
from pymw_bridge.boinc.official.replies import BrokenReply, Failure, RequestRejected, ServerAway
from pymw_bridge.boinc.official.requests import MAX_ERRORS
from pymw_bridge.boinc.tasks.open_tasks import OpenTasks
from pymw_bridge.boinc.tasks.outcome import (
    TIME_LIMIT_EXCEEDED,
    TaskOutcome,
    outcome_of_document,
    when_final,
)
from pymw_bridge.errors import TaskTimeout, WorkunitFailed
from pymw_bridge.task import Task

__all__ = ["Collector"]

_log = logging.getLogger(__name__)

_JOBS_PER_STEP = 200
_MAX_UNUSABLE_OUTPUTS = 3  # unusable outputs after which a task fails
_MAX_BROKEN_REPLIES = 5
_FAILURE_MESSAGES = {
    "too_many_error_results": "too many hosts failed",
    "too_many_success_results": "too many results were returned without reaching agreement",
    "too_many_total_results": "the maximum number of attempts was reached",
    "couldnt_send_result": "the task could not be sent to any host",
    "no_canonical_result": "the hosts' results do not agree",
    "cancelled": "the job was cancelled on the project's server",
}


class Collector:
    """Completes the tasks whose jobs have ended, and cancels the jobs of unwanted tasks.

    A batch of jobs is retired (released for deletion) only after the results of all its tasks are
    final. If the master has a journal, a result is final once it is written there. Until then, a
    restarted master can reattach to the batch's jobs.
    """

    def __init__(
        self,
        client: Client,
        ledger: Ledger,
        tasks: OpenTasks,
        quorum: Quorum,
        executor: Executor,
    ) -> None:
        self._client = client
        self._ledger = ledger
        self._tasks = tasks
        self._quorum = quorum
        self._executor = executor
        self._delivered: list[Attempt] = []
        self._finished: list[Batch] = []
        self._unusable: WeakKeyDictionary[Task, int] = WeakKeyDictionary()
        self._failed_copies: WeakKeyDictionary[Task, int] = (
            WeakKeyDictionary()
        )  # failed copies per task

    def end_dropped(self) -> bool:
        """Cancel a limited number of unwanted jobs. Return True if there were any."""
        numbers = self._tasks.dropped(_JOBS_PER_STEP)
        dropped = [one for number in numbers if (one := self._ledger.by_id(number)) is not None]
        self._abort([attempt.name for attempt in dropped if attempt.state not in ("DONE", "ERROR")])
        for attempt in dropped:
            self._end(attempt, spent=attempt.state != "DONE")
        self._tasks.ended(numbers)
        return bool(numbers)

    def collect(self) -> bool:
        """Deliver a limited number of outcomes. Return True if there were any."""
        ended = list(self._ledger.ended.values())[:_JOBS_PER_STEP]
        tasks = self._tasks.known([attempt.id for attempt in ended])
        waited_for = [attempt for attempt in ended if attempt.id in tasks]
        for attempt in ended:
            if attempt.id not in tasks:  # the task was dropped
                self._ledger.stop_waiting(attempt)
        self._collect_failures([one for one in waited_for if one.state == "ERROR"], tasks)
        self._collect_outputs([one for one in waited_for if one.state == "DONE"], tasks)
        return bool(ended)

    def retire(self) -> bool:
        """Retire the batches whose outcomes are all delivered. Return True if there were any."""
        delivered, self._delivered = self._delivered, []
        for attempt in delivered:
            self._end(attempt, spent=attempt.spent)
        busy = bool(self._finished)
        while self._finished:
            batch = self._finished[-1]
            with _ignore_missing_batch():
                self._client.retire_batch(batch.id)
            self._ledger.close(batch)
            self._finished.pop()
        return busy

    def _end(self, attempt: Attempt, *, spent: bool) -> None:
        attempt.spent = spent
        batch = self._ledger.end(attempt)
        if batch is not None:
            self._finished.append(batch)

    def _abort(self, names: Sequence[str]) -> None:
        """Cancel the named jobs.

        The server stops at the first unknown name, so the request is then repeated without that
        name.
        """
        left = list(names)
        while left:
            try:
                self._client.abort_jobs(left)
                return
            except RequestRejected as refusal:
                unknown = [name for name in left if name in str(refusal)]
                if not unknown:
                    raise
                left = [name for name in left if name not in unknown]

    # Failed jobs.

    def _collect_failures(self, failed: Sequence[Attempt], tasks: dict[int, Task]) -> None:
        for batch in {one.batch.id: None for one in failed if one.batch is not None}:
            failures: dict[str, Failure] = {}
            with _ignore_missing_batch():
                failures = self._client.failures(batch)
            for attempt in failed:
                if attempt.batch is not None and attempt.batch.id == batch:
                    failure = failures.get(attempt.name, Failure(""))
                    self._collect_failure(tasks[attempt.id], attempt, failure)

    def _collect_failure(self, task: Task, attempt: Attempt, failure: Failure) -> None:
        if attempt.failed and failure.reason == "cancelled":  # see `StalledJobCanceller`
            count = self._failed_copies.pop(task, 0) + attempt.failed
            if count <= MAX_ERRORS:
                _log.warning("resubmitting %s (failed copies so far: %s)", task.name, count)
                self._failed_copies[task] = count
                self._renew(task, attempt)
                return
            failure = Failure("too_many_error_results", failure.exit_statuses)
        self._settle(task, attempt, _failed(failure))

    # Outputs.

    def _collect_outputs(self, done: Sequence[Attempt], tasks: dict[int, Task]) -> None:
        unavailable = None
        pairs = [(tasks[attempt.id], attempt) for attempt in done]
        for (task, attempt), outcome in zip(
            pairs, self._executor.map(self._outcome, pairs), strict=True
        ):
            if isinstance(outcome, ServerAway):
                unavailable = outcome
            elif isinstance(outcome, UnusableOutput):
                self._try_again(task, attempt, str(outcome))
            elif outcome.kind is not None and attempt.finished_earlier:
                self._renew(task, attempt)  # retry instead of reusing an error from an earlier run
            else:
                self._settle(task, attempt, outcome)
        if unavailable is not None:
            raise unavailable

    def _outcome(self, pair: tuple[Task, Attempt]) -> TaskOutcome | UnusableOutput | ServerAway:
        """Download the outcome of a task's job, or return the exception that prevented this."""
        task, attempt = pair
        try:
            return outcome_of_document(self._quorum.result(task, attempt.name))
        except InvalidOutput as problem:
            return TaskOutcome(kind=WorkunitFailed, message=f"the result was rejected: {problem}")
        except UnusableOutput as problem:
            return problem
        except BrokenReply as problem:
            attempt.broken += 1
            return problem if attempt.broken < _MAX_BROKEN_REPLIES else UnusableOutput(str(problem))
        except ServerAway as problem:
            return problem

    def _try_again(self, task: Task, attempt: Attempt, problem: str) -> None:
        self._unusable[task] = self._unusable.get(task, 0) + (not attempt.finished_earlier)
        if self._unusable[task] < _MAX_UNUSABLE_OUTPUTS:
            _log.warning("computing %s again: %s", task.name, problem)
            self._renew(task, attempt)
        else:
            self._settle(task, attempt, TaskOutcome(kind=WorkunitFailed, message=problem))

    def _renew(self, task: Task, attempt: Attempt) -> None:
        """End the task's current attempt, and queue the task so that it gets a new BOINC job."""
        self._end(attempt, spent=True)
        self._tasks.renew(task)

    def _settle(self, task: Task, attempt: Attempt, outcome: TaskOutcome) -> None:
        attempt.spent = outcome.kind is not None
        self._ledger.stop_waiting(attempt)
        if self._tasks.settle(task):
            outcome.apply_to(task)
            when_final(task, partial(self._deliver, attempt))

    def _deliver(self, attempt: Attempt) -> None:
        self._delivered.append(attempt)
        self._tasks.work_available.set()


@contextmanager
def _ignore_missing_batch() -> Iterator[None]:
    try:
        yield
    except RequestRejected as refusal:
        if "no such batch" not in str(refusal):
            raise


def _failed(failure: Failure) -> TaskOutcome:
    statuses = failure.exit_statuses
    reasons = [
        _FAILURE_MESSAGES.get(failure.reason, failure.reason[:100] or "the project gave no reason")
    ]
    if statuses:
        summary = ", ".join(f"{status} ({count}x)" for status, count in Counter(statuses).items())
        reasons.append(f"exit status on the hosts: {summary}")
    timed_out = bool(statuses) and set(statuses) == {TIME_LIMIT_EXCEEDED}
    return TaskOutcome(
        kind=TaskTimeout if timed_out else WorkunitFailed,
        message=f"no host returned a valid result: {'; '.join(reasons)}",
    )
