"""Tests that restarting a master neither loses nor duplicates tasks, however the master stopped."""

from __future__ import annotations

import pytest

from pymw_bridge import Master, TaskError, TaskState
from pymw_bridge.boinc.states import AssimilateState, ErrorMask
from pymw_bridge.interfaces.boinc import BoincInterface
from tests.pymw_bridge.boinc.interface.conftest import wait_until
from tests.pymw_bridge.master import jobs
from tests.timeouts import LONG_TIMEOUT


def workunit_of(project, key):
    return project.store.workunits_by_key([key]).get(key)


def is_ended(project, key):
    workunit = workunit_of(project, key)
    return workunit is not None and workunit.assimilate_state is not AssimilateState.INIT


def work_without_a_master(project, host):
    """Let `host` finish the workunit with the key "k", which an earlier master submitted.

    A temporary master runs the project meanwhile, but does not submit that task.
    """
    other = Master(BoincInterface(project=project.resources()))
    wait_until(lambda: host.step() or is_ended(project, "k"))
    wait_until(lambda: is_ended(project, "k"))
    other.leave()


def run_once(master, running_hosts, host):
    """Submit one task, wait for its result and stop the master."""
    with running_hosts(master, host):
        assert master.submit_task(jobs.identity, (5,), key="k").result(timeout=LONG_TIMEOUT) == 5
    master.leave()


@pytest.fixture
def left(project, make_master):
    """A task that a previous master left in progress."""
    master = make_master()
    task = master.submit_task(jobs.identity, (5,), key="k")
    wait_until(lambda: workunit_of(project, "k"))
    master.leave()
    assert task.state is TaskState.LEFT
    return task


def test_a_new_master_reattaches_to_a_workunit_in_progress(
    project, left, make_master, running_hosts
):
    before = workunit_of(project, "k")
    assert before.error_mask == ErrorMask.NONE
    master = make_master()
    task = master.submit_task(jobs.identity, (5,), key="k")
    running_hosts(master, project.host("ann"))
    assert task.result(timeout=LONG_TIMEOUT) == 5
    assert workunit_of(project, "k").id == before.id


def test_a_task_that_finished_between_masters_returns_at_once(project, left, make_master):
    work_without_a_master(project, project.host("ann"))
    task = make_master().submit_task(jobs.identity, (5,), key="k")
    assert task.result(timeout=LONG_TIMEOUT) == 5


def test_a_delivered_result_is_not_computed_again(project, make_master, running_hosts):
    """The program may have crashed after receiving the result but before storing it."""
    host = project.host("ann")
    for _ in range(3):
        run_once(make_master(), running_hosts, host)
    assert len(host.computed) == 1


def test_a_task_that_failed_is_computed_again_when_resubmitted(
    project, make_master, running_hosts, tmp_path
):
    (tmp_path / "attempts").mkdir()
    for expected in (0, 1):
        master = make_master()
        running_hosts(master, project.host("ann"))
        task = master.submit_task(jobs.fail_until, (str(tmp_path / "attempts"), 1), key="k")
        if expected:
            assert task.result(timeout=LONG_TIMEOUT) == 1
        else:
            with pytest.raises(TaskError, match="attempt 0"):
                task.result(timeout=LONG_TIMEOUT)
        master.leave()


def test_a_result_whose_output_has_gone_is_computed_again(project, make_master, running_hosts):
    host = project.host("ann")
    for _ in range(2):
        run_once(make_master(), running_hosts, host)
        for path in project.project.uploads.rglob("*_0"):
            path.unlink()
    assert len(host.computed) == 2


def test_a_task_without_a_key_is_cancelled_when_its_master_exits(project, make_master):
    master = make_master()
    task = master.submit(jobs.null)
    host = project.host("ann", slow=10**6)
    wait_until(lambda: host.step() or host.jobs)
    master.leave()
    assert task.cancelled()
    host.step()
    assert not host.jobs


def test_journalled_tasks_are_not_computed_again_after_a_restart(project, running_hosts, tmp_path):
    """A result counts as delivered only once the master has recorded it in its journal file."""
    host = project.host("ann")
    for _ in range(2):
        interface = BoincInterface(project=project.resources())
        with Master(interface, journal=tmp_path / "journal") as master, running_hosts(master, host):
            tasks = [master.submit(jobs.identity, number) for number in range(5)]
            assert [task.result(timeout=LONG_TIMEOUT) for task in tasks] == list(range(5))
    assert len(host.computed) == 5


def test_an_exception_in_the_program_does_not_cancel_tasks_with_keys(project):
    def program():
        with Master(BoincInterface(project=project.resources())) as master:
            master.submit_task(jobs.null, key="k")
            wait_until(lambda: workunit_of(project, "k"))
            raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        program()
    assert workunit_of(project, "k").error_mask == ErrorMask.NONE
