"""A master that stops, however it stops, loses nothing and doubles nothing."""

from __future__ import annotations

import pytest

from pymw_bridge import Master, TaskError, TaskState
from pymw_bridge.boinc.states import AssimilateState, ErrorMask
from pymw_bridge.interfaces.boinc import BoincInterface
from tests.pymw_bridge.boinc.interface.conftest import wait_until
from tests.pymw_bridge.master import jobs
from tests.timeouts import PLENTY


def workunit_of(project, key):
    return project.store.workunits_by_key([key]).get(key)


def is_ended(project, key):
    workunit = workunit_of(project, key)
    return workunit is not None and workunit.assimilate_state is not AssimilateState.INIT


def work_without_a_master(project, host):
    """What the web processes and a master do whose program wants nothing of this."""
    other = Master(BoincInterface(project=project.resources()))
    wait_until(lambda: host.step() or is_ended(project, "k"))
    wait_until(lambda: is_ended(project, "k"))
    other.leave()


def run_once(master, crowd, host):
    """A program of one task, from its beginning to its end."""
    with crowd(master, host):
        assert master.submit_task(jobs.identity, (5,), key="k").result(timeout=PLENTY) == 5
    master.leave()


@pytest.fixture
def left(project, make_master):
    """A task that was left under way by the master before."""
    master = make_master()
    task = master.submit_task(jobs.identity, (5,), key="k")
    wait_until(lambda: workunit_of(project, "k"))
    master.leave()
    assert task.state is TaskState.LEFT
    return task


def test_a_later_master_meets_a_workunit_that_is_under_way(project, left, make_master, crowd):
    before = workunit_of(project, "k")
    assert before.error_mask == ErrorMask.NONE
    master = make_master()
    task = master.submit_task(jobs.identity, (5,), key="k")
    crowd(master, project.host("ann"))
    assert task.result(timeout=PLENTY) == 5
    assert workunit_of(project, "k").id == before.id


@pytest.mark.slow
def test_what_ended_in_the_meantime_is_there_at_once(project, left, make_master):
    work_without_a_master(project, project.host("ann"))
    task = make_master().submit_task(jobs.identity, (5,), key="k")
    assert task.result(timeout=PLENTY) == 5


def test_what_was_delivered_before_is_not_computed_again(project, make_master, crowd):
    """The program may have died just after it heard the result, and before it wrote it down."""
    host = project.host("ann")
    for _ in range(3):
        run_once(make_master(), crowd, host)
    assert len(host.computed) == 1


@pytest.mark.slow
def test_a_delivered_error_is_not_the_last_word(project, make_master, crowd, tmp_path):
    (tmp_path / "attempts").mkdir()
    for expected in (0, 1):
        master = make_master()
        crowd(master, project.host("ann"))
        task = master.submit_task(jobs.fail_until, (str(tmp_path / "attempts"), 1), key="k")
        if expected:
            assert task.result(timeout=PLENTY) == 1
        else:
            with pytest.raises(TaskError, match="attempt 0"):
                task.result(timeout=PLENTY)
        master.leave()


def test_a_result_whose_output_has_gone_is_computed_again(project, make_master, crowd):
    host = project.host("ann")
    for _ in range(2):
        run_once(make_master(), crowd, host)
        for path in project.project.uploads.rglob("*_0"):
            path.unlink()
    assert len(host.computed) == 2


def test_a_task_without_a_key_ends_with_its_master(project, make_master):
    master = make_master()
    task = master.submit(jobs.null)
    host = project.host("ann", slow=10**6)
    wait_until(lambda: host.step() or host.jobs)
    master.leave()
    assert task.cancelled()
    host.step()
    assert not host.jobs


def test_a_journal_and_a_project_agree(project, crowd, tmp_path):
    """A result counts as delivered only when it is in the journal."""
    host = project.host("ann")
    for _ in range(2):
        interface = BoincInterface(project=project.resources())
        with Master(interface, journal=tmp_path / "journal") as master, crowd(master, host):
            tasks = [master.submit(jobs.identity, number) for number in range(5)]
            assert [task.result(timeout=PLENTY) for task in tasks] == list(range(5))
    assert len(host.computed) == 5


def test_an_exception_in_the_program_leaves_what_has_a_key(project):
    def program():
        with Master(BoincInterface(project=project.resources())) as master:
            master.submit_task(jobs.null, key="k")
            wait_until(lambda: workunit_of(project, "k"))
            raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        program()
    assert workunit_of(project, "k").error_mask == ErrorMask.NONE
