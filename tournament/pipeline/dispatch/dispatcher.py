"""The master's loop: feed PyMW a bounded window of jobs, check what comes back, write it down.

The Job rows are the journal: whatever this process forgets by dying stands there as a running job
of a dead owner, and the next master plays it again.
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

from pymw_bridge.interpreter.wasm import WALL_FACTOR
from tournament.core.background.transient_errors import trouble_elsewhere
from tournament.core.files import store
from tournament.core.plurals import counted
from tournament.domain.tournaments import master_lease
from tournament.domain.tournaments.models import Job
from tournament.domain.tournaments.selectors import completed_tournaments
from tournament.pipeline.blockers import obstacle
from tournament.pipeline.controls import finish_if_complete
from tournament.pipeline.dispatch import auto_pause, claims
from tournament.pipeline.dispatch.assimilate import Claim, assimilate, give_back
from tournament.pipeline.dispatch.starter import Beginner
from tournament.pipeline.planning.start import will_begin

log = logging.getLogger(__name__)

PLAY = "pacman_engine.job:play_job"
JOBS_PER_WORKER = 4
# Hosts ask at most every few seconds: what they may ask for must be waiting for them.
JOBS_FOR_HOSTS = 2_000
POLL = 1.0
HOUSEKEEPING = 5.0
# No job is begun for so long after one failed because of a full disk or the like.
PAUSE = 30.0
# The judge of what hosts bring has its checks made by the same processes.
MOST_CHECKS = 16
STARTS_PER_MATCH = 4
MATCHES = 3
SPARE_SECONDS = 60.0
# A reference second of the sandbox may take so many of the wall before a machine is at fault.
WALL_PER_SECOND = {"wasm": float(WALL_FACTOR)}

AGENT_MISSING = (
    "A submission is missing from the server's file store. Ask the site's operator to restore it"
    " from a backup, then resume the tournament. The operator can list the missing files with the"
    " doctor command."
)


class Stopped(Exception):
    """The master cannot go on; `str()` says why and what to do."""


class Played(Protocol):
    """What the dispatcher needs of a PyMW task."""

    progress: float
    times: Any

    def done(self) -> bool: ...
    def result(self) -> Any: ...
    def cancel(self) -> bool: ...
    def add_done_callback(self, call: Any) -> None: ...


class Pymw(Protocol):
    """What the dispatcher needs of `pymw_bridge.Master`."""

    def submit_task(self, executable: Any, *arguments: Any, **options: Any) -> Any: ...


class Checker(Protocol):
    """What the dispatcher needs of `validate.Validator`."""

    def submit(self, spec: dict[str, Any], result: Any) -> Future[list[str]]: ...


class Duty(Protocol):
    """Something else that the master sees to in each of its rounds."""

    def step(self) -> bool:
        """Returns soon; True while something is under way."""


@dataclass
class Flight:
    """A job on its way: being played until `task` is done, then being checked."""

    claim: Claim
    spec: dict[str, Any]
    task: Played
    result: Any = None
    check: Future[list[str]] | None = None
    shown: float = 0.0


class Dispatcher:
    """Plays the waiting jobs of running tournaments; `step` once, or `run` until told to stop.

    `owner` is the token of the master's seat. `computed_by` tells, by a task's key, which hosts
    of volunteers computed it, where there are any. One thread drives it.
    """

    def __init__(
        self,
        *,
        pymw: Pymw,
        checker: Checker,
        owner: str,
        workers: int,
        computed_by: Callable[[str], list[int]] | None = None,
        duties: Sequence[Duty] = (),
    ) -> None:
        self._duties = duties
        self._pymw = pymw
        self._checker = checker
        self._owner = owner
        self._window = JOBS_PER_WORKER * workers if computed_by is None else JOBS_FOR_HOSTS
        self._computed_by = computed_by or (lambda key: [])
        self._flights: dict[int, Flight] = {}
        self._wake = threading.Event()
        self._next_housekeeping = 0.0
        self._beginner = Beginner()
        self._rests_until = 0.0

    def run(self, stop: threading.Event, *, until_idle: bool = False) -> None:
        """Steps until `stop` is set, then gives back what is under way. Raises Stopped.

        With `until_idle` it ends as soon as nothing is under way and nothing waits.
        """
        claims.recover(owner=self._owner)
        try:
            while not stop.is_set():
                self._step_safely()
                if until_idle and self._is_idle():
                    break
                self.rest(POLL)
        finally:
            self.abandon()

    def _is_idle(self) -> bool:
        if self._flights or will_begin() or claims.anything_waits() or completed_tournaments():
            return False
        # Duties come last: practice yields to a tournament, which may have only just finished.
        return not any(duty.step() for duty in self._duties)

    def rest(self, seconds: float) -> None:
        """Waits until something came back, or so long."""
        self._wake.wait(seconds)
        self._wake.clear()

    def wake(self) -> None:
        """Makes the loop look again at once; from any thread."""
        self._wake.set()

    def step(self) -> None:
        """One round: give up what is not ours any more, collect, fill the window, begin, finish."""
        self._forget_lost()
        self._advance_all()
        self._fill()
        if time.monotonic() >= self._next_housekeeping:
            self._next_housekeeping = time.monotonic() + HOUSEKEEPING
            self._keep_house()
        self._show_progress()
        for duty in self._duties:
            duty.step()
        self._beginner.look()
        for tournament in completed_tournaments():
            finish_if_complete(tournament=tournament)

    @property
    def in_flight(self) -> int:
        return len(self._flights)

    def abandon(self) -> None:
        """Puts all jobs into the queue again; what becomes of their tasks, PyMW's owner decides."""
        self._beginner.end()
        self._flights.clear()
        try:
            claims.give_up(owner=self._owner)
        except OperationalError:
            log.warning(
                "Could not requeue the running jobs; they will be requeued when `manage.py"
                " master` next starts"
            )

    def _step_safely(self) -> None:
        close_old_connections()
        try:
            self.step()
        except OperationalError:
            # The database was busy or away. Everything is still in flight: try again.
            log.warning("The database did not respond; retrying", exc_info=True)
            connection.close()
        except OSError:
            log.warning("A disk operation failed (is the disk full?); retrying", exc_info=True)

    def _forget_lost(self) -> None:
        """Jobs that were cancelled, or queued again by a person, are not played to the end."""
        if not self._flights:
            return
        held = claims.held(owner=self._owner)
        for pk in self._flights.keys() - held:
            self._flights.pop(pk).task.cancel()

    def _advance_all(self) -> None:
        """First what is being checked, then as many more as may be: any number may come at once."""
        for flight in list(self._flights.values()):
            if flight.check is not None:
                self._take_check(flight, flight.check)
        checks = sum(flight.check is not None for flight in self._flights.values())
        for flight in list(self._flights.values()):
            if checks < MOST_CHECKS and flight.check is None and flight.task.done():
                self._take_result(flight)
                checks += flight.check is not None

    def _take_result(self, flight: Flight) -> None:
        try:
            flight.result = flight.task.result()
        except CancelledError:
            self._return(flight, "The task was cancelled.")
        except Exception as error:
            self._failed(flight, error)
        else:
            flight.check = self._checker.submit(flight.spec, flight.result)
            flight.check.add_done_callback(lambda _: self.wake())

    def _failed(self, flight: Flight, error: Exception) -> None:
        kind = getattr(error, "exc_type", None) or type(error).__name__
        message = getattr(error, "message", "") or str(error)
        if str(kind).endswith("BackendUnavailable"):
            self._hold(flight, message)
            return
        surroundings = trouble_elsewhere(message)
        if surroundings:
            self._rest(flight, surroundings)
            return
        log.warning("Job %s failed: %s: %s", flight.spec["job"], kind, message)
        self._return(flight, f"The worker failed with {kind}: {message}")

    def _hold(self, flight: Flight, message: str) -> None:
        """Every job like it would fail in the same way: use up the attempts of none."""
        if not auto_pause.others_go_on(claim=flight.claim):
            raise Stopped(message)
        auto_pause.hold(claim=flight.claim, reason=message)
        del self._flights[flight.claim.job_id]

    def _rest(self, flight: Flight, reason: str) -> None:
        """Every job would fail now: this one keeps its attempts, and none begins for a while."""
        log.warning("Job %s was postponed: %s", flight.spec["job"], reason)
        self._rests_until = time.monotonic() + PAUSE
        claims.release(job=flight.claim.job_id, owner=flight.claim.owner, reason=reason)
        del self._flights[flight.claim.job_id]

    def _take_check(self, flight: Flight, check: Future[list[str]]) -> None:
        if not check.done():
            return
        try:
            problems = check.result()
        except (TimeoutError, BrokenProcessPool, CancelledError) as error:
            self._return(flight, f"The result could not be validated: {type(error).__name__}.")
            return
        if problems:
            log.warning("Rejected the result of job %s: %s", flight.spec["job"], problems[0])
            self._return(flight, f"The result failed validation: {problems[0]}")
        else:
            self._write_down(flight)

    def _write_down(self, flight: Flight) -> None:
        try:
            hosts = self._computed_by(flight.claim.task_key)
            assimilate(
                claim=flight.claim, result=flight.result, seconds=_seconds(flight), hosts=hosts
            )
        except (IntegrityError, DataError) as error:
            # One result that the database does not take must not end the master, again and again.
            log.exception("Could not store the result of job %s", flight.spec["job"])
            self._return(flight, f"The result could not be stored: {error}")
        else:
            del self._flights[flight.claim.job_id]

    def _return(self, flight: Flight, reason: str, *, for_good: bool = False) -> None:
        give_back(claim=flight.claim, reason=reason, for_good=for_good)
        self._flights.pop(flight.claim.job_id, None)

    def _fill(self) -> None:
        if time.monotonic() < self._rests_until:
            return
        free = self._window - len(self._flights)
        for job in claims.claim_jobs(owner=self._owner, limit=free):
            self._submit(job)

    def _submit(self, job: Job) -> None:
        former = self._flights.pop(job.pk, None)
        if former is not None:  # it was put back, and claimed again, within this step
            former.task.cancel()
        claim = Claim.of(job)
        reason = obstacle(job.spec)
        if reason:
            auto_pause.hold(claim=claim, reason=reason)
            return
        try:
            task = submit(self._pymw, job.spec, claim.task_key)
        except store.Missing:
            auto_pause.hold(claim=claim, reason=AGENT_MISSING)
            return
        self._flights[job.pk] = Flight(claim, job.spec, task)
        task.add_done_callback(lambda _: self.wake())

    def _keep_house(self) -> None:
        if not master_lease.hold(self._owner):
            raise Stopped(
                "Another master process (manage.py master) has taken over, so this one is stopping."
            )
        claims.keep(owner=self._owner, jobs=self._flights)
        lost = claims.recover(owner=self._owner)
        if lost:
            log.warning(
                "Requeued %s that an earlier `manage.py master` process did not finish",
                counted(lost, "job"),
            )

    def _show_progress(self) -> None:
        changed = {
            pk: flight.task.progress
            for pk, flight in self._flights.items()
            if flight.task.progress != flight.shown
        }
        claims.show_progress(owner=self._owner, progress=changed)
        for pk, share in changed.items():
            self._flights[pk].shown = share


def submit(pymw: Pymw, spec: dict[str, Any], key: str) -> Played:
    """Has a spec played; raises store.Missing."""
    task: Played = pymw.submit_task(
        PLAY, input_data=(spec,), data_files=_files(spec), timeout=deadline_of(spec), key=key
    )
    return task


def _files(spec: dict[str, Any]) -> list[tuple[str, str]]:
    """The archives of both teams, under the names by which the spec calls them."""
    wanted = {team["file"]: team["sha256"] for team in spec["teams"]}
    return [(str(store.path(sha256)), name) for name, sha256 in wanted.items()]


def deadline_of(spec: dict[str, Any], matches: int = MATCHES) -> float:
    """Seconds after which a job can only be stuck: all that its agents may use, and some more."""
    limits = spec["limits"]
    agents: float = STARTS_PER_MATCH * (limits["startup"] + limits["total"] + limits["final"])
    return matches * agents * WALL_PER_SECOND.get(spec["backend"], 1.0) + SPARE_SECONDS


def _seconds(flight: Flight) -> float:
    return float(flight.task.times.execution or 0.0)
