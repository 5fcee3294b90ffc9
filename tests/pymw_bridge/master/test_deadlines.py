"""Tests that each attempt gets a task's full timeout, and that deadlines do not leak tasks."""

from __future__ import annotations

import gc
import threading
import time
import weakref

import pytest

from pymw_bridge import TaskState, TaskTimeout
from pymw_bridge.call import CallFactory
from pymw_bridge.master.backlog import Deadlines
from pymw_bridge.task import Task
from tests.pymw_bridge.master import jobs
from tests.timeouts import LONG_TIMEOUT


def test_a_timeout_stops_the_attempt(gated, gate):
    task = gated.submit_task(jobs.null, timeout=0.01)
    with pytest.raises(TaskTimeout, match=r"0\.01 seconds") as caught:
        task.result(timeout=LONG_TIMEOUT)
    assert gate.killed == [task]
    assert caught.value.task is task
    assert isinstance(caught.value, TimeoutError)


def test_finished_tasks_are_garbage_collected_before_their_deadline(make_master):
    master = make_master()
    references = []
    for _ in range(300):
        task = master.submit_task(jobs.null, timeout=3600)
        task.result()
        references.append(weakref.ref(task))
    del task
    gc.collect()
    assert sum(reference() is not None for reference in references) < 100


def test_a_task_that_finishes_at_its_deadline_is_garbage_collected(gated, gate, eventually):
    asked = threading.Event()
    gate.kill_task = lambda task: asked.set()
    task = gated.submit_task(jobs.null, timeout=0.01)
    assert asked.wait(timeout=LONG_TIMEOUT)
    gate.finish_next()
    reference = weakref.ref(task)
    following = gated.submit(jobs.null)
    gate.wait()
    gate.arrived.release()
    del task
    eventually(lambda: gc.collect() >= 0 and reference() is None)
    following.cancel()


def test_each_attempt_has_the_whole_timeout(gated, gate):
    task = gated.submit_task(jobs.null, timeout=0.01, retries=2)
    with pytest.raises(TaskTimeout):
        task.result(timeout=LONG_TIMEOUT)
    assert gate.killed == [task] * 3


def test_the_timeout_restarts_when_a_pool_requeues_a_task(tmp_path, monkeypatch):
    now = [100.0]
    monkeypatch.setattr(time, "monotonic", lambda: now[0])
    call = CallFactory(tmp_path).make(jobs.null, (), {})
    fields = {"key": None, "priority": 0, "retries": 0, "timeout": 10.0}
    other, task = (Task(None, call, name="t", order=number, **fields) for number in (1, 2))
    deadlines = Deadlines()
    for moment, each in ((100.0, other), (100.0, task), (109.0, task)):
        now[0] = moment
        each.state, each.attempts = TaskState.RUNNING, 1
        deadlines.add(each, 10.0)
    now[0] = 110.0
    assert deadlines.pop_due() == [other]
