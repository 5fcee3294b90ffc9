"""Soak test: every task ends once and correctly although hosts fail, lie or disappear."""

from __future__ import annotations

from collections import Counter

from pymw_bridge import Master
from pymw_bridge.boinc.tasks.submission import Terms
from pymw_bridge.interfaces.boinc import BoincInterface
from tests.pymw_bridge.boinc.interface.conftest import Clock

IDENTITY = "tests.pymw_bridge.master.jobs:identity"
TASKS = 1000
FLAKY = {"fails": 0.04, "aborts": 0.02, "forgets": 0.05, "away": 0.2, "deaf": 0.05}


def terms(tasks):
    return [Terms(delay_bound=1800.0, seconds_estimate=20.0)] * len(tasks)


def flaky_hosts(project):
    """Yield twenty hosts of fifteen owners. Four hosts will disappear, and two return
    wrong values.
    """
    for number in range(20):
        owner = f"owner {number % 15}"
        yield project.host(
            owner,
            seed=number,
            vanishes=0.1 if number < 4 else 0.0,
            lies=0.2 if number in (7, 8) else 0.0,
            **FLAKY,
        )


def test_a_thousand_tasks_on_twenty_flaky_hosts_end_exactly_once(make_project, running_hosts):
    clock = Clock()
    project = make_project(
        entries=(IDENTITY,), clock=clock, believe_all=False, quorum=2, trusted_wait=60.0
    )
    interface = BoincInterface(2, project=project.resources(), terms=terms, clock=clock)
    ends = Counter()
    with Master(interface) as master:
        tasks = [
            master.submit_task(IDENTITY, (number,), key=f"k{number}", retries=5)
            for number in range(TASKS)
        ]
        for task in tasks:
            task.add_done_callback(lambda done: ends.update([done.key]))
        running_hosts(master, *flaky_hosts(project), tick=clock.tick)
        assert [task.result(timeout=600) for task in tasks] == list(range(TASKS))
        status = master.status()
    assert ends == Counter({f"k{number}": 1 for number in range(TASKS)})
    assert status["finished"] == TASKS
