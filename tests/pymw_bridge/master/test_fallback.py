"""What gets stuck in the first interface is run by the second, once."""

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
from tests.timeouts import PLENTY


class Crowd:
    """A first interface whose hosts do what a test says; its tasks stay until then."""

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
        assert self.arrived.acquire(timeout=PLENTY)
        return self.held[-1]


@pytest.fixture
def crowd():
    return Crowd()


@pytest.fixture
def master(make_master, crowd):
    return make_master(FallbackInterface(crowd, get_interface("multicore"), patience=0.02))


def test_a_task_that_gets_on_stays_with_the_first(master, crowd, eventually):
    task = master.submit(jobs.identity, 3)
    leg = crowd.next()
    leg.task_started()
    leg.set_progress(0.5)
    eventually(lambda: len(crowd.asked) > 2)
    assert (task.state, task.progress, task.moved) == (TaskState.RUNNING, 0.5, "")
    leg.set_output("said", "warned")
    leg.task_finished(None, 42)
    assert task.result(timeout=PLENTY) == 42
    assert (task.stdout, task.stderr, crowd.killed) == ("said", "warned", [])


def test_a_stuck_task_is_cancelled_there_and_run_by_the_second(master, crowd, caplog):
    caplog.set_level("INFO", logger="pymw_bridge")
    task = master.submit(jobs.identity, 3)
    crowd.next()
    crowd.stuck = "no host asked for work for 10 minutes"
    assert task.result(timeout=PLENTY) == 3
    assert crowd.killed == crowd.held
    assert task.moved == crowd.stuck
    assert "to the second interface: no host asked" in caplog.text
    assert set(crowd.asked) == {0.02}
    assert master.status()["interface"]["moved"] == 1


def test_a_first_that_comes_back_has_what_the_second_had_no_room_for(
    master, crowd, tmp_path, eventually
):
    flag = tmp_path / "flag"
    tasks = [master.submit_task(jobs.half_way, (str(flag),)) for _ in range(6)]
    eventually(lambda: len(crowd.held) == 6)
    crowd.stuck = "the lab is away"
    eventually(lambda: len(crowd.killed) >= 2 and any(task.progress for task in tasks))
    crowd.stuck = ""
    flag.touch()
    for leg in crowd.held:
        leg.task_finished(None, "in the lab")
    assert sorted(task.result(PLENTY) for task in tasks) == 2 * ["done"] + 4 * ["in the lab"]


def test_while_the_first_stays_away_the_second_gets_all(master, crowd):
    crowd.stuck = "the lab is away"
    assert list(master.map(jobs.identity, range(50), timeout=PLENTY)) == list(range(50))


def test_progress_begins_anew_with_the_second(master, crowd, tmp_path, eventually):
    flag = tmp_path / "flag"
    task = master.submit(jobs.half_way, str(flag))
    leg = crowd.next()
    leg.task_started()
    leg.set_progress(0.9)
    crowd.stuck = "its host has gone"
    eventually(lambda: task.progress == 0.5)
    leg.set_progress(1.0)
    assert task.progress == 0.5
    flag.touch()
    assert task.result(timeout=PLENTY) == "done"


def test_what_the_first_finds_out_later_counts_no_more(master, crowd, eventually):
    task = master.submit(jobs.identity, "of the second")
    leg = crowd.next()
    crowd.stuck = "its host has gone"
    eventually(lambda: task.moved)
    leg.task_finished(None, "of the first")
    assert task.result(timeout=PLENTY) == "of the second"


def test_a_task_that_its_hosts_failed_moves_too(master, crowd):
    task = master.submit(jobs.identity, 5)
    leg = crowd.next()
    leg.task_finished(leg.failure("three hosts gave it up", WorkunitFailed))
    assert task.result(timeout=PLENTY) == 5
    assert task.moved == "three hosts gave it up"


def test_an_error_of_the_program_is_the_result(master, crowd):
    task = master.submit(jobs.identity, 5)
    leg = crowd.next()
    leg.task_finished(leg.failure("by zero", exc_type="ZeroDivisionError"))
    with pytest.raises(TaskError, match="by zero") as caught:
        task.result(timeout=PLENTY)
    assert (caught.value.task, task.moved) == (task, "")


def test_retries_of_a_moved_task_stay_with_the_second(master, crowd, tmp_path):
    task = master.submit_task(jobs.die_until, (str(tmp_path), 2), retries=2)
    crowd.next()
    crowd.stuck = "no host asked for work"
    assert task.result(timeout=PLENTY) == 2
    assert len(crowd.held) == 1


def test_a_time_limit_holds_with_the_second(master, crowd):
    task = master.submit_task(jobs.hang, timeout=0.3)
    crowd.next()
    crowd.stuck = "no host asked for work"
    with pytest.raises(TaskTimeout) as caught:
        task.result(timeout=PLENTY)
    assert (caught.value.task, task.stdout) == (task, caught.value.stdout)


@pytest.mark.parametrize("moved", [False, True])
def test_a_cancelled_task_ends_wherever_it_is(master, crowd, eventually, moved):
    task = master.submit(jobs.hang)
    crowd.next()
    if moved:
        crowd.stuck = "its host has gone"
        eventually(lambda: task.progress == 0.5)
    assert task.cancel()
    assert crowd.killed == crowd.held
    eventually(lambda: not master.status()["interface"]["second"]["tasks_in_flight"])


def test_a_task_cancelled_on_its_way_begins_nowhere(make_master, crowd, eventually):
    on_its_way, cancelled = threading.Event(), threading.Event()

    class Slow(FallbackInterface):
        def execute_batch(self, tasks):
            on_its_way.set()
            assert cancelled.wait(timeout=PLENTY)
            super().execute_batch(tasks)

    master = make_master(Slow(crowd, get_interface("inline"), patience=60))
    late = master.submit(jobs.null)
    assert on_its_way.wait(timeout=PLENTY)
    assert late.cancel()
    cancelled.set()
    following = master.submit(jobs.null)
    eventually(lambda: any(leg.outer is following for leg in crowd.held))
    # The late one may have come so far as to be killed there, or not even that.
    eventually(lambda: len(crowd.held) - len(crowd.killed) == 1)
    (leg,) = (leg for leg in crowd.held if leg not in crowd.killed)
    assert leg.outer is following
    leg.task_finished(None, "fine")
    assert following.result(timeout=PLENTY) == "fine"
    master.shutdown()


def test_a_key_may_come_back_while_its_task_is_being_cancelled(make_master, crowd):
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
    assert again[0].result(timeout=PLENTY) == "fine"


def test_a_task_must_suit_both(make_master, crowd):
    def refuse(task):
        raise TaskException("not for volunteers")

    crowd.check_task = refuse
    master = make_master(FallbackInterface(crowd, get_interface("inline")))
    with pytest.raises(TaskException, match="not for volunteers"):
        master.submit(jobs.null)


def test_an_interface_that_cannot_tell_keeps_its_tasks(make_master):
    master = make_master(FallbackInterface("inline", "inline", patience=0.01))
    assert master.submit(jobs.identity, 1).result(timeout=PLENTY) == 1


def test_a_master_that_leaves_leaves_tasks_with_keys_to_the_first(crowd):
    master = Master(FallbackInterface(crowd, get_interface("multicore"), patience=60))
    kept = master.submit_task(jobs.null, key="kept")
    lost = master.submit_task(jobs.identity, (1,))
    for _ in range(2):
        crowd.next()
    master.leave()
    assert (kept.state, lost.state) == (TaskState.LEFT, TaskState.CANCELLED)
    assert [leg.key for leg in crowd.killed] == [None]
    assert crowd.closed is True


def test_a_name_that_is_no_interface_is_refused():
    with pytest.raises(InterfaceException, match="unknown interface 'nowhere'"):
        FallbackInterface("inline", "nowhere")
