"""Whose time it is: a team's own, or that of a machine that lets it wait."""

from __future__ import annotations

import os

import pytest

from pacman_engine.faults import FaultKind
from pacman_engine.teams.interface import TeamFault
from pymw_bridge.interpreter.native.stopwatch import Stopwatch
from tests.pacman_engine.teams.conftest import WORK, attacker, check_waiting_is_free, observation
from tests.timeouts import PLENTY


@pytest.mark.system
def test_waiting_for_a_processor_is_not_the_agents_time(play, crowd):
    team = play.ready(attacker(WORK))
    crowd(team.cell.process.number)
    check_waiting_is_free(team)


@pytest.mark.system
def test_where_a_verdict_cannot_wait_all_the_time_counts(play, crowd):
    team = play.ready(attacker(WORK), patient=False)
    crowd(team.cell.process.number)
    with pytest.raises(TeamFault) as caught:
        team.act(0, observation(), 0.5)
    assert caught.value.kind is FaultKind.MOVE_TIME


@pytest.mark.system
def test_sleeping_is_the_agents_time(play):
    team = play.ready(attacker("time.sleep(0.3); return 'Stop'"))
    assert team.act(0, observation(), PLENTY)[1] > 0.29


def test_where_the_system_does_not_tell_the_wall_time_counts(monkeypatch):
    watch = Stopwatch(2**30)
    monkeypatch.setattr("pymw_bridge.interpreter.native.stopwatch.monotonic", lambda: 5.0)
    watch.start()
    assert watch.seconds() == 0
    monkeypatch.setattr("pymw_bridge.interpreter.native.stopwatch.monotonic", lambda: 7.0)
    assert watch.seconds() == 2
    watch.close()


@pytest.fixture
def watched(monkeypatch):
    """A stopwatch of this process for which (seconds worked, waited, ready to run) are set."""
    watch, told = Stopwatch(os.getpid()), {"counts": (1.0, 0.0), "ready": True}
    monkeypatch.setattr(watch, "_counts", lambda: told["counts"])
    monkeypatch.setattr(watch, "_is_ready_to_run", lambda: told["ready"])
    yield watch, told
    watch.close()


def test_a_wait_that_is_not_over_is_not_counted_and_that_is_known(watched):
    watch, told = watched
    assert [watch.exact(), watch.exact()] == [False, False]
    told["counts"] = (1.5, 2.0)  # it has run, so the wait is over
    assert watch.exact()
    assert not watch.exact()  # it may be waiting again


def test_who_sleeps_waits_for_nothing(watched):
    watch, told = watched
    told["ready"] = False
    assert watch.exact()


@pytest.mark.system
def test_a_verdict_comes_only_when_all_waiting_is_counted(play, crowd):
    team = play.ready(attacker("while True: pass"))
    crowd(team.cell.process.number)
    with pytest.raises(TeamFault) as caught:
        team.act(0, observation(), 0.3)
    assert caught.value.seconds > 0.295  # it may wait again, until it is held
