"""Tests that a jailed team is charged for computing and sleeping, but not for waiting for a CPU."""

from __future__ import annotations

import os

import pytest

from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.interface import TeamFault
from pymw_bridge.interpreter.native.stopwatch import Stopwatch
from tests.pacman_engine.teams.conftest import (
    WORK,
    assert_cpu_wait_is_not_charged,
    attacker,
    observation,
)
from tests.timeouts import LONG_TIMEOUT


@pytest.mark.system
def test_waiting_for_a_cpu_is_not_charged_to_the_agent(play, busy_core):
    team = play.ready(attacker(WORK))
    busy_core(team.cell.process.number)
    assert_cpu_wait_is_not_charged(team)


@pytest.mark.system
def test_waiting_for_a_cpu_is_charged_if_patient_is_false(play, busy_core):
    team = play.ready(attacker(WORK), patient=False)
    busy_core(team.cell.process.number)
    with pytest.raises(TeamFault) as caught:
        team.act(0, observation(), 0.5)
    assert caught.value.kind is FaultKind.MOVE_TIME


@pytest.mark.system
def test_sleeping_is_charged_to_the_agent(play):
    team = play.ready(attacker("time.sleep(0.3); return 'Stop'"))
    assert team.act(0, observation(), LONG_TIMEOUT)[1] > 0.29


def test_wall_time_is_used_without_scheduler_statistics(monkeypatch):
    watch = Stopwatch(2**30)
    monkeypatch.setattr("pymw_bridge.interpreter.native.stopwatch.monotonic", lambda: 5.0)
    watch.start()
    assert watch.seconds() == 0
    monkeypatch.setattr("pymw_bridge.interpreter.native.stopwatch.monotonic", lambda: 7.0)
    assert watch.seconds() == 2
    watch.close()


@pytest.fixture
def watched(monkeypatch):
    """Yield a stopwatch and a dict that fakes its readings.

    `counts` is (CPU seconds, seconds spent waiting for a CPU), and `ready` is True if the process
    is runnable.
    """
    watch, readings = Stopwatch(os.getpid()), {"counts": (1.0, 0.0), "ready": True}
    monkeypatch.setattr(watch, "_counts", lambda: readings["counts"])
    monkeypatch.setattr(watch, "_is_ready_to_run", lambda: readings["ready"])
    yield watch, readings
    watch.close()


def test_the_reading_is_inexact_while_a_wait_is_in_progress(watched):
    watch, readings = watched
    assert [watch.is_exact(), watch.is_exact()] == [False, False]
    readings["counts"] = (1.5, 2.0)  # the process has run, so its wait is over
    assert watch.is_exact()
    assert not watch.is_exact()  # the process may be waiting again


@pytest.mark.parametrize(
    ("cpu_seconds", "waited", "expected"),
    [
        pytest.param(0.5, 1.0, 1.0, id="slept"),
        pytest.param(0.5, 1.5, 0.5, id="waited only after the start"),
        pytest.param(0.5, 3.0, 0.5, id="waited since before the start"),
        pytest.param(2.5, 0.0, 2.0, id="computed since before the start"),
    ],
)
def test_a_reading_is_between_the_cpu_time_and_the_wall_time(
    watched, monkeypatch, cpu_seconds, waited, expected
):
    watch, readings = watched
    monkeypatch.setattr("pymw_bridge.interpreter.native.stopwatch.monotonic", lambda: 5.0)
    watch.start()
    monkeypatch.setattr("pymw_bridge.interpreter.native.stopwatch.monotonic", lambda: 7.0)
    readings["counts"] = (1.0 + cpu_seconds, waited)
    assert watch.seconds() == expected


def test_the_reading_is_exact_for_a_sleeping_process(watched):
    watch, readings = watched
    readings["ready"] = False
    assert watch.is_exact()


@pytest.mark.system
def test_a_timeout_is_declared_only_after_waiting_is_accounted_for(play, busy_core):
    team = play.ready(attacker("while True: pass"))
    busy_core(team.cell.process.number)
    with pytest.raises(TeamFault) as caught:
        team.act(0, observation(), 0.3)
    assert caught.value.seconds > 0.295  # the process may wait again before it is paused
