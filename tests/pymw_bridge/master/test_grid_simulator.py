"""Tests for the grid simulator, as used by legacy PyMW programs and by programs for
release 0.1.0.
"""

from __future__ import annotations

import functools

import pytest

import pymw_bridge.compat as pymw
from pymw_bridge.virtual import VirtualHost
from tests.pymw_bridge.master import jobs

GridSimulatorInterface = pymw.interfaces.grid_simulator.GridSimulatorInterface


@pytest.fixture
def simulator():
    return GridSimulatorInterface()


@pytest.fixture
def simulate(simulator):
    """Provide `simulate(function, inputs, matcher)`, which returns results in submission order."""

    def run(function, inputs, matcher=None):
        with pymw.PyMW_Master(interface=simulator, scheduler_func=matcher) as master:
            tasks = [master.submit_task(function, each) for each in inputs]
            return [master.get_result(task)[1] for task in tasks]

    return run


def instructions(worker, number=600):
    """Return the CPU seconds that the simulated worker needs for `number` operations."""
    return number / worker.speed


def test_a_task_returns_its_cost_on_a_worker(simulator, simulate):
    simulator.generate_workers(2, lambda number: 1.0 + number, lambda: 1.0)
    assert simulate(instructions, [None] * 3) == [600, 300, 300]
    assert [worker.tasks_done for worker in simulator.hosts] == [1, 2]
    status = simulator.get_status()
    assert status["cpu"] == {"mean": 400, "median": 300, "stddev": pytest.approx(141.42, abs=0.01)}
    assert status["wall"] == status["cpu"]
    assert status["virtual_seconds"] == 600


def test_a_task_takes_longer_on_a_partly_available_worker(simulator, simulate):
    simulator.generate_workers(1, lambda: 1, lambda: [(100, 0.5), (100, 0.0), (1000, 1.0)])
    assert simulate(instructions, [(150,)]) == [150]
    status = simulator.get_status()
    assert (status["cpu"]["mean"], status["wall"]["mean"]) == (150, 300)


def estimate(worker):
    return 300 / worker._speed


@pytest.mark.parametrize(
    ("available", "wall"),
    [
        (([100, 100, 1000], [0.5, 0.0, 1.0]), 300),
        (([100, 1000], [0.5, 1.0]), 200),
        (([100, 0.5], [1000, 1.0]), 200),
        (([], []), 150),
    ],
)
def test_a_simulation_supports_the_legacy_availability_and_status_formats(
    simulator, available, wall
):
    simulator.generate_workers(2, lambda number: 2, lambda number: available)
    with pymw.PyMW_Master(interface=simulator) as master:
        for task in [master.submit_task(estimate) for _ in range(2)]:
            master.get_result(task)
        status = master.get_status()
    assert (status["num_executed_tasks"], status["total_cpu_time"]) == (2, 300)
    assert status["cur_sim_time"] == status["median_wall_time"] == wall


def test_a_matcher_is_offered_the_workers_that_finish_first(simulator, simulate):
    simulator.add_worker(VirtualHost("slow", speed=1.0))
    simulator.add_worker(VirtualHost("fast", speed=10.0))

    def fast_alone(tasks, workers):
        best = max(workers, key=lambda worker: worker.speed)
        return (tasks[0], best) if best.name == "fast" else (None, None)

    assert simulate(instructions, [None] * 4, fast_alone) == [60] * 4
    assert [worker.tasks_done for worker in simulator.hosts] == [0, 4]
    assert simulator.get_status()["virtual_seconds"] == 240


class Study:
    size = 30

    def cost(self, worker, factor):
        return self.size * factor


@pytest.mark.parametrize(
    ("function", "arguments", "seconds"),
    [
        (Study().cost, (2,), 60),
        (functools.partial(instructions, number=50), None, 50),
        ("tests.pymw_bridge.master.test_grid_simulator:instructions", (40,), 40),
    ],
)
def test_methods_partials_and_references_work_as_cost_functions(
    simulator, simulate, function, arguments, seconds
):
    simulator.add_worker(VirtualHost("one"))
    assert simulate(function, [arguments]) == [seconds]


def test_a_non_numeric_cost_fails_the_task(simulator, simulate):
    simulator.add_worker(VirtualHost("one"))
    with pytest.raises(pymw.TaskException, match="seconds, not 'much'"):
        simulate(functools.partial(answering, answer="much"), [None])


def test_a_traceback_contains_only_the_frames_of_the_program(simulator, simulate):
    simulator.add_worker(VirtualHost("one"))
    with pytest.raises(pymw.TaskException, match="division by zero") as caught:
        simulate(instructions_of_nobody, [None])
    assert caught.value.traceback.count("File") == 1
    assert caught.value.stdout == "asked\n"


def answering(worker, answer):
    return answer


def instructions_of_nobody(worker):
    print("asked")
    return 1 / 0


def test_tasks_really_run_if_the_program_adds_no_workers():
    """Programs written for release 0.1.0 rely on this behaviour."""
    for simulator in (GridSimulatorInterface(2, cost=5.0), GridSimulatorInterface(trace_files=[])):
        with pymw.PyMW_Master(interface=simulator) as master:
            task = master.submit_task(jobs.add, (3, 4))
            assert master.get_result(task) == (task, 7)


@pytest.mark.parametrize("arguments", [{"trace_files": ["a.tab"]}, {"workers": ["a.tab"]}])
def test_trace_files_are_rejected_with_a_hint(arguments):
    with pytest.raises(pymw.InterfaceException, match=r"add_worker.* or generate_workers"):
        GridSimulatorInterface(**arguments)
