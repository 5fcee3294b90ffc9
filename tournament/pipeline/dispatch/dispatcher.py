"""The master's main loop, which submits jobs to PyMW, then validates and stores their results.

Only a bounded number of jobs is in flight at a time. The `Job` rows serve as the journal. If this
process dies, its jobs remain marked as running, and the next master process requeues them.
"""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Callable, Sequence
from concurrent.futures import CancelledError, Future
from concurrent.futures.process import BrokenProcessPool
from dataclasses import dataclass
from typing import Any, Protocol

from django.db import (
    DataError,
    IntegrityError,
    OperationalError,
    close_old_connections,
    connection,
)

from pacman_engine.teams.interface import BackendUnavailable
from tournament.core.background.transient_errors import (
    task_error_code,
    transient_cause,
    transient_cause_of_task,
)
from tournament.core.files import store
from tournament.core.plurals import counted
from tournament.domain.tournaments import master_lease
from tournament.domain.tournaments.models import Job
from tournament.domain.tournaments.selectors import completed_tournaments
from tournament.pipeline.blockers import blocking_reason
from tournament.pipeline.controls import finish_if_complete
from tournament.pipeline.dispatch import auto_pause, claims
from tournament.pipeline.dispatch.job_tasks import PymwMaster, PymwTask, submit
from tournament.pipeline.dispatch.result_storage import Claim, assimilate, record_failure
from tournament.pipeline.dispatch.starter import Starter
from tournament.pipeline.planning.start import has_pending_start

log = logging.getLogger(__name__)

JOBS_PER_WORKER = 4
# Volunteer hosts poll at most every few seconds, so enough jobs must be queued in advance.
MAX_JOBS_WITH_VOLUNTEERS = 2_000
POLL_INTERVAL = 1.0
HOUSEKEEPING_INTERVAL = 5.0
# Seconds during which no job is started after a transient error such as a full disk.
BACKOFF_SECONDS = 30.0
# The validator of volunteers' outputs shares the same processes, so limit this loop's share.
MAX_VALIDATIONS = 16

AGENT_MISSING = (
    "A submission is missing from the server's file store. Ask the site's operator to restore it"
    " from a backup, then resume the tournament. The operator can list the missing files with the"
    " doctor command."
)


class MasterStopped(Exception):
    """The master process cannot continue. `str()` explains why and what to do."""


class Checker(Protocol):
    """The part of the `Validator` interface that the dispatcher uses."""

    def submit(self, spec: dict[str, Any], result: Any) -> Future[list[str]]: ...


class LoopTask(Protocol):
    """Additional work that the dispatcher advances in every iteration of its loop."""

    def step(self) -> bool:
        """Advance the work without blocking for long. Return True while work is in progress."""


@dataclass
class InFlightJob:
    """A job that the master process has claimed and not yet finished.

    First, the PyMW task in `task` plays the job's matches. Then the result is validated, and
    `check` holds the future for that validation.
    """

    claim: Claim
    spec: dict[str, Any]
    task: PymwTask
    result: Any = None
    check: Future[list[str]] | None = None
    saved_progress: float = 0.0


class Dispatcher:
    """The loop that plays the waiting jobs of running tournaments and stores their results.

    Call `step` for a single iteration or `run` to loop, always from the same thread.

    `owner` is this master process's unique token, which is stored on every job that the process
    claims. `computed_by` is passed only on sites that use volunteers' computers. It is a function
    that takes a PyMW task's key and returns the IDs of the hosts that computed the task.

    After a transient error, such as a full disk, the loop waits and tries again. With
    `retry=False`, it raises MasterStopped instead. `task_name` is passed to `job_tasks.submit`.
    """

    def __init__(
        self,
        *,
        pymw: PymwMaster,
        checker: Checker,
        owner: str,
        workers: int,
        computed_by: Callable[[str], list[int]] | None = None,
        loop_tasks: Sequence[LoopTask] = (),
        retry: bool = True,
        task_name: str = "",
    ) -> None:
        self._retry = retry
        self._task_name = task_name
        self._loop_tasks = loop_tasks
        self._pymw = pymw
        self._checker = checker
        self._owner = owner
        self._window = (
            JOBS_PER_WORKER * workers if computed_by is None else MAX_JOBS_WITH_VOLUNTEERS
        )
        self._computed_by = computed_by or (lambda key: [])
        self._jobs: dict[int, InFlightJob] = {}
        self._wake = threading.Event()
        self._next_housekeeping = 0.0
        self._starter = Starter()
        self._backoff_until = 0.0

    def run(self, stop: threading.Event, *, until_idle: bool = False) -> None:
        """Run the loop until `stop` is set, then requeue the jobs that are still in flight.

        With `until_idle`, also return as soon as no work is running or waiting. Raise MasterStopped
        if the master cannot continue.
        """
        claims.recover(owner=self._owner)
        try:
            while not stop.is_set():
                self._step_safely()
                if until_idle and self._is_idle():
                    break
                self.wait(POLL_INTERVAL)
        finally:
            self.abandon()

    def _is_idle(self) -> bool:
        if (
            self._jobs
            or has_pending_start()
            or claims.has_waiting_jobs()
            or completed_tournaments()
        ):
            return False
        # Check the loop tasks last. Practice matches yield to a tournament, which may have only
        # just finished.
        return not any(loop_task.step() for loop_task in self._loop_tasks)

    def wait(self, seconds: float) -> None:
        """Block until `wake` is called or `seconds` have passed. Finished tasks call `wake`."""
        self._wake.wait(seconds)
        self._wake.clear()

    def wake(self) -> None:
        """Make the loop run its next iteration immediately. Safe to call from any thread."""
        self._wake.set()

    def step(self) -> None:
        """Run one iteration of the loop."""
        self._cancel_lost_jobs()
        self._advance_all()
        self._fill_window()
        if time.monotonic() >= self._next_housekeeping:
            self._next_housekeeping = time.monotonic() + HOUSEKEEPING_INTERVAL
            self._maintain_leases()
        self._save_progress()
        for loop_task in self._loop_tasks:
            loop_task.step()
        self._starter.poll()
        for tournament in completed_tournaments():
            finish_if_complete(tournament=tournament)

    @property
    def in_flight(self) -> int:
        return len(self._jobs)

    def abandon(self) -> None:
        """Requeue all jobs that this dispatcher is playing or validating.

        Their PyMW tasks are left alone. The code that created the PyMW master decides what happens
        to them.
        """
        self._starter.join()
        self._jobs.clear()
        try:
            claims.release_all(owner=self._owner)
        except OperationalError:
            log.warning(
                "Could not requeue the running jobs; they will be requeued when `manage.py"
                " master` next starts"
            )

    def _step_safely(self) -> None:
        close_old_connections()
        try:
            self.step()
        except (OperationalError, OSError) as error:
            if not self._retry:
                raise MasterStopped(transient_cause(error) or str(error)) from error
            if isinstance(error, OSError):
                log.warning("A disk operation failed (is the disk full?); retrying", exc_info=True)
            else:
                # The database was busy or unavailable. All jobs are still in flight, so retry.
                log.warning("The database did not respond; retrying", exc_info=True)
                connection.close()

    def _cancel_lost_jobs(self) -> None:
        """Cancel the tasks of jobs that were cancelled or requeued while they were being played."""
        if not self._jobs:
            return
        owned = claims.owned_job_ids(owner=self._owner)
        for pk in self._jobs.keys() - owned:
            self._jobs.pop(pk).task.cancel()

    def _advance_all(self) -> None:
        """Collect finished validations, then start validating newly played jobs.

        At most `MAX_VALIDATIONS` jobs are validated at a time, so that a burst of finished jobs
        cannot flood the shared validation processes. The remaining jobs wait for a later call.
        """
        for job in list(self._jobs.values()):
            if job.check is not None:
                self._collect_validation(job, job.check)
        checks = sum(job.check is not None for job in self._jobs.values())
        for job in list(self._jobs.values()):
            if checks < MAX_VALIDATIONS and job.check is None and job.task.done():
                self._collect_result(job)
                checks += job.check is not None

    def _collect_result(self, job: InFlightJob) -> None:
        try:
            job.result = job.task.result()
        except CancelledError:
            self._record_failure(job, "The task was cancelled.")
        except Exception as error:
            self._handle_failure(job, error)
        else:
            job.check = self._checker.submit(job.spec, job.result)
            job.check.add_done_callback(lambda _: self.wake())

    def _handle_failure(self, job: InFlightJob, error: Exception) -> None:
        kind = getattr(error, "exc_type", None) or type(error).__name__
        message = getattr(error, "message", "") or str(error)
        if task_error_code(error) == BackendUnavailable.task_error_code:
            self._pause_tournament(job, message)
            return
        cause = transient_cause_of_task(error)
        if cause:
            self._back_off(job, cause)
            return
        log.warning("Job %s failed: %s: %s", job.spec["job"], kind, message)
        self._record_failure(job, f"The worker failed with {kind}: {message}")

    def _pause_tournament(self, job: InFlightJob, message: str) -> None:
        """Pause the job's tournament because its backend (the runtime for agents) is unavailable.

        The job is requeued without counting a failure, because every job on that backend would
        fail. If all running tournaments, including this one, use the same backend and runtime
        image, raise MasterStopped instead.
        """
        if not auto_pause.master_can_continue(claim=job.claim):
            raise MasterStopped(message)
        auto_pause.pause_and_requeue(claim=job.claim, reason=message)
        del self._jobs[job.claim.job_id]

    def _back_off(self, job: InFlightJob, reason: str) -> None:
        """Back off after an error that would hit every job.

        Requeue this job without counting a failure, and start no jobs for `BACKOFF_SECONDS`.
        """
        if not self._retry:
            raise MasterStopped(reason)
        log.warning("Job %s was postponed: %s", job.spec["job"], reason)
        self._backoff_until = time.monotonic() + BACKOFF_SECONDS
        claims.release(job=job.claim.job_id, owner=job.claim.owner, reason=reason)
        del self._jobs[job.claim.job_id]

    def _collect_validation(self, job: InFlightJob, check: Future[list[str]]) -> None:
        if not check.done():
            return
        try:
            problems = check.result()
        except (TimeoutError, BrokenProcessPool, CancelledError) as error:
            self._record_failure(job, f"The result could not be validated: {type(error).__name__}.")
            return
        if problems:
            log.warning("Rejected the result of job %s: %s", job.spec["job"], problems[0])
            self._record_failure(job, f"The result failed validation: {problems[0]}")
        else:
            self._store_result(job)

    def _store_result(self, job: InFlightJob) -> None:
        try:
            hosts = self._computed_by(job.claim.task_key)
            assimilate(
                claim=job.claim, result=job.result, seconds=_execution_seconds(job), hosts=hosts
            )
        except (IntegrityError, DataError) as error:
            # A result that the database rejects must not crash the master on every restart.
            log.exception("Could not store the result of job %s", job.spec["job"])
            self._record_failure(job, f"The result could not be stored: {error}")
        else:
            del self._jobs[job.claim.job_id]

    def _record_failure(self, job: InFlightJob, reason: str, *, permanent: bool = False) -> None:
        record_failure(claim=job.claim, reason=reason, permanent=permanent)
        self._jobs.pop(job.claim.job_id, None)

    def _fill_window(self) -> None:
        if time.monotonic() < self._backoff_until:
            return
        free = self._window - len(self._jobs)
        for job in claims.claim_jobs(owner=self._owner, limit=free):
            self._submit(job)

    def _submit(self, job: Job) -> None:
        previous = self._jobs.pop(job.pk, None)
        if previous is not None:  # the job was requeued and claimed again within this step
            previous.task.cancel()
        claim = Claim.of(job)
        reason = blocking_reason(job.spec)
        if reason:
            auto_pause.pause_and_requeue(claim=claim, reason=reason)
            return
        try:
            task = submit(self._pymw, job.spec, claim.task_key, self._task_name)
        except store.Missing:
            auto_pause.pause_and_requeue(claim=claim, reason=AGENT_MISSING)
            return
        self._jobs[job.pk] = InFlightJob(claim, job.spec, task)
        task.add_done_callback(lambda _: self.wake())

    def _maintain_leases(self) -> None:
        if not master_lease.renew(self._owner):
            raise MasterStopped(
                "Another master process (manage.py master) has taken over, so this one is stopping."
            )
        claims.renew_leases(owner=self._owner, jobs=self._jobs)
        lost = claims.recover(owner=self._owner)
        if lost:
            log.warning(
                "Requeued %s that an earlier `manage.py master` process did not finish",
                counted(lost, "job"),
            )

    def _save_progress(self) -> None:
        changed = {
            pk: job.task.progress
            for pk, job in self._jobs.items()
            if job.task.progress != job.saved_progress
        }
        claims.save_progress(owner=self._owner, progress=changed)
        for pk, fraction in changed.items():
            self._jobs[pk].saved_progress = fraction


def _execution_seconds(job: InFlightJob) -> float:
    return float(job.task.times.execution or 0.0)
