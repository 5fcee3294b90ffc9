"""Tests for `OpenTasks`, which maps workunits to tasks as tasks are added and cancelled."""

from __future__ import annotations

import pytest

from pymw_bridge.boinc.rows import Workunit
from pymw_bridge.boinc.tasks.assimilation import Assimilator
from pymw_bridge.boinc.tasks.open_tasks import OpenTasks
from pymw_bridge.call import CallFactory
from pymw_bridge.task import Task, TaskState
from tests.pymw_bridge.master import jobs


class Owner:
    """A stub master that records the tasks returned to it."""

    def __init__(self):
        self.returned = []

    def task_returned(self, task):
        self.returned.append(task)


@pytest.fixture
def owner():
    return Owner()


@pytest.fixture
def make_task(tmp_path, owner):
    call = CallFactory(tmp_path).make(jobs.null, (), {})

    def make():
        return Task(
            owner, call, name="a task", key="k", priority=0, timeout=None, retries=0, order=1
        )

    return make


@pytest.fixture
def tasks():
    return OpenTasks()


def a_workunit(number):
    return Workunit(number, f"w{number}", f"k{number}", "pymw", 0.0, 0.0)


def test_dropping_a_task_drops_its_workunit(tasks, make_task):
    task = make_task()
    tasks.add([task])
    tasks.bind(task, a_workunit(7))
    assert tasks.known([7]) == {7: task}
    assert tasks.drop(task)
    assert (tasks.known([7]), tasks.dropped(10), len(tasks)) == ({}, [7], 0)
    assert not tasks.drop(task)


@pytest.mark.parametrize("dropped_first", [False, True])
def test_a_task_takes_over_the_workunit_of_a_cancelled_task_with_the_same_key(
    tasks, make_task, dropped_first
):
    """The cancelled task may be dropped before or after the new task is bound to the workunit."""
    former, task = make_task(), make_task()
    tasks.add([former, task])
    tasks.bind(former, a_workunit(7))
    if dropped_first:
        tasks.drop(former)
    tasks.bind(task, a_workunit(7))
    tasks.drop(former)
    assert (tasks.known([7]), tasks.dropped(10)) == ({7: task}, [])
    assert tasks.settle(task)


def test_a_task_cancelled_before_it_is_added_is_returned_to_the_master(tasks, make_task, owner):
    task = make_task()
    task.move(TaskState.CANCELLED)
    tasks.add([task])
    assert owner.returned == [task]
    assert (tasks.take_new(10), len(tasks)) == ([], 0)


def test_cancelling_a_task_during_submission_drops_its_new_workunit(tasks, make_task):
    task = make_task()
    tasks.add([task])
    assert tasks.take_new(10) == [task]
    tasks.drop(task)
    tasks.bind(task, a_workunit(7))
    tasks.requeue_at_front([task])
    assert (tasks.dropped(10), tasks.take_new(10)) == ([7], [])


def test_workunits_of_dropped_tasks_are_cancelled_in_batches(
    project, tasks, make_task, monkeypatch
):
    workunits = project.store.add_workunits([a_workunit(number) for number in range(1, 451)])
    for workunit in workunits:
        task = make_task()
        tasks.add([task])
        tasks.bind(task, workunit)
        tasks.drop(task)
    locked = []
    lock = project.store.lock_workunit
    monkeypatch.setattr(
        project.store, "lock_workunit", lambda number: locked.append(number) or lock(number)
    )
    assimilator = Assimilator(project.store, tasks, lambda name: project.folder / name, 60.0)
    assert assimilator.end_dropped(5.0)
    assert len(locked) < 450
    assimilator.flush(6.0)
    assert sorted(locked) == [workunit.id for workunit in workunits]
    assert all(project.store.workunit(number).error_mask for number in locked)
    assert not assimilator.end_dropped(7.0)
