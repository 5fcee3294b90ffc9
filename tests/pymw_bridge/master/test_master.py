"""Tests for `Master` as an `Executor`, and for its tasks as futures."""

from __future__ import annotations

import asyncio
import concurrent.futures
import queue
import threading
from concurrent.futures import Future

import pytest

from pymw_bridge import Master, TaskError, TaskException, TaskState, get_interface
from pymw_bridge.task import TRANSITIONS, Task
from tests.pymw_bridge.master import jobs
from tests.pymw_bridge.master.manual_interface import ManualInterface
from tests.timeouts import LONG_TIMEOUT


def test_a_master_is_an_executor(interface_name):
    with Master(get_interface(interface_name, workers=2)) as executor:
        assert isinstance(executor, concurrent.futures.Executor)
        assert executor.submit(pow, 2, 10).result() == 1024
        assert executor.submit(int, "ff", base=16).result() == 255
        assert list(executor.map(pow, [2, 3, 4], [2, 2, 2])) == [4, 9, 16]


def test_a_task_is_a_future(interface_name, make_master):
    master = make_master(interface_name, workers=2)
    tasks = [master.submit(abs, -number) for number in range(5)]
    assert concurrent.futures.wait(tasks).done == set(tasks)
    assert {task.result() for task in concurrent.futures.as_completed(tasks)} == set(range(5))
    seen = []
    tasks[0].add_done_callback(seen.append)
    assert seen == [tasks[0]]

    async def awaited():
        return await asyncio.wrap_future(master.submit(abs, -7))

    assert asyncio.run(awaited()) == 7


def test_a_task_is_named_after_its_function(make_master):
    master = make_master()
    assert str(master.submit(jobs.null)) == "tests.pymw_bridge.master.jobs.null_1"
    assert str(master.submit_task(f"{jobs.__name__}:null")) == f"{jobs.__name__}.null_2"


def test_a_task_can_be_a_module_and_function_reference(interface_name, make_master):
    master = make_master(interface_name)
    assert master.submit_task("tests.pymw_bridge.master.jobs:add", (1, 2, 3)).result() == 6
    with pytest.raises(TaskError) as caught:
        master.submit_task("tests.pymw_bridge.master.jobs:nothing").result()
    assert caught.value.exc_type == "AttributeError"
    with pytest.raises(TaskError) as caught:
        master.submit_task("no.such.module:nothing").result()
    assert caught.value.exc_type == "ModuleNotFoundError"


@pytest.mark.parametrize(
    "value", [threading.Lock(), threading.Event(), [queue.Queue()], {"a": Future()}]
)
def test_input_that_cannot_be_pickled_is_refused_at_submission(make_master, value):
    with pytest.raises(TaskException, match="cannot be sent"):
        make_master().submit(abs, value)


@pytest.mark.parametrize(
    "options", [{"timeout": 0}, {"timeout": -1}, {"timeout": float("nan")}, {"retries": -1}]
)
def test_invalid_options_are_rejected(make_master, options):
    with pytest.raises(TaskException):
        make_master().submit_task(jobs.null, **options)


def test_higher_priority_tasks_run_first(gated, gate):
    first = gated.submit(jobs.null)
    gate.wait()
    gate.arrived.release()
    low = gated.submit_task(jobs.null, priority=-1)
    plain = [gated.submit(jobs.null) for _ in range(2)]
    high = gated.submit_task(jobs.null, priority=5)
    order = [gate.finish_next() for _ in range(5)]
    assert order == [first, high, *plain, low]


def test_as_completed_yields_in_completion_order(gated, gate):
    tasks = [gated.submit_task(jobs.null, priority=number) for number in range(4)]
    order = [gate.finish_next() for _ in range(4)]
    assert list(gated.as_completed(tasks)) == order
    assert list(gated.as_completed()) == []


def test_as_completed_yields_a_cancelled_task_in_order(gated, gate):
    tasks = [gated.submit(jobs.null) for _ in range(3)]
    gate.finish_next()
    tasks[2].cancel()
    gate.finish_next()
    assert list(gated.as_completed(tasks)) == [tasks[0], tasks[2], tasks[1]]


def test_as_completed_times_out(gated, gate):
    gated.submit(jobs.null)
    with pytest.raises(TimeoutError, match="1 of 1"):
        next(gated.as_completed(timeout=0.01))
    gate.finish_next()


def test_a_queued_task_can_be_cancelled(gated, gate):
    gated.submit(jobs.null)
    gate.wait()
    waiting = gated.submit(jobs.null)
    assert waiting.cancel()
    assert waiting.cancelled()
    assert waiting.state is TaskState.CANCELLED
    assert concurrent.futures.wait([waiting], timeout=0).done == {waiting}
    assert gate.killed == []


class InterruptingTask(Task):
    """A task that calls `interrupt` once when the scheduler thread reads its state."""

    interrupt = None

    @property
    def state(self):
        if self.interrupt and threading.current_thread().name == "pymw-scheduler":
            interrupt, self.interrupt = self.interrupt, None
            interrupt()
        return self.__dict__["state"]

    @state.setter
    def state(self, state):
        self.__dict__["state"] = state


def test_a_task_submitted_while_a_cancelled_task_is_dequeued_is_not_lost(gated, gate):
    gated.task_class = InterruptingTask
    urgent = []
    submission = threading.Thread(
        target=lambda: urgent.append(gated.submit_task(jobs.null, priority=9))
    )

    def submit_meanwhile():
        submission.start()
        submission.join(0.2)

    gated.submit(jobs.null)
    gate.wait()
    gate.arrived.release()
    waiting = gated.submit(jobs.null)
    waiting.interrupt = submit_meanwhile
    waiting.cancel()
    gate.finish_next()
    gate.wait()
    submission.join()
    assert gate.held == urgent
    gate.arrived.release()
    gate.finish_next()


def test_a_running_task_can_be_cancelled(gated, gate):
    task = gated.submit(jobs.null)
    gate.wait()
    assert task.running()
    assert task.cancel()
    assert gate.killed == [task]
    with pytest.raises(concurrent.futures.CancelledError):
        task.result(timeout=0)
    following = gated.submit(jobs.null)
    assert gate.finish_next(value=3) is following


def test_a_finished_task_cannot_be_cancelled(make_master):
    task = make_master().submit(jobs.null)
    task.result()
    assert not task.cancel()
    assert not task.cancelled()


def test_late_updates_to_a_cancelled_task_are_ignored(gated, gate):
    task = gated.submit(jobs.null)
    gate.wait()
    task.cancel()
    task.task_finished(None, "too late")
    task.task_started()
    task.give_back()
    assert task.state is TaskState.CANCELLED


def test_a_task_can_be_finished_only_once(gated, gate):
    task = gated.submit(jobs.null)
    gate.finish_next(value=1)
    task.task_finished(None, 2)
    task.task_finished(ValueError("no"))
    assert task.result() == 1
    assert gated.status()["finished"] == 1


def test_a_failed_task_is_tried_again_as_often_as_allowed(gated, gate):
    task = gated.submit_task(jobs.null, retries=2)
    gate.finish_next(error=ValueError("first"))
    gate.finish_next(error=ValueError("second"))
    gate.finish_next(error=ValueError("third"))
    with pytest.raises(TaskError, match="third"):
        task.result(timeout=LONG_TIMEOUT)
    assert task.attempts == 3


def test_a_retry_can_succeed(gated, gate):
    task = gated.submit_task(jobs.null, retries=1)
    gate.finish_next(error=ValueError("first"))
    gate.finish_next(value="fine")
    assert task.result(timeout=LONG_TIMEOUT) == "fine"
    assert task.attempts == 2


def test_a_requeued_task_does_not_use_up_an_attempt(gated, gate):
    task = gated.submit(jobs.null)
    gate.held.remove(gate.wait())
    task.give_back()
    gate.finish_next(value=1)
    assert task.result(timeout=LONG_TIMEOUT) == 1
    assert task.attempts == 1


def test_the_same_key_is_the_same_task(gated, gate):
    task = gated.submit_task(jobs.null, key="a")
    assert gated.submit_task(jobs.null, key="a") is task
    assert gated.submit_task(jobs.null, key="b") is not task
    gate.finish_next(value=1)
    task.result(timeout=LONG_TIMEOUT)
    assert gated.submit_task(jobs.null, key="a") is task


def test_a_finished_key_is_remembered_without_its_task(make_master, tmp_path):
    master = make_master()
    for _ in range(3):
        master.submit_task(jobs.leave_a_mark, (str(tmp_path), "x"), key="once").result()
    assert (tmp_path / "x").read_text() == "x"


def test_the_key_of_a_failed_task_can_be_submitted_again(gated, gate):
    failed = gated.submit_task(jobs.null, key="a")
    gate.finish_next(error=ValueError())
    with pytest.raises(TaskError):
        failed.result(timeout=LONG_TIMEOUT)
    second = gated.submit_task(jobs.null, key="a")
    assert second is not failed
    gate.finish_next(value=1)
    assert second.result(timeout=LONG_TIMEOUT) == 1


def test_threads_that_submit_one_key_get_one_task(make_master, tmp_path):
    master = make_master("multicore", workers=2)
    tasks = []
    barrier = threading.Barrier(8)

    def submit():
        barrier.wait()
        tasks.append(master.submit_task(jobs.leave_a_mark, (str(tmp_path), "x"), key="one"))

    threads = [threading.Thread(target=submit) for _ in range(8)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert len(set(tasks)) == 1
    tasks[0].result()
    assert (tmp_path / "x").read_text() == "x"


def test_the_matcher_chooses_task_and_worker(make_master):
    class Two(ManualInterface):
        def __init__(self):
            super().__init__()
            self.given = []

        def get_available_workers(self):
            return ["slow", "fast"]

        def execute_task(self, task, worker):
            self.given.append((task.input_data, worker))
            task.task_finished(None, None)

    def biggest_to_the_fast_one(tasks, workers):
        return max(tasks, key=lambda task: task.input_data), workers[-1]

    interface = Two()
    master = make_master(interface, matcher=biggest_to_the_fast_one)
    for task in [master.submit(jobs.identity, number) for number in range(5)]:
        task.result(timeout=LONG_TIMEOUT)
    assert {worker for _, worker in interface.given} == {"fast"}


@pytest.mark.parametrize("answer", [("nonsense", "nobody"), ValueError("broken")])
def test_a_broken_matcher_does_not_block_tasks(interface_name, make_master, answer, caplog):
    def matcher(tasks, workers):
        if isinstance(answer, Exception):
            raise answer
        return answer

    master = make_master(interface_name, workers=2, matcher=matcher)
    assert [task.result() for task in [master.submit(abs, -n) for n in range(5)]] == list(range(5))


def test_a_callback_may_submit(interface_name, make_master):
    master = make_master(interface_name)
    second = concurrent.futures.Future()
    master.submit(abs, -1).add_done_callback(lambda done: second.set_result(master.submit(abs, -2)))
    assert second.result(timeout=LONG_TIMEOUT).result(timeout=LONG_TIMEOUT) == 2


def test_the_status_counts_tasks_by_state(gated, gate):
    tasks = [gated.submit(jobs.null) for _ in range(4)]
    gate.finish_next()
    gate.finish_next(error=ValueError())
    gate.wait()
    tasks[3].cancel()
    status = gated.status()
    assert {state: status[state] for state in ("finished", "failed", "running", "cancelled")} == {
        "finished": 1,
        "failed": 1,
        "running": 1,
        "cancelled": 1,
    }


def test_times_are_in_order(interface_name, make_master):
    times = make_master(interface_name).submit(jobs.null)
    times.result()
    times = times.times
    assert times.submitted <= times.started <= times.finished
    assert times.total >= times.execution >= 0


def test_a_task_cannot_leave_a_terminal_state(make_master):
    task = make_master().submit(jobs.null)
    task.result()
    for state in TaskState:
        with pytest.raises(RuntimeError, match="cannot change state from finished"):
            task.move(state)


def test_every_task_state_is_in_the_transition_table_and_reachable():
    assert set(TRANSITIONS) == set(TaskState)
    reached = set().union(*TRANSITIONS.values()) | {TaskState.QUEUED}
    assert reached == set(TaskState)


def test_results_too_large_are_refused(make_master):
    master = make_master("multicore", max_result=100_000)
    assert len(master.submit(jobs.big, 90_000).result()) == 90_000
    with pytest.raises(TaskError, match="the limit is 100000") as caught:
        master.submit(jobs.big, 200_000).result()
    assert caught.value.exc_type == "ResultTooLarge"


def test_large_inputs_and_results_are_transferred(interface_name, make_master):
    data = bytes(range(256)) * 20_000
    assert make_master(interface_name).submit(jobs.identity, data).result() == data


def test_a_result_that_cannot_be_pickled_is_the_tasks_error(interface_name, make_master):
    with pytest.raises(TaskError, match="pickle"):
        make_master(interface_name).submit(jobs.unpicklable).result()


def test_tasks_share_no_objects_with_the_program(interface_name, make_master):
    given = [1, 2]
    returned = make_master(interface_name).submit(jobs.identity, given).result()
    assert returned == given
    assert returned is not given
