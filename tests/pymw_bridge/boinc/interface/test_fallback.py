"""Tests that tasks which stall on BOINC fall back to the master's own machine."""

from __future__ import annotations

import pytest

from pymw_bridge import Master, TaskState
from pymw_bridge.boinc.states import ErrorMask
from pymw_bridge.boinc.tasks.submission import Terms
from pymw_bridge.interfaces.boinc import BoincInterface
from pymw_bridge.interfaces.fallback import FallbackInterface
from tests.pymw_bridge.boinc.interface.conftest import Clock, wait_until
from tests.pymw_bridge.boinc.scripted_hosts import HostLoop
from tests.pymw_bridge.master import jobs
from tests.timeouts import LONG_TIMEOUT

IDENTITY = "tests.pymw_bridge.master.jobs:identity"
STALL_TIMEOUT = 600.0


@pytest.fixture
def clock():
    return Clock()


@pytest.fixture
def start():
    """Provide `start(project, clock)`, which returns a master and its `BoincInterface`.

    The master falls back to `multicore` after a timeout that is measured on the fake clock.
    """
    masters = []

    def make(project, clock, **options):
        boinc = BoincInterface(project=project.resources(), clock=clock, **options)
        fallback = FallbackInterface(_FixedStallTimeout(boinc), "multicore", patience=0.04)
        masters.append(Master(fallback))
        return masters[-1], boinc

    yield make
    for master in masters:
        master.leave()


class _FixedStallTimeout:
    """Wrapper for a `BoincInterface` that always uses `STALL_TIMEOUT` to detect stalled tasks.

    The timeout is measured on the fake clock.
    """

    def __init__(self, boinc):
        self._boinc = boinc

    def __getattr__(self, name):
        return getattr(self._boinc, name)

    def stalled(self, task, patience):
        return self._boinc.stalled(task, STALL_TIMEOUT)


def workunit_of(project, key):
    return project.store.workunits_by_key([key])[key]


def test_without_hosts_a_task_falls_back_after_the_timeout(make_project, clock, start, eventually):
    project = make_project(clock=clock)
    master, boinc = start(project, clock)
    task = master.submit_task(jobs.identity, (5,), key="k")
    wait_until(lambda: project.store.counts()["unsent"] == 1)
    clock.tick(STALL_TIMEOUT - 1)
    boinc.poll_now()
    assert not eventually(lambda: task.moved)
    clock.tick(2)
    assert task.result(timeout=LONG_TIMEOUT) == 5
    assert "no eligible host" in task.moved
    wait_until(lambda: workunit_of(project, "k").error_mask == ErrorMask.CANCELLED)


def test_a_task_falls_back_after_two_missed_deadlines(make_project, clock, start):
    project = make_project(clock=clock)

    def terms(tasks):
        return [Terms(delay_bound=100.0)] * len(tasks)

    master, boinc = start(project, clock, terms=terms)
    task = master.submit_task(jobs.identity, (5,), key="k")
    for number in range(2):
        host = project.host(f"owner {number}", slow=10**6)
        wait_until(lambda: host.step() or host.jobs)  # noqa: B023
        clock.tick(400)
        boinc.poll_now()
    assert task.result(timeout=LONG_TIMEOUT) == 5
    assert "deadline 2 times" in task.moved


def test_a_task_falls_back_when_no_active_host_is_eligible(make_project, clock, start):
    """The quorum is two, but all hosts belong to one person."""
    project = make_project(clock=clock, entries=(IDENTITY,), believe_all=False, quorum=2)
    master, boinc = start(project, clock)
    task = master.submit_task(IDENTITY, (5,), key="k")

    def tick():
        clock.tick(30)
        boinc.poll_now()

    with HostLoop([project.host("ann"), project.host("ann")], boinc.poll_now, tick=tick):
        assert task.result(timeout=LONG_TIMEOUT) == 5
    assert "busy or ineligible" in task.moved


def test_a_task_that_no_host_may_compute_falls_back_at_once(make_project, clock, start):
    project = make_project(clock=clock)
    master, _ = start(project, clock, terms=lambda tasks: [None] * len(tasks))
    task = master.submit_task(jobs.identity, (5,), key="k")
    assert task.result(timeout=LONG_TIMEOUT) == 5
    assert "no host is allowed" in task.moved
    assert project.store.workunits_by_key(["k"]) == {}


def test_a_task_running_on_a_host_does_not_fall_back(make_project, clock, start, eventually):
    project = make_project(clock=clock)
    master, boinc = start(project, clock)
    task = master.submit_task(jobs.identity, (5,), key="k")
    host = project.host("ann", slow=10**6)
    wait_until(lambda: host.step() or host.jobs)
    boinc.poll_now()
    wait_until(lambda: task.state is TaskState.RUNNING)
    for _ in range(3):
        clock.tick(STALL_TIMEOUT)
        host.step()
        boinc.poll_now()
        assert not eventually(lambda: task.moved)
    assert task.state is TaskState.RUNNING
    host.slow = 0
    with HostLoop([host], boinc.poll_now):
        assert task.result(timeout=LONG_TIMEOUT) == 5
    assert task.moved == ""


def test_a_result_that_arrives_after_the_fallback_is_ignored(make_project, clock, start):
    project = make_project(clock=clock)

    def terms(tasks):
        return [Terms(delay_bound=100.0)] * len(tasks)

    master, boinc = start(project, clock, terms=terms)
    task = master.submit_task(jobs.identity, (5,), key="k")
    hosts = [project.host(f"owner {n}", slow=10**6, stands_in=lambda: "late") for n in range(2)]
    for host in hosts:
        wait_until(lambda: host.step() or host.jobs)  # noqa: B023
        clock.tick(400)
        boinc.poll_now()
    assert task.result(timeout=LONG_TIMEOUT) == 5
    for host in hosts:
        host.slow = 0
    with HostLoop(hosts, boinc.poll_now):
        wait_until(lambda: not any(host.jobs or host.reports for host in hosts))
    assert task.result() == 5
