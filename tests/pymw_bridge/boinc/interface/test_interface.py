"""Tests for `BoincInterface` with scripted hosts: submission, results, failures, cancellation."""

from __future__ import annotations

import errno
import threading

import pytest

from pymw_bridge import Master, TaskError, TaskState, TaskTimeout, WorkunitFailed
from pymw_bridge.boinc.states import ErrorMask, FileDeleteState, ServerState
from pymw_bridge.boinc.store import StoreUnavailable
from pymw_bridge.boinc.tasks.submission import Terms
from pymw_bridge.interfaces.boinc import BoincInterface
from tests.pymw_bridge.boinc.interface.conftest import Clock, wait_until
from tests.pymw_bridge.master import jobs
from tests.timeouts import LONG_TIMEOUT


def workunit_of(project, key):
    return project.store.workunits_by_key([key])[key]


def results_of(project, key):
    number = workunit_of(project, key).id
    return project.store.results_of([number]).get(number, [])


def test_a_task_is_computed_by_a_host(project, make_master, running_hosts):
    master = make_master()
    running_hosts(master, project.host("ann"))
    task = master.submit(jobs.identity, 7)
    assert task.result(timeout=LONG_TIMEOUT) == 7
    status = master.status()["interface"]
    assert (status["hosts"], status["over"], status["tasks_in_flight"]) == (1, 1, 0)


def test_many_tasks_are_submitted_in_bulk(project, make_master, running_hosts):
    """A thousand workunits are created in one transaction, and shared files are stored once."""
    master = make_master()
    tasks = [master.submit(jobs.identity, number % 10) for number in range(1000)]
    running_hosts(master, *(project.host(f"owner {n}", ncpus=16) for n in range(4)))
    assert [task.result(timeout=300) for task in tasks] == [n % 10 for n in range(1000)]
    assert len(list(project.project.files.glob("image_*"))) == 1


def test_terms_are_requested_for_many_tasks_at_a_time(project, make_master, running_hosts):
    asked, all_there = [], threading.Event()

    def terms(tasks):
        asked.append(len(tasks))
        assert all_there.wait(LONG_TIMEOUT)
        return [Terms(label=f"no. {task.call.args[0]}") for task in tasks]

    master = make_master(terms=terms)
    tasks = [master.submit_task(jobs.identity, (n,), key=f"k{n}") for n in range(50)]
    wait_until(lambda: master.status()["interface"]["tasks_in_flight"] == 50)
    all_there.set()
    running_hosts(master, project.host("ann"))
    for task in tasks:
        task.result(timeout=LONG_TIMEOUT)
    assert sum(asked) == 2 * 50  # requested again once the files are staged
    assert len(asked) <= 4
    assert workunit_of(project, "k7").label == "no. 7"


def test_an_exception_fails_only_its_own_task(project, make_master, running_hosts):
    master = make_master()
    running_hosts(master, project.host("ann"))
    good, bad = master.submit(jobs.identity, 1), master.submit(jobs.print_then_fail)
    with pytest.raises(TaskError, match="it broke here") as caught:
        bad.result(timeout=LONG_TIMEOUT)
    assert caught.value.exc_type == "ValueError"
    assert "last words" in caught.value.stdout
    assert "print_then_fail" in caught.value.traceback
    assert good.result(timeout=LONG_TIMEOUT) == 1


def test_a_task_that_fails_on_every_host_reports_the_last_error(
    project, make_master, running_hosts
):
    master = make_master()
    running_hosts(master, *(project.host(f"owner {n}", fails=1.0) for n in range(6)))
    task = master.submit(jobs.null)
    with pytest.raises(WorkunitFailed, match=r"too many hosts failed.*status 11") as caught:
        task.result(timeout=LONG_TIMEOUT)
    assert caught.value.stderr == "it crashed here"
    assert caught.value.task is task


def test_a_task_that_takes_too_long_everywhere_is_a_timeout(project, make_master, running_hosts):
    master = make_master()
    running_hosts(master, *(project.host(f"owner {n}", fails=1.0, status=197) for n in range(6)))
    task = master.submit_task(jobs.null, timeout=5, key="k")
    with pytest.raises(TaskTimeout):
        task.result(timeout=LONG_TIMEOUT)
    assert workunit_of(project, "k").seconds_bound == 5


def test_occasional_host_failures_only_delay_tasks(project, make_master, running_hosts):
    master = make_master()
    running_hosts(master, project.host("ann", fails=0.3), project.host("bob", aborts=0.3, seed=1))
    running_hosts(master, project.host("eve"), project.host("joe"))
    tasks = [master.submit(jobs.identity, number) for number in range(40)]
    assert [task.result(timeout=LONG_TIMEOUT) for task in tasks] == list(range(40))


def test_a_retry_is_a_new_workunit(project, make_master, running_hosts, tmp_path):
    master = make_master()
    (tmp_path / "attempts").mkdir()
    task = master.submit_task(jobs.fail_until, (str(tmp_path / "attempts"), 2), retries=2, key="k")
    running_hosts(master, project.host("ann"))
    assert task.result(timeout=LONG_TIMEOUT) == 2
    assert task.attempts == 3
    assert workunit_of(project, "k").id == 3


def test_progress_reported_by_a_host_reaches_the_task(make_project, make_master, running_hosts):
    clock = Clock()
    project = make_project(clock=clock)
    master = make_master(project, clock=clock)
    task, seen = master.submit(jobs.null), []
    host = project.host("ann", slow=20)
    wait_until(lambda: host.step() or host.jobs)
    sent = clock.now
    for steps in (5, 10):
        while next(iter(host.jobs.values())).steps <= steps:  # progress lags by one step
            clock.tick(3)
            host.step()
        master._adapter.interface.poll_now()
        wait_until(lambda: seen.append(task.progress) or task.progress >= steps / 20)  # noqa: B023
    assert task.state is TaskState.RUNNING
    assert seen == sorted(seen)
    assert seen[-1] < 1
    host.slow = 0
    running_hosts(master, host)
    task.result(timeout=LONG_TIMEOUT)
    assert task.times.started == sent


def test_a_cancelled_task_stops_on_its_host(project, make_master, running_hosts):
    master = make_master()
    host = project.host("ann", slow=10**6)
    running_hosts(master, host)
    task = master.submit_task(jobs.null, key="k")
    wait_until(lambda: host.jobs)
    assert task.cancel()
    wait_until(lambda: not host.jobs)
    assert workunit_of(project, "k").error_mask == ErrorMask.CANCELLED


def test_a_task_that_was_cancelled_may_be_submitted_again(project, make_master, running_hosts):
    master = make_master()
    for _ in range(3):
        assert master.submit_task(jobs.null, key="k").cancel()
    again = master.submit_task(jobs.identity, (5,), key="k")
    running_hosts(master, project.host("ann"))
    assert again.result(timeout=LONG_TIMEOUT) == 5


def test_aborting_a_workunit_externally_fails_its_task(project, make_master):
    master = make_master()
    task = master.submit_task(jobs.null, key="k")
    wait_until(lambda: project.store.workunits_by_key(["k"]))

    def abort():
        workunit = project.store.lock_workunit(workunit_of(project, "k").id)
        workunit.error_mask, workunit.transition_time = ErrorMask.CANCELLED, 0.0
        project.store.save_workunits([workunit])

    project.store.atomically(abort)
    with pytest.raises(WorkunitFailed, match="was cancelled"):
        task.result(timeout=LONG_TIMEOUT)


def test_private_files_reach_the_host(project, make_master, running_hosts, tmp_path):
    path = tmp_path / "secret.txt"
    path.write_text("a secret")
    master = make_master(terms=lambda tasks: [Terms(private=True)] * len(tasks))
    running_hosts(master, project.host("ann"))
    task = master.submit_task(jobs.read_files, ("secret.txt",), data_files=[path])
    assert task.result(timeout=LONG_TIMEOUT) == ["a secret"]
    assert {file.name[:2] for file in project.project.files.iterdir()} == {"p_", "im"}


def test_a_missing_data_file_fails_only_its_own_task(project, make_master, running_hosts, tmp_path):
    path = tmp_path / "data"
    path.write_text("x")
    gate = threading.Event()

    def terms(tasks):
        gate.wait(LONG_TIMEOUT)
        return [Terms()] * len(tasks)

    master = make_master(terms=terms)
    running_hosts(master, project.host("ann"))
    bad = master.submit_task(jobs.null, data_files=[path])
    good = master.submit(jobs.identity, 1)
    path.unlink()
    gate.set()
    assert good.result(timeout=LONG_TIMEOUT) == 1
    with pytest.raises(TaskError, match="No such file"):
        bad.result(timeout=LONG_TIMEOUT)


def test_a_temporary_store_outage_loses_no_tasks(project, make_master, running_hosts, monkeypatch):
    monkeypatch.setattr("pymw_bridge.interfaces.boinc._RETRY_DELAY", 0.01)
    master = make_master()
    store = master._adapter.interface._resources.store
    add, away = store.add_workunits, iter(range(3))

    def sometimes(workunits):
        if next(away, None) is not None:
            raise StoreUnavailable("busy")
        return add(workunits)

    monkeypatch.setattr(store, "add_workunits", sometimes)
    running_hosts(master, project.host("ann"))
    tasks = [master.submit(jobs.identity, number) for number in range(5)]
    assert [task.result(timeout=LONG_TIMEOUT) for task in tasks] == list(range(5))
    assert next(away, None) is None


def test_a_failing_submission_does_not_block_other_tasks_from_finishing(
    project, make_master, running_hosts, caplog
):
    """The `terms` callback raises for the second task, but the first task still finishes."""

    def terms(tasks):
        if any(task.key == "bad" for task in tasks):
            raise ArithmeticError("on which terms?")
        return [Terms()] * len(tasks)

    master = make_master(terms=terms)
    good = master.submit_task(jobs.identity, (1,), key="good")
    wait_until(lambda: project.store.workunits_by_key(["good"]))
    bad = master.submit_task(jobs.null, key="bad")
    wait_until(lambda: "on which terms?" in caplog.text)
    running_hosts(master, project.host("ann"))
    assert good.result(timeout=LONG_TIMEOUT) == 1
    assert not bad.done()


def test_a_task_can_be_resubmitted_while_it_is_being_cancelled(project, running_hosts):
    again = []

    class Slow(BoincInterface):
        def kill_task(self, task):
            again.append(master.submit_task(jobs.identity, (5,), key="k"))
            wait_until(lambda: self._tasks.workunit_of(again[0]))
            return super().kill_task(task)

    with Master(Slow(project=project.resources())) as master:
        task = master.submit_task(jobs.identity, (5,), key="k")
        wait_until(lambda: project.store.workunits_by_key(["k"]))
        task.cancel()
        running_hosts(master, project.host("ann"))
        assert again[0].result(timeout=LONG_TIMEOUT) == 5


def test_close_does_not_wait_for_the_next_poll(project, monkeypatch):
    """`close()` is called just as the background thread is about to poll again."""
    monkeypatch.setattr("pymw_bridge.interfaces.remote_base._POLL_INTERVAL", 3600.0)
    interface = BoincInterface(project=project.resources())
    closing = threading.Thread(target=interface.close)

    class Late(threading.Event):
        def clear(self):
            if closing.ident is None:
                closing.start()
                assert self.wait(LONG_TIMEOUT)
            super().clear()

    interface._tasks.work_available = Late()
    interface.attach(lambda: None)
    interface.poll_now()
    wait_until(lambda: closing.ident is not None)
    closing.join(LONG_TIMEOUT)
    assert not closing.is_alive()


def test_unclaimed_output_files_are_deleted(make_project, make_master, running_hosts):
    project = make_project(delete_delay=0.2)
    first = make_master(project)
    first.submit_task(jobs.null, key="k")
    wait_until(lambda: project.store.workunits_by_key(["k"]))
    first.leave()
    master = make_master(project)
    running_hosts(master, project.host("ann"))
    wait_until(lambda: workunit_of(project, "k").file_delete_state is FileDeleteState.DONE)
    assert not any(path.is_file() for path in project.project.uploads.rglob("*"))


def test_an_idle_master_closes_at_once(project):
    with Master(BoincInterface(project=project.resources())):
        pass
    assert all(thread.name != "pymw-boinc" for thread in threading.enumerate())


def test_a_result_in_progress_is_not_sent_to_a_second_host(project, make_master, running_hosts):
    """A host that loses replies has its results resent, and no other host receives them."""
    master = make_master()
    tasks = [master.submit_task(jobs.identity, (n,), key=f"k{n}") for n in range(30)]
    running_hosts(master, project.host("ann", deaf=0.5), project.host("bob", forgets=0.3, away=0.3))
    assert [task.result(timeout=LONG_TIMEOUT) for task in tasks] == list(range(30))
    for number in range(30):
        (result,) = results_of(project, f"k{number}")
        assert result.server_state is ServerState.OVER


def test_two_masters_with_the_same_task_key_both_get_the_result(
    project, make_master, running_hosts
):
    host, one, other = project.host("ann"), make_master(), make_master()
    first = one.submit_task(jobs.identity, (5,), key="k")
    wait_until(lambda: "k" in project.store.workunits_by_key(["k"]))
    second = other.submit_task(jobs.identity, (5,), key="k")
    wait_until(lambda: other.status()["interface"]["tasks_in_flight"])
    running_hosts(one, host)
    assert [task.result(timeout=LONG_TIMEOUT) for task in (first, second)] == [5, 5]
    assert len(host.computed) == 1


def test_tasks_are_retried_when_the_servers_disk_is_full(
    project, make_master, running_hosts, monkeypatch, request
):
    monkeypatch.setattr("pymw_bridge.interfaces.boinc._RETRY_DELAY", 0.01)
    resources = project.resources()
    request.addfinalizer(resources.close)
    stage, failures = resources.stage, [OSError(errno.ENOSPC, "No space left on device")]

    def on_a_full_disk(file, content):
        if failures:
            raise failures.pop()
        stage(file, content)

    master = make_master(resources={"stage": on_a_full_disk})
    tasks = [master.submit(jobs.identity, number) for number in range(3)]
    running_hosts(master, project.host("ann"))
    assert [task.result(timeout=LONG_TIMEOUT) for task in tasks] == [0, 1, 2]


def test_an_owner_excluded_during_a_store_outage_stays_excluded(project, make_master, monkeypatch):
    monkeypatch.setattr("pymw_bridge.interfaces.boinc._RETRY_DELAY", 0.01)
    asked = []

    def terms(tasks):
        asked.append(len(tasks))
        if len(asked) == 2:
            raise StoreUnavailable("for a moment")
        return [Terms(excluded=(7,) if len(asked) > 1 else ())] * len(tasks)

    make_master(terms=terms).submit_task(jobs.null, key="k")
    wait_until(lambda: len(asked) > 3)
    wait_until(lambda: workunit_of(project, "k").excluded == (7,))
