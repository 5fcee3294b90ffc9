"""When a task counts as stuck, for somebody who asks at any moment."""

from __future__ import annotations

import pytest

from pymw_bridge.boinc.rows import Result, Workunit
from pymw_bridge.boinc.tasks.monitor import Watch
from pymw_bridge.boinc.tasks.open_tasks import OpenTasks
from pymw_bridge.call import CallMaker
from pymw_bridge.task import Task
from tests.pymw_bridge.master import jobs

PATIENCE = 600.0


class Asking:
    """A store; `ask` is called between any two of its calls."""

    def __init__(self, store, ask):
        self._store, self._ask = store, ask

    def __getattr__(self, name):
        self._ask()
        return getattr(self._store, name)


@pytest.fixture
def task(tmp_path):
    call = CallMaker(tmp_path).make(jobs.null, (), {})
    return Task(None, call, name="a task", key="k", priority=0, timeout=None, retries=0, order=1)


@pytest.fixture
def tasks(project, task):
    """The task, whose workunit waits for a host since 0."""
    tasks = OpenTasks()
    tasks.add([task])
    (workunit,) = project.store.add_workunits([Workunit(0, "w", "k", "pymw", 0.0, 0.0)])
    project.store.add_results([Result(0, "w_0", workunit.id, 0.0)])
    tasks.bind(task, workunit)
    return tasks


def test_after_an_outage_hosts_have_their_time_to_call(project, tasks, task):
    watch = Watch(project.store, tasks)
    watch.look(7200.0)
    assert watch.stalled(task, PATIENCE) == ""
    watch.look(7200.0 + PATIENCE)
    assert "no eligible host" in watch.stalled(task, PATIENCE)


def test_a_host_that_called_meanwhile_is_known_before_the_next_look_counts(project, tasks, task):
    """The master was asleep for an hour; hosts were not."""
    said = []
    watch = Watch(Asking(project.store, lambda: said.append(watch.stalled(task, PATIENCE))), tasks)
    host = project.host("ann", wants=False)
    project.clock = lambda: 0.0
    host.step()
    watch.look(1.0)
    project.clock = lambda: 3600.0
    host.step()
    watch.look(3601.0)
    assert said
    assert not any("no eligible host" in why for why in said)
    watch.look(3600.0 + PATIENCE)
    assert "no eligible host" in watch.stalled(task, PATIENCE)
