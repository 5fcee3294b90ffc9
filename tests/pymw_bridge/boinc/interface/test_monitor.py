"""Tests for detecting stalled tasks, including queries made in the middle of a poll."""

from __future__ import annotations

import pytest

from pymw_bridge.boinc.rows import Result, Workunit
from pymw_bridge.boinc.tasks.monitor import Monitor
from pymw_bridge.boinc.tasks.open_tasks import OpenTasks
from pymw_bridge.call import CallFactory
from pymw_bridge.task import Task
from tests.pymw_bridge.master import jobs

STALL_TIMEOUT = 600.0


class HookedStore:
    """A store wrapper that calls `ask` before each store call."""

    def __init__(self, store, ask):
        self._store, self._ask = store, ask

    def __getattr__(self, name):
        self._ask()
        return getattr(self._store, name)


@pytest.fixture
def task(tmp_path):
    call = CallFactory(tmp_path).make(jobs.null, (), {})
    return Task(None, call, name="a task", key="k", priority=0, timeout=None, retries=0, order=1)


@pytest.fixture
def tasks(project, task):
    """An `OpenTasks` with one task, whose workunit has been waiting for a host since time 0."""
    tasks = OpenTasks()
    tasks.add([task])
    (workunit,) = project.store.add_workunits([Workunit(0, "w", "k", "pymw", 0.0, 0.0)])
    project.store.add_results([Result(0, "w_0", workunit.id, 0.0)])
    tasks.bind(task, workunit)
    return tasks


def test_after_an_outage_hosts_get_the_full_timeout_to_reconnect(project, tasks, task):
    watch = Monitor(project.store, tasks)
    watch.check(7200.0)
    assert watch.stalled(task, STALL_TIMEOUT) == ""
    watch.check(7200.0 + STALL_TIMEOUT)
    assert "no eligible host" in watch.stalled(task, STALL_TIMEOUT)


def test_a_task_is_not_reported_as_stalled_in_the_middle_of_a_poll(project, tasks, task):
    """The master was suspended for an hour, while a host kept contacting the scheduler."""
    reasons = []
    watch = Monitor(
        HookedStore(project.store, lambda: reasons.append(watch.stalled(task, STALL_TIMEOUT))),
        tasks,
    )
    host = project.host("ann", wants=False)
    project.clock = lambda: 0.0
    host.step()
    watch.check(1.0)
    project.clock = lambda: 3600.0
    host.step()
    watch.check(3601.0)
    assert reasons
    assert not any("no eligible host" in why for why in reasons)
    watch.check(3600.0 + STALL_TIMEOUT)
    assert "no eligible host" in watch.stalled(task, STALL_TIMEOUT)
