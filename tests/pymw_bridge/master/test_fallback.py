"""Tests that `FallbackInterface` runs a stalled task on its second interface exactly once."""

from __future__ import annotations

import threading

import pytest

from pymw_bridge import (
    InterfaceException,
    Master,
    TaskError,
    TaskException,
    TaskState,
    TaskTimeout,
    WorkunitFailed,
    get_interface,
)
from pymw_bridge.interfaces.fallback import FallbackInterface
from tests.pymw_bridge.master import jobs
from tests.timeouts import LONG_TIMEOUT


class FakeRemoteInterface:
    """A fake primary interface that holds each task until the test finishes it or marks it as
    stalled.
    """

    returns_at_once = True
    durable = True

    def __init__(self):
        self.held = []
        self.killed = []
        self.stuck = ""
        self.asked = []
        self.closed = None
        self.arrived = threading.Semaphore(0)

    def execute_task(self, task, worker):
        self.held.append(task)
        self.arrived.release()

    def stalled(self, task, patience):
        self.asked.append(patience)
        return self.stuck

    def kill_task(self, task):
        self.killed.append(task)
        return True

    def close(self, force=False):
        self.closed = force

    def next(self):
        assert self.arrived.acquire(timeout=LONG_TIMEOUT)
        return self.held[-1]


@pytest.fixture
def crowd():
    return FakeRemoteInterface()


@pytest.fixture
def master(make_master, crowd):
    return make_master(FallbackInterface(crowd, get_interface("multicore"), patience=0.02))


def test_a_task_that_makes_progress_stays_on_the_first_interface(master, crowd, eventually):
    task = master.submit(jobs.identity, 3)
    proxy = crowd.next()
    proxy.task_started()
    proxy.set_progress(0.5)
    eventually(lambda: len(crowd.asked) > 2)
    assert (task.state, task.progress, task.moved) == (TaskState.RUNNING, 0.5, "")
    proxy.set_output("said", "warned")
    proxy.task_finished(None, 42)
    assert task.result(timeout=LONG_TIMEOUT) == 42
    assert (task.stdout, task.stderr, crowd.killed) == ("said", "warned", [])


def test_a_stalled_task_is_cancelled_and_run_on_the_second_interface(master, crowd, caplog):
    caplog.set_level("INFO", logger="pymw_bridge")
    task = master.submit(jobs.identity, 3)
    crowd.next()
    crowd.stuck = "no host asked for work for 10 minutes"
    assert task.result(timeout=LONG_TIMEOUT) == 3
    assert crowd.killed == crowd.held
    assert task.moved == crowd.stuck
    assert "to the second interface: no host asked" in caplog.text
    assert set(crowd.asked) == {0.02}
    assert master.status()["interface"]["moved"] == 1


def test_a_recovered_first_interface_keeps_tasks_that_were_not_moved_yet(
    master, crowd, tmp_path, eventually
):
    flag = tmp_path / "flag"
    tasks = [master.submit_task(jobs.half_way, (str(flag),)) for _ in range(6)]
    eventually(lambda: len(crowd.held) == 6)
    crowd.stuck = "the lab is away"
    eventually(lambda: len(crowd.killed) >= 2 and any(task.progress for task in tasks))
    crowd.stuck = ""
    flag.touch()
    for proxy in crowd.held:
        proxy.task_finished(None, "in the lab")
    assert sorted(task.result(LONG_TIMEOUT) for task in tasks) == 2 * ["done"] + 4 * ["in the lab"]


def test_all_tasks_move_while_the_first_interface_is_unavailable(master, crowd):
    crowd.stuck = "the lab is away"
    assert list(master.map(jobs.identity, range(50), timeout=LONG_TIMEOUT)) == list(range(50))


def test_progress_restarts_on_the_second_interface(master, crowd, tmp_path, eventually):
    flag = tmp_path / "flag"
    task = master.submit(jobs.half_way, str(flag))
    proxy = crowd.next()
    proxy.task_started()
    proxy.set_progress(0.9)
    crowd.stuck = "its host has gone"
    eventually(lambda: task.progress == 0.5)
    proxy.set_progress(1.0)
    assert task.progress == 0.5
    flag.touch()
    assert task.result(timeout=LONG_TIMEOUT) == "done"


def test_a_late_result_from_the_first_interface_is_ignored(master, crowd, eventually):
    task = master.submit(jobs.identity, "of the second")
    proxy = crowd.next()
    crowd.stuck = "its host has gone"
    eventually(lambda: task.moved)
    proxy.task_finished(None, "of the first")
    assert task.result(timeout=LONG_TIMEOUT) == "of the second"


def test_a_task_whose_workunit_failed_moves_to_the_second_interface(master, crowd):
    task = master.submit(jobs.identity, 5)
    proxy = crowd.next()
    proxy.task_finished(proxy.failure("three hosts gave it up", WorkunitFailed))
    assert task.result(timeout=LONG_TIMEOUT) == 5
    assert task.moved == "three hosts gave it up"


def test_an_exception_in_the_task_does_not_trigger_the_fallback(master, crowd):
    task = master.submit(jobs.identity, 5)
    proxy = crowd.next()
    proxy.task_finished(proxy.failure("by zero", exc_type="ZeroDivisionError"))
    with pytest.raises(TaskError, match="by zero") as caught:
        task.result(timeout=LONG_TIMEOUT)
    assert (caught.value.task, task.moved) == (task, "")


def test_retries_of_a_moved_task_stay_on_the_second_interface(master, crowd, tmp_path):
    task = master.submit_task(jobs.die_until, (str(tmp_path), 2), retries=2)
    crowd.next()
    crowd.stuck = "no host asked for work"
    assert task.result(timeout=LONG_TIMEOUT) == 2
    assert len(crowd.held) == 1


def test_the_timeout_is_enforced_on_the_second_interface(master, crowd):
    task = master.submit_task(jobs.hang, timeout=0.3)
    crowd.next()
    crowd.stuck = "no host asked for work"
    with pytest.raises(TaskTimeout) as caught:
        task.result(timeout=LONG_TIMEOUT)
    assert (caught.value.task, task.stdout) == (task, caught.value.stdout)


@pytest.mark.parametrize("moved", [False, True])
def test_a_cancelled_task_is_stopped_on_either_interface(master, crowd, eventually, moved):
    task = master.submit(jobs.hang)
    crowd.next()
    if moved:
        crowd.stuck = "its host has gone"
        eventually(lambda: task.progress == 0.5)
    assert task.cancel()
    assert crowd.killed == crowd.held
    eventually(lambda: not master.status()["interface"]["second"]["tasks_in_flight"])


def test_a_task_cancelled_during_dispatch_does_not_run(make_master, crowd, eventually):
    dispatching, cancelled = threading.Event(), threading.Event()

    class Slow(FallbackInterface):
        def execute_batch(self, tasks):
            dispatching.set()
            assert cancelled.wait(timeout=LONG_TIMEOUT)
            super().execute_batch(tasks)

    master = make_master(Slow(crowd, get_interface("inline"), patience=60))
    late = master.submit(jobs.null)
    assert dispatching.wait(timeout=LONG_TIMEOUT)
    assert late.cancel()
    cancelled.set()
    following = master.submit(jobs.null)
    eventually(lambda: any(proxy.outer is following for proxy in crowd.held))
    # The cancelled task either reached the first interface and was killed, or never arrived.
    eventually(lambda: len(crowd.held) - len(crowd.killed) == 1)
    (proxy,) = (proxy for proxy in crowd.held if proxy not in crowd.killed)
    assert proxy.outer is following
    proxy.task_finished(None, "fine")
    assert following.result(timeout=LONG_TIMEOUT) == "fine"
    master.shutdown()


def test_a_key_can_be_resubmitted_while_its_task_is_being_cancelled(make_master, crowd):
    again = []

    class Slow(FallbackInterface):
        def kill_task(self, task):
            again.append(master.submit_task(jobs.null, key="k"))
            crowd.next()
            return super().kill_task(task)

    master = make_master(Slow(crowd, get_interface("inline"), patience=60))
    task = master.submit_task(jobs.null, key="k")
    first = crowd.next()
    task.cancel()
    assert crowd.killed == [first]
    crowd.held[1].task_finished(None, "fine")
    assert again[0].result(timeout=LONG_TIMEOUT) == "fine"


def test_a_task_must_be_accepted_by_both_interfaces(make_master, crowd):
    def refuse(task):
        raise TaskException("not for volunteers")

    crowd.check_task = refuse
    master = make_master(FallbackInterface(crowd, get_interface("inline")))
    with pytest.raises(TaskException, match="not for volunteers"):
        master.submit(jobs.null)


def test_an_interface_that_cannot_report_stalls_keeps_its_tasks(make_master):
    master = make_master(FallbackInterface("inline", "inline", patience=0.01))
    assert master.submit(jobs.identity, 1).result(timeout=LONG_TIMEOUT) == 1


def test_leaving_keeps_tasks_with_keys_on_the_first_interface(crowd):
    master = Master(FallbackInterface(crowd, get_interface("multicore"), patience=60))
    kept = master.submit_task(jobs.null, key="kept")
    lost = master.submit_task(jobs.identity, (1,))
    for _ in range(2):
        crowd.next()
    master.leave()
    assert (kept.state, lost.state) == (TaskState.LEFT, TaskState.CANCELLED)
    assert [proxy.key for proxy in crowd.killed] == [None]
    assert crowd.closed is True


def test_an_unknown_interface_name_is_rejected():
    with pytest.raises(InterfaceException, match="unknown interface 'nowhere'"):
        FallbackInterface("inline", "nowhere")
