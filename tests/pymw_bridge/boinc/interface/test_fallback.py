"""Tasks that no volunteer takes are run by the master's own machine."""

from __future__ import annotations

import pytest

from pymw_bridge import Master, TaskState
from pymw_bridge.boinc.states import ErrorMask
from pymw_bridge.boinc.tasks.submission import Terms
from pymw_bridge.interfaces.boinc import BoincInterface
from pymw_bridge.interfaces.fallback import FallbackInterface
from tests.pymw_bridge.boinc.interface.conftest import Clock, wait_until
from tests.pymw_bridge.boinc.scripted import Crowd
from tests.pymw_bridge.master import jobs
from tests.timeouts import PLENTY

IDENTITY = "tests.pymw_bridge.master.jobs:identity"
PATIENCE = 600.0


@pytest.fixture
def clock():
    return Clock()


@pytest.fixture
def start():
    """start(project, clock) -> (master, boinc interface); patience is in virtual seconds."""
    masters = []

    def make(project, clock, **options):
        boinc = BoincInterface(project=project.resources(), clock=clock, **options)
        fallback = FallbackInterface(_Patient(boinc), "multicore", patience=0.04)
        masters.append(Master(fallback))
        return masters[-1], boinc

    yield make
    for master in masters:
        master.leave()


class _Patient:
    """The interface with the patience of a project in virtual time."""

    def __init__(self, boinc):
        self._boinc = boinc

    def __getattr__(self, name):
        return getattr(self._boinc, name)

    def stalled(self, task, patience):
        return self._boinc.stalled(task, PATIENCE)


def workunit_of(project, key):
    return project.store.workunits_by_key([key])[key]


@pytest.mark.slow
def test_without_any_host_a_task_moves_when_patience_is_over(
    make_project, clock, start, eventually
):
    project = make_project(clock=clock)
    master, boinc = start(project, clock)
    task = master.submit_task(jobs.identity, (5,), key="k")
    wait_until(lambda: project.store.counts()["unsent"] == 1)
    clock.tick(PATIENCE - 1)
    boinc.look()
    assert not eventually(lambda: task.moved)
    clock.tick(2)
    assert task.result(timeout=PLENTY) == 5
    assert "no eligible host" in task.moved
    wait_until(lambda: workunit_of(project, "k").error_mask == ErrorMask.CANCELLED)


def test_a_task_moves_when_deadlines_were_missed_twice(make_project, clock, start):
    project = make_project(clock=clock)

    def terms(tasks):
        return [Terms(delay_bound=100.0)] * len(tasks)

    master, boinc = start(project, clock, terms=terms)
    task = master.submit_task(jobs.identity, (5,), key="k")
    for number in range(2):
        host = project.host(f"owner {number}", slow=10**6)
        wait_until(lambda: host.step() or host.jobs)  # noqa: B023
        clock.tick(400)
        boinc.look()
    assert task.result(timeout=PLENTY) == 5
    assert "deadline 2 times" in task.moved


def test_a_task_moves_when_none_of_the_hosts_that_ask_may_compute_it(make_project, clock, start):
    """A quorum of two, and all hosts belong to one person."""
    project = make_project(clock=clock, entries=(IDENTITY,), believe_all=False, quorum=2)
    master, boinc = start(project, clock)
    task = master.submit_task(IDENTITY, (5,), key="k")

    def tick():
        clock.tick(30)
        boinc.look()

    with Crowd([project.host("ann"), project.host("ann")], boinc.look, tick=tick):
        assert task.result(timeout=PLENTY) == 5
    assert "busy or ineligible" in task.moved


def test_a_task_that_no_host_may_compute_moves_at_once(make_project, clock, start):
    project = make_project(clock=clock)
    master, _ = start(project, clock, terms=lambda tasks: [None] * len(tasks))
    task = master.submit_task(jobs.identity, (5,), key="k")
    assert task.result(timeout=PLENTY) == 5
    assert "no host is allowed" in task.moved
    assert project.store.workunits_by_key(["k"]) == {}


@pytest.mark.slow
def test_a_task_that_a_host_computes_stays_there(make_project, clock, start, eventually):
    project = make_project(clock=clock)
    master, boinc = start(project, clock)
    task = master.submit_task(jobs.identity, (5,), key="k")
    host = project.host("ann", slow=10**6)
    wait_until(lambda: host.step() or host.jobs)
    boinc.look()
    wait_until(lambda: task.state is TaskState.RUNNING)
    for _ in range(3):
        clock.tick(PATIENCE)
        host.step()
        boinc.look()
        assert not eventually(lambda: task.moved)
    assert task.state is TaskState.RUNNING
    host.slow = 0
    with Crowd([host], boinc.look):
        assert task.result(timeout=PLENTY) == 5
    assert task.moved == ""


def test_a_result_that_comes_after_the_move_changes_nothing(make_project, clock, start):
    project = make_project(clock=clock)

    def terms(tasks):
        return [Terms(delay_bound=100.0)] * len(tasks)

    master, boinc = start(project, clock, terms=terms)
    task = master.submit_task(jobs.identity, (5,), key="k")
    hosts = [project.host(f"owner {n}", slow=10**6, stands_in=lambda: "late") for n in range(2)]
    for host in hosts:
        wait_until(lambda: host.step() or host.jobs)  # noqa: B023
        clock.tick(400)
        boinc.look()
    assert task.result(timeout=PLENTY) == 5
    for host in hosts:
        host.slow = 0
    with Crowd(hosts, boinc.look):
        wait_until(lambda: not any(host.jobs or host.reports for host in hosts))
    assert task.result() == 5
