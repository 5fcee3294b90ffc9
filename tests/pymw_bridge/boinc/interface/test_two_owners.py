"""Tests that a project with only two host owners reaches a quorum after one owner's
result fails.
"""

from __future__ import annotations

import pytest

from pymw_bridge import Master
from pymw_bridge.boinc.states import ServerState
from pymw_bridge.interfaces.boinc import BoincInterface
from tests.pymw_bridge.boinc.interface.conftest import Clock, wait_until
from tests.timeouts import LONG_TIMEOUT

IDENTITY = "tests.pymw_bridge.master.jobs:identity"


@pytest.fixture
def clock():
    return Clock()


@pytest.fixture
def project(make_project, clock):
    """A project with a quorum of two owners, in which results from new hosts count too."""
    return make_project(
        entries=(IDENTITY,), clock=clock, believe_all=False, quorum=2, replay_share=0.0
    )


@pytest.fixture
def master(project, clock):
    interface = BoincInterface(1, project=project.resources(), clock=clock)
    with Master(interface) as master:
        yield master


def results_of(project, key):
    number = project.store.workunits_by_key([key])[key].id
    return project.store.results_of([number])[number]


@pytest.mark.parametrize("trouble", [{"aborts": 1.0}, {"fails": 1.0}], ids=["aborts", "fails"])
def test_a_task_finishes_after_one_of_two_owners_fails_it(
    project, master, running_hosts, clock, trouble
):
    ann, bob = project.host("ann", entry=IDENTITY), project.host("bob", entry=IDENTITY, **trouble)
    for host in (ann, bob):
        host.step()
        project.store.record_outcomes(host.hostid, valid=1)  # so that neither host is new
    task = master.submit_task(IDENTITY, (5,), key="k")

    def tick():
        clock.tick()
        if bob.reports:  # Bob fails once and then works normally
            bob.aborts = bob.fails = 0.0

    wait_until(lambda: project.store.counts()["unsent"] == 2)
    running_hosts(master, bob, ann, tick=tick)
    assert task.result(timeout=LONG_TIMEOUT) == 5
    first, *others = results_of(project, "k")
    assert all(result.server_state is ServerState.OVER for result in (first, *others))
    owners = {result.owner for result in (first, *others)}
    assert (len(others), len(owners), 0 in owners) == (2, 2, False)
