"""Batch submission of tasks to an official BOINC server. Lost messages never duplicate a job."""

from __future__ import annotations

import logging
from collections import deque
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import Executor
from dataclasses import dataclass, field
from functools import partial
from weakref import WeakKeyDictionary

from pymw_bridge.boinc.official.client import Client, JobStatus
from pymw_bridge.boinc.official.job_builder import JobRequest, build_job_request
from pymw_bridge.boinc.official.job_ledger import Attempt, Batch, Ledger
from pymw_bridge.boinc.official.job_names import batch_name, job_name
from pymw_bridge.boinc.official.quorum import QuorumSettings
from pymw_bridge.boinc.official.reconcile import Reconciler
from pymw_bridge.boinc.official.replies import BrokenReply, RequestRejected
from pymw_bridge.boinc.official.staging import Staging
from pymw_bridge.boinc.tasks.open_tasks import OpenTasks
from pymw_bridge.boinc.tasks.payload import Packer
from pymw_bridge.boinc.tasks.scheduling_terms import Terms
from pymw_bridge.errors import WorkunitFailed
from pymw_bridge.task import Task

__all__ = ["BatchSubmitter"]

_log = logging.getLogger(__name__)

_TASKS_PER_STEP = 1000
# The server inserts a batch's rows in atomic chunks of about 1 MB, so a batch must fit into one
# chunk. The request must also stay within PHP's size limit.
_MAX_JOBS = 200
_MAX_FILES = 2000
_MAX_TEXT_LENGTH = 4_000_000
_MAX_FAILURES = 4


@dataclass(slots=True)
class _Plan:
    """A pending submission of one batch of jobs.

    `sent` counts the submission requests, and `failed` counts those that caused a server error.
    """

    requests: list[JobRequest]
    app: str
    name: str = field(default_factory=batch_name)
    batch: int = 0
    batch_requested: bool = False
    sent: int = 0
    failed: int = 0
    reuploads: int = 0


class BatchSubmitter:
    """Creates jobs on the server for new tasks.

    If a job with the task's key is in progress or has succeeded, the task reattaches to that job.
    If that job failed or was cancelled, the task gets a new attempt.
    """

    def __init__(
        self,
        client: Client,
        app: str,
        packer: Packer,
        ledger: Ledger,
        tasks: OpenTasks,
        terms: Callable[[Sequence[Task]], Sequence[Terms | None]],
        executor: Executor,
        votes: QuorumSettings,
    ) -> None:
        self._client = client
        self._app = app
        self._quorum_settings = votes
        self._packer = packer
        self._staging = Staging(client)
        self._ledger = ledger
        self._tasks = tasks
        self._terms = terms
        self._executor = executor
        self._prefixes: WeakKeyDictionary[Task, str] = WeakKeyDictionary()
        self._plans: deque[_Plan] = deque()
        self._conflicting: set[str] = set()  # job name prefixes that may be in use already
        self._reconciler = Reconciler(client, ledger)
        self._reconciled = False  # the ledger contains all of the server's jobs

    def submit_new(self) -> bool:
        """Submit one pending batch, or plan new ones. Return True if there was any work."""
        if self._plans:
            if self._submit(self._plans[0]):
                self._plans.popleft()
            return True
        tasks = self._tasks.take_new(_TASKS_PER_STEP)
        if not tasks:
            return False
        waiting = dict.fromkeys(tasks)
        try:
            if not self._reconciled:
                self._reconciler.reconcile()
                self._reconciled = True
            fresh = [task for task in tasks if not self._reattach(task)]
            attempts = self._attempts(fresh)
            waiting.clear()
        finally:
            self._tasks.requeue_at_front(waiting)
        by_app: dict[str, list[JobRequest]] = {}
        for request in self._requests(attempts):
            by_app.setdefault(request.app or self._app, []).append(request)
        for app, requests in by_app.items():
            self._plans.extend(_Plan(group, app) for group in _groups(requests))
        return True

    # Choosing a job for each task.

    def _prefix(self, task: Task) -> str:
        if task not in self._prefixes:
            self._prefixes[task] = self._client.job_prefix(task.key)
        return self._prefixes[task]

    def _reattach(self, task: Task) -> bool:
        """Attach the task to a job with the same key. Return False if there is no usable job."""
        latest = self._ledger.latest(self._prefix(task))
        if latest is None or latest.spent:
            return False
        self._bind(task, latest)
        return True

    def _bind(self, task: Task, attempt: Attempt) -> None:
        self._ledger.mark_wanted(attempt)
        self._tasks.bind(task, attempt)

    def _attempts(self, tasks: Sequence[Task]) -> dict[Task, Attempt]:
        """Return a new attempt for each task.

        If the server already has a result for a task, the task is attached to that job and omitted
        from the return value.
        """
        attempts = {task: self._ledger.attempt(self._prefix(task)) for task in tasks}
        conflicting = [task for task in tasks if self._prefix(task) in self._conflicting]
        found = list(
            self._executor.map(partial(_first_free, self._client), map(attempts.get, conflicting))
        )
        for task, (number, status) in zip(conflicting, found, strict=True):
            prefix = self._prefix(task)
            self._conflicting.discard(prefix)
            attempt = attempts[task] = self._ledger.attempt(prefix, number)
            if status is JobStatus.DONE:
                attempt.state, attempt.finished_earlier = "DONE", True
                self._ledger.add(attempt)
                self._bind(task, attempt)
                del attempts[task]
        return attempts

    def _requests(self, attempts: dict[Task, Attempt]) -> Iterator[JobRequest]:
        """Yield a request for each attempt. If one cannot be built, only that task fails."""
        terms_of = self._terms(list(attempts)) if attempts else ()
        for (task, attempt), terms in zip(attempts.items(), terms_of, strict=True):
            try:
                if terms is None:
                    raise task.failure("no host is allowed to compute this task", WorkunitFailed)
                yield build_job_request(self._packer, task, attempt, terms, self._quorum_settings)
            except Exception as error:
                _log.debug("could not create a job for %s", task.name, exc_info=True)
                self._fail(task, error)

    def _fail(self, task: Task, error: Exception) -> None:
        if self._tasks.settle(task):
            task.task_finished(error)

    # Sending batches to the server.

    def _submit(self, plan: _Plan) -> bool:
        """Submit `plan` as one batch. Return False if the caller must submit it again."""
        if not plan.sent:
            plan.requests = [
                request for request in plan.requests if not request.task.state.terminal
            ]
            if not plan.requests:
                return True
        if not plan.batch:
            plan.batch = self._create_batch(plan)
        try:
            self._staging.stage(
                {n: path for request in plan.requests for n, path in request.files.items()}
            )
        except OSError:  # a data file is missing or changed; the retry identifies its task
            self._requeue(plan.requests)
            return True
        plan.sent += 1
        try:
            self._client.submit(plan.app, plan.batch, [request.job for request in plan.requests])
        except RequestRejected as refusal:
            return self._handle_rejection(plan, str(refusal))
        except BrokenReply as problem:
            plan.failed += 1
            if plan.failed < _MAX_FAILURES or self._client.names(plan.batch):
                raise
            self._split(plan, f"the request caused a server error: {problem}")
            return True
        self._accept(plan, plan.requests)
        return True

    def _create_batch(self, plan: _Plan) -> int:
        if plan.batch_requested:  # the reply to `create_batch` was lost
            for batch in self._client.batches():
                if batch.name == plan.name:
                    return batch.id
            plan.name = batch_name()
        plan.batch_requested = True
        return self._client.create_batch(plan.app, plan.name)

    def _accept(self, plan: _Plan, requests: Sequence[JobRequest]) -> None:
        """Record that the server has accepted these jobs.

        If the submission had to be sent more than once, the jobs may have started after an earlier
        request. The next poll then fetches all their states instead of only the latest changes.
        """
        batch = Batch(plan.batch, plan.name, polled=plan.sent == 1)
        for request in requests:
            self._ledger.add(request.attempt, batch)
            self._bind(request.task, request.attempt)

    def _handle_rejection(self, plan: _Plan, refusal: str) -> bool:
        """Handle a rejected batch. Return False if the caller must submit `plan` again."""
        if "not in init state" in refusal:  # an earlier request was accepted
            existing = set(self._client.names(plan.batch))
            self._accept(
                plan, [request for request in plan.requests if request.job.name in existing]
            )
            self._requeue(
                [request for request in plan.requests if request.job.name not in existing]
            )
        elif "Duplicate entry" in refusal:
            # Another request has created one of these jobs, possibly just now.
            if plan.sent == 1:  # otherwise that request may be our own, with a lost reply
                self._client.discard_batch(plan.batch)
            self._reconciled = False
            self._conflicting.update(request.attempt.prefix for request in plan.requests)
            self._requeue(plan.requests)
        elif "can't open" in refusal and plan.reuploads < _MAX_FAILURES:
            plan.reuploads += 1
            self._staging.forget(name for request in plan.requests for name in request.files)
            return False
        else:
            self._split(plan, refusal)
        return True

    def _split(self, plan: _Plan, reason: str) -> None:
        """Split a rejected batch in half to find the task that caused the rejection.

        If the batch has only one task, that task fails. If the server created some of the jobs, the
        batch is aborted and all its tasks are queued again.
        """
        existing = set(self._client.names(plan.batch))
        if existing:
            self._client.abort_batch(plan.batch)
        self._client.discard_batch(plan.batch)
        for request in plan.requests:
            if request.job.name in existing:
                self._ledger.spend(request.attempt.prefix, request.attempt.number)
        if existing:
            self._requeue(plan.requests)
        elif len(plan.requests) == 1:
            task = plan.requests[0].task
            self._fail(
                task, task.failure(f"the project rejected the task: {reason}", WorkunitFailed)
            )
        else:
            half = len(plan.requests) // 2
            parts = (plan.requests[:half], plan.requests[half:])
            self._plans.extend(_Plan(part, plan.app) for part in parts)

    def _requeue(self, requests: Iterable[JobRequest]) -> None:
        self._tasks.requeue_at_front(request.task for request in requests)


def _first_free(client: Client, attempt: Attempt) -> tuple[int, JobStatus]:
    """Find the first attempt, from `attempt` on, whose job has a result or does not exist yet.

    Return the attempt number and the job's status.
    """
    number = attempt.number
    while (status := client.job_status(job_name(attempt.prefix, number))) is JobStatus.NO_RESULT:
        number += 1
    return number, status


def _groups(requests: Iterable[JobRequest]) -> Iterator[list[JobRequest]]:
    """Split the job requests into groups that each fit into one batch."""
    group: list[JobRequest] = []
    files = text = 0
    for request in requests:
        more_files = len(request.job.files)
        more_text = sum(len(file.text) for file in request.job.files)
        full = len(group) == _MAX_JOBS or files + more_files > _MAX_FILES
        if group and (full or text + more_text > _MAX_TEXT_LENGTH):
            yield group
            group, files, text = [], 0, 0
        group.append(request)
        files += more_files
        text += more_text
    if group:
        yield group
