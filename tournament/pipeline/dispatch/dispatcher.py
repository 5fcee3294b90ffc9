"""The master's main loop, which submits jobs to PyMW, then validates and stores their results.

Only a bounded number of jobs is in flight at a time. The `Job` rows serve as the journal. If this
process dies, its jobs remain marked as running, and the next master process requeues them.

Each part of the loop is a `Duty`, so one that fails stops no other.
"""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Callable, Sequence
from concurrent.futures import CancelledError, Future
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any, Protocol

from django.db import InterfaceError, OperationalError, close_old_connections

from pacman_engine.match.analysis.measurement import Measured
from tournament.core.failures import blame, outages
from tournament.core.failures.causes import Cause, Kind, cause_of
from tournament.core.failures.duty import Duty
from tournament.core.files import store
from tournament.domain.tournaments.models import Job
from tournament.domain.tournaments.selectors import completed_tournaments
from tournament.pipeline.blockers import blocking_reason
from tournament.pipeline.controls import finish_if_complete
from tournament.pipeline.dispatch import auto_pause, claims, heartbeat
from tournament.pipeline.dispatch.heartbeat import MasterStopped
from tournament.pipeline.dispatch.job_tasks import PymwMaster, PymwTask, submit
from tournament.pipeline.dispatch.result_storage import (
    MAX_REASON_LENGTH,
    Claim,
    assimilate,
    record_failure,
)
from tournament.pipeline.dispatch.starter import Starter
from tournament.pipeline.dispatch.validation import Validation
from tournament.pipeline.planning.start import has_pending_start

log = logging.getLogger(__name__)

JOBS_PER_WORKER = 4
# Volunteer hosts poll at most every few seconds, so enough jobs must be queued in advance.
MAX_JOBS_WITH_VOLUNTEERS = 2_000
POLL_INTERVAL = 1.0
# Seconds during which no job is started after a transient error such as a full disk.
BACKOFF_SECONDS = 30.0
# The validator of volunteers' outputs shares the same processes, so limit this loop's share.
MAX_VALIDATIONS = 16
_PLAYING = "playing jobs"

AGENT_MISSING = (
    "A submission is missing from the server's file store. Ask the site's operator to restore it"
    " from a backup. The tournament then continues. The operator can list the missing files with"
    " the doctor command."
)


class Checker(Protocol):
    """The part of the `Validator` interface that the dispatcher uses."""

    def submit(self, spec: dict[str, Any], result: Any) -> Future[Validation]: ...


class LoopTask(Protocol):
    """Additional work that the dispatcher advances in every iteration of its loop."""

    activity: str
    """Completes "while …" in the log."""

    def step(self) -> bool:
        """Advance the work without blocking for long. Return True while work is in progress."""


@dataclass
class InFlightJob:
    """A job that the master process has claimed and not yet finished.

    `task` is the PyMW task that plays it, and `check` is the future that validates the result.
    `rejected` has the earlier tasks whose result from a lab machine was wrong.
    """

    claim: Claim
    spec: dict[str, Any]
    task: PymwTask
    result: Any = None
    check: Future[Validation] | None = None
    saved_progress: float = 0.0
    rejected: list[PymwTask] = field(default_factory=list)


class Dispatcher:
    """The loop that plays the waiting jobs of running tournaments and stores their results.

    Call `step` for a single iteration or `run` to loop, always from the same thread.

    `owner` is this master process's unique token, which is stored on every job that the process
    claims. `computed_by` is passed only on sites that use volunteers' computers. It is a function
    that takes a PyMW task's key and returns the IDs of the hosts that computed the task.

    If `pymw` uses lab machines, `server` is a second master that plays on this machine. For
    `remote_trouble`, see `Heartbeat`.

    After an error of the site, such as a full disk, the loop waits and tries again. With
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
        server: PymwMaster | None = None,
        remote_trouble: Callable[[], str] = lambda: "",
    ) -> None:
        self._retry = retry
        self._is_service = False
        self._server = server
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
        self._starter = Starter()
        self._backoff_until = 0.0
        beat = heartbeat.Heartbeat(owner, remote_trouble)
        self._duties = [
            Duty(
                "sending the heartbeat", lambda: beat.send(self._jobs), interval=heartbeat.INTERVAL
            ),
            Duty("looking for cancelled jobs", self._cancel_lost_jobs),
            Duty("storing results", lambda: self._advance_all()),
            Duty("starting jobs", self._fill_window),
            Duty("saving the progress of jobs", self._save_progress),
            *(Duty(loop_task.activity, loop_task.step) for loop_task in loop_tasks),
            Duty("looking for tournaments to start", self._starter.poll),
            Duty("finishing tournaments", _finish_tournaments),
        ]

    def run(self, stop: threading.Event, *, until_idle: bool = False) -> None:
        """Run the loop until `stop` is set, then requeue the jobs that are still in flight.

        With `until_idle`, also return once no work is left, and raise on a bug or a missing
        sandbox, because retries would keep the caller waiting. Raise MasterStopped if the master
        cannot continue.
        """
        self._is_service = not until_idle
        is_idle: list[bool] = []
        find_idle = Duty("looking for work", lambda: is_idle.append(self._is_idle()))
        try:
            while not stop.is_set():
                close_old_connections()
                self.step()
                if until_idle:
                    self._run_duty(find_idle)
                    if is_idle and is_idle.pop():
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
        for duty in self._duties:
            self._run_duty(duty)

    def _run_duty(self, duty: Duty) -> None:
        try:
            duty.run(self._is_fatal)
        except Exception as error:
            if not isinstance(error, MasterStopped) and (cause := cause_of(error)):
                raise MasterStopped(cause.sentence) from error
            raise

    def _is_fatal(self, error: Exception) -> bool:
        if isinstance(error, MasterStopped) or not self._retry:
            return True
        return not (self._is_service or cause_of(error))

    @property
    def in_flight(self) -> int:
        return len(self._jobs)

    def abandon(self) -> None:
        """Requeue all claimed jobs. Stopping their tasks is left to the PyMW master's owner."""
        self._starter.join()
        self._jobs.clear()
        try:
            claims.release_all(owner=self._owner)
        except OperationalError, InterfaceError:
            log.warning(
                "Could not requeue the running jobs; they will be requeued when `manage.py"
                " master` next starts"
            )

    def _cancel_lost_jobs(self) -> None:
        """Cancel the tasks of jobs that were cancelled or requeued while they were being played."""
        if not self._jobs:
            return
        owned = claims.owned_job_ids(owner=self._owner)
        for pk in self._jobs.keys() - owned:
            self._jobs.pop(pk).task.cancel()

    def _advance_all(self) -> None:
        """Collect finished validations, then start validating newly played jobs.

        At most `MAX_VALIDATIONS` run at a time, so a burst cannot flood the shared processes.
        """
        for job in list(self._jobs.values()):
            if job.check is not None:
                with suppress(blame.StillRunning):
                    self._collect_validation(job, job.check)
        checks = sum(job.check is not None for job in self._jobs.values())
        for job in list(self._jobs.values()):
            if checks < MAX_VALIDATIONS and job.check is None and job.task.done():
                with suppress(blame.StillRunning):
                    self._collect_result(job)
                checks += job.check is not None

    def _collect_result(self, job: InFlightJob) -> None:
        try:
            job.result = job.task.result()
        except CancelledError:
            self._record_failure(job, "The task was cancelled.")
        except Exception as error:
            kind = getattr(error, "exc_type", None) or type(error).__name__
            message = getattr(error, "message", "") or str(error)
            self._handle_failure(job, error, f"The worker failed with {kind}: {message}")
        else:
            job.check = self._checker.submit(job.spec, job.result)
            job.check.add_done_callback(lambda _: self.wake())

    def _handle_failure(self, job: InFlightJob, error: BaseException, reason: str) -> None:
        """Record an error on this server as the job's failure, unless the site is to blame.

        After an error on a lab machine, the job just moves to another machine.
        """
        cause = blame.site_cause(error)
        if cause is None:
            log.warning("Job %s failed. %s", job.spec["job"], reason)
            self._record_failure(job, reason)
        elif cause.kind == Kind.SANDBOX and cause_of(error):
            self._handle_missing_backend(job, cause)
        else:
            self._back_off(job, cause)

    def _handle_missing_backend(self, job: InFlightJob, cause: Cause) -> None:
        """Pause the job's tournament if it could delay others that use a different runtime.

        Otherwise back off or, if the loop is not run as a service, raise MasterStopped.
        """
        if auto_pause.holds_up_others(claim=job.claim):
            auto_pause.pause_and_requeue(claim=job.claim, reason=cause.sentence)
            del self._jobs[job.claim.job_id]
        elif self._is_service:
            self._back_off(job, cause)
        else:
            raise MasterStopped(cause.sentence)

    def _back_off(self, job: InFlightJob, cause: Cause) -> None:
        """Back off after an error that would hit every job.

        Requeue this job without counting a failure, and start no jobs for `BACKOFF_SECONDS`.
        """
        if not self._retry:
            raise MasterStopped(cause.sentence)
        outages.report(_PLAYING, cause)
        self._backoff_until = time.monotonic() + BACKOFF_SECONDS
        reason = cause.sentence[:MAX_REASON_LENGTH]
        claims.release(job=job.claim.job_id, owner=job.claim.owner, reason=reason)
        del self._jobs[job.claim.job_id]

    def _collect_validation(self, job: InFlightJob, check: Future[Validation]) -> None:
        if not check.done():
            return
        try:
            problems, figures = check.result()
        except Exception as error:
            reason = f"The result could not be validated: {type(error).__name__}."
            self._handle_failure(job, error, reason)
            return
        if not problems:
            self._store_result(job, figures)
            return
        log.warning("Rejected the result of job %s: %s", job.spec["job"], problems[0])
        reason = f"The result failed validation: {problems[0]}"
        if self._server and job.task.workers.current:
            self._play_on_server(job, self._server, reason)
        else:
            self._record_failure(job, reason)

    def _play_on_server(self, job: InFlightJob, server: PymwMaster, reason: str) -> None:
        job.rejected.append(job.task)
        blame.lab_machines.reject(job.rejected[-1], reason)
        job.task, job.result, job.check = submit(server, job.spec, job.claim.task_key), None, None
        job.task.add_done_callback(lambda _: self.wake())

    def _store_result(self, job: InFlightJob, figures: Sequence[Measured]) -> None:
        try:
            hosts = self._computed_by(job.claim.task_key)
            assimilate(
                claim=job.claim,
                result=job.result,
                seconds=_execution_seconds(job),
                hosts=hosts,
                figures=figures,
            )
        except Exception as error:
            if cause_of(error):
                raise
            # One result that cannot be stored must not hold up the others.
            log.exception("Could not store the result of job %s", job.spec["job"])
            self._record_failure(job, f"The result could not be stored: {error}")
            return
        del self._jobs[job.claim.job_id]
        outages.clear(_PLAYING)
        if self._server:
            blame.lab_machines.accept(*job.rejected, job.task)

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

    def _save_progress(self) -> None:
        changed = {
            pk: job.task.progress
            for pk, job in self._jobs.items()
            if job.task.progress != job.saved_progress
        }
        claims.save_progress(owner=self._owner, progress=changed)
        for pk, fraction in changed.items():
            self._jobs[pk].saved_progress = fraction


def _finish_tournaments() -> None:
    for tournament in completed_tournaments():
        finish_if_complete(tournament=tournament)


def _execution_seconds(job: InFlightJob) -> float:
    return float(job.task.times.execution or 0.0)
