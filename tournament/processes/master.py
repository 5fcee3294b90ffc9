"""The master process, which schedules matches and records their results.

The process first acquires a lease, so that only one master runs at a time. It then starts PyMW (the
library that distributes jobs to workers) and the result validator, and dispatches the queued jobs.
"""

from __future__ import annotations

import logging
import signal
import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, contextmanager
from typing import Any

from django.conf import settings
from django.db import InterfaceError, OperationalError

from pymw_bridge import InterfaceException, Master, get_interface
from tournament.classroom.disputes.rerun import DisputeRunner
from tournament.classroom.practice.runner import PracticeRunner
from tournament.core import memory
from tournament.core.failures import outages, self_test
from tournament.core.failures.causes import database_outage
from tournament.core.failures.duty import MAX_DELAY
from tournament.core.lab_workers import LAB_INTERFACE
from tournament.domain.tournaments import master_lease
from tournament.domain.tournaments.labels import PROJECT_INTERFACE
from tournament.pipeline.dispatch.dispatcher import Dispatcher, LoopTask
from tournament.pipeline.dispatch.heartbeat import MasterStopped
from tournament.pipeline.dispatch.validation import Validator
from tournament.pipeline.trial_matches.runner import TrialRunner
from tournament.processes.backup.schedule import NightlyBackups
from tournament.processes.lab_machines import lab_interface
from tournament.processes.periodic_tasks import PeriodicTasks
from tournament.processes.probes import Probes
from tournament.processes.pruning.periodic import PeriodicPruning
from tournament.processes.sandbox_images import ImageRebuild
from tournament.volunteers.jobs.interface import (
    VOLUNTEER_INTERFACES,
    computed_by,
    volunteer_interface,
)
from tournament.volunteers.jobs.official_project import official_interface

log = logging.getLogger(__name__)

NICE = 5
_STARTING = "starting the master"
# PyMW interfaces that play on this machine, and so accept a number of workers.
LOCAL_INTERFACES = ("multicore", "generic")
# PyMW interfaces that play on remote hosts of which this site has no record.
REMOTE_INTERFACES = (PROJECT_INTERFACE, LAB_INTERFACE)


def run_master(
    *,
    stop: threading.Event,
    workers: int = 0,
    until_idle: bool = False,
    loop_tasks: Sequence[LoopTask] | None = None,
    retry: bool = True,
    task_name: str = "",
) -> None:
    """Play queued jobs until `stop` is set or, with `until_idle`, until no jobs are left.

    A `workers` value of 0 means `memory.match_workers`. Raises `LeaseHeld` if another master is
    running. Raises `MasterStopped` if this master cannot continue, after requeuing the jobs that it
    had claimed.

    `loop_tasks` replaces the site's other work: scheduled actions, disputes, practice and trial
    matches, pruning and backups. `retry` and `task_name` are passed to the `Dispatcher`.
    """
    workers = workers or memory.match_workers()
    owner = _acquire_lease(workers, stop, may_wait=not until_idle)
    if owner is None:
        return
    practice_runner = PracticeRunner(workers, wake=lambda: dispatcher.wake())
    trial_runner = TrialRunner(workers, lambda: dispatcher.wake(), practice_runner.is_playing)
    try:
        with (
            _validator(workers) as checker,
            _pymw_master(workers, checker) as (pymw, interface),
            closing(practice_runner),
            closing(trial_runner),
            closing(PeriodicPruning()) as pruning,
            closing(NightlyBackups()) as backups,
            closing(ImageRebuild()) as image_rebuild,
        ):
            if loop_tasks is None:
                disputes = DisputeRunner(pymw)
                loop_tasks = (
                    PeriodicTasks(),
                    disputes,
                    practice_runner,
                    trial_runner,
                    pruning,
                    backups,
                    image_rebuild,
                    Probes(),
                )
            dispatcher = Dispatcher(
                pymw=pymw,
                checker=checker,
                owner=owner,
                workers=workers,
                computed_by=_computed_by(),
                loop_tasks=loop_tasks,
                retry=retry,
                task_name=task_name,
                server=interface.second if settings.PYMW_INTERFACE == LAB_INTERFACE else None,
                remote_trouble=lambda: getattr(interface, "trouble", ""),
            )
            log.info(
                "Master process started and ready to schedule matches (PyMW interface: %s, "
                "workers: %s)",
                settings.PYMW_INTERFACE,
                workers,
            )
            dispatcher.run(stop, until_idle=until_idle)
    finally:
        self_test.forget()
        _release_lease(owner)


def _acquire_lease(workers: int, stop: threading.Event, *, may_wait: bool) -> str | None:
    """Return the master lease's owner token, or None if stopped during a database outage."""
    while True:
        try:
            owner = master_lease.acquire(interface=settings.PYMW_INTERFACE, workers=workers)
        except OperationalError as error:
            if not (may_wait and database_outage(error)):
                raise
            outages.report_error(_STARTING, error)
            if stop.wait(MAX_DELAY / 2):
                return None
        else:
            outages.clear(_STARTING)
            return owner


@contextmanager
def stopped_by_signals() -> Iterator[threading.Event]:
    """Yield an event that SIGINT and SIGTERM set. Restore the previous signal handlers on exit."""
    stop = threading.Event()
    before = {number: signal.getsignal(number) for number in (signal.SIGINT, signal.SIGTERM)}
    for number in before:
        signal.signal(number, lambda *_: stop.set())
    try:
        yield stop
    finally:
        for number, handler in before.items():
            signal.signal(number, handler)


@contextmanager
def _pymw_master(workers: int, checker: Validator) -> Iterator[tuple[Master, Any]]:
    # The job rows record what has been done, so PyMW does not need to keep results.
    try:
        interface = _interface(settings.PYMW_INTERFACE, workers, checker)
        pymw = Master(interface, remember=0)
    except InterfaceException as error:
        raise MasterStopped(f"{error}.") from error
    try:
        yield pymw, interface
    finally:
        pymw.leave()


def _has_volunteers() -> bool:
    return settings.PYMW_INTERFACE in VOLUNTEER_INTERFACES


def _computed_by() -> Callable[[str], list[int]] | None:
    if settings.PYMW_INTERFACE in REMOTE_INTERFACES:
        return lambda key: []
    return computed_by if _has_volunteers() else None


def _interface(name: str, workers: int, checker: Validator) -> Any:
    if _has_volunteers():
        return volunteer_interface(name, workers=workers, checker=checker)
    if name == PROJECT_INTERFACE:
        return official_interface(workers=workers, nice=NICE, checker=checker)
    if name == LAB_INTERFACE:
        return lab_interface(workers=workers, nice=NICE)
    options: dict[str, Any] = {"workers": workers, "nice": NICE} if name in LOCAL_INTERFACES else {}
    return get_interface(name, **options)


@contextmanager
def _validator(workers: int) -> Iterator[Validator]:
    # Results from remote hosts arrive faster than one process can validate them.
    is_remote = _has_volunteers() or settings.PYMW_INTERFACE in REMOTE_INTERFACES
    checker = Validator(workers if is_remote else 1)
    checker.start()
    try:
        yield checker
    finally:
        checker.close()


def _release_lease(owner: str) -> None:
    try:
        master_lease.release(owner)
    except OperationalError, InterfaceError:
        log.warning(
            "Could not release the lock that prevents a second master process from running. The "
            "lock will expire automatically."
        )
