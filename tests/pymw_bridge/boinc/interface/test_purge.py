"""Tests for a master whose BOINC project purges finished workunits."""

from __future__ import annotations

from pymw_bridge import Master
from pymw_bridge.boinc.states import FileDeleteState
from pymw_bridge.interfaces.boinc import BoincInterface
from tests.pymw_bridge.boinc.interface.conftest import Clock, wait_until
from tests.pymw_bridge.master import jobs
from tests.timeouts import LONG_TIMEOUT

DAY = 86_400.0


def test_a_task_whose_workunit_was_purged_is_computed_again(make_project, running_hosts):
    clock = Clock()
    project = make_project(clock=clock, purge_delay=2 * DAY)
    host = project.host("ann")

    def a_master():
        return Master(BoincInterface(project=project.resources(), clock=clock))

    def workunit():
        return project.store.workunits_by_key(["k"]).get("k")

    def compute():
        with a_master() as master, running_hosts(master, host):
            assert (
                master.submit_task(jobs.identity, (5,), key="k").result(timeout=LONG_TIMEOUT) == 5
            )

    compute()
    first = workunit().name
    clock.tick(4000.0)
    with a_master():
        wait_until(lambda: workunit().file_delete_state is FileDeleteState.DONE)
        clock.tick(10 * DAY)
        wait_until(lambda: workunit() is None)
    compute()
    assert workunit().name != first
