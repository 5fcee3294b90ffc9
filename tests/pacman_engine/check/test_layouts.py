"""Tests for the check of a team that fails on some layouts or on all of them."""

from __future__ import annotations

import pytest

from pacman_engine.layout import Layout
from tests.pacman_engine.teams.conftest import PREAMBLE, archive_of, attacker

from .check_helpers import checked

pytestmark = pytest.mark.usefixtures("light_isolation")


OWN_BOARD = """\
%%%%%%%%%%%%%%%%%%%%
%1.   .  . .  .  .4%
%  %%  o    o  %%  %
%3. .            .2%
%%%%%%%%%%%%%%%%%%%%
"""


# Agent code that assumes the cells in `gates` are floor. The tests choose cells so that every
# built-in layout has a wall on one of them.
TO_A_GATE = """
def attack(agent, state):
    here = state.getAgentPosition(agent.index)
    return min(
        state.getLegalActions(agent.index),
        key=lambda way: sum(agent.getMazeDistance(here, gate) for gate in {gates}),
    )
"""


def test_a_layout_specific_agent_is_checked_on_its_layout():
    gates = [(8, 3), (9, 2), (10, 1), (17, 3)]
    team = archive_of(PREAMBLE + TO_A_GATE.format(gates=gates))
    own = Layout.parse(OWN_BOARD, "own")
    report, _ = checked(team, layouts=[own])
    assert (report["verdict"], report["board"], report["warnings"]) == ("ready", "own", [])


def test_an_agent_that_fails_on_all_real_layouts_gets_a_warning():
    gates = [(x, y) for x in (15, 16) for y in range(1, 15)]
    report, _ = checked(archive_of(PREAMBLE + TO_A_GATE.format(gates=gates)))
    assert (report["verdict"], report["fault"]) == ("ready", None)
    (warning,) = report["warnings"]
    assert "every real layout" in warning
    assert "nightgarden, glowworm and citadel" in warning
    assert "Positions not in grid" in report["layout_fault"]["message"]
    assert report["layout_fault"]["hint"]


def test_a_failure_on_one_layout_names_that_layout():
    own = Layout.parse(OWN_BOARD, "tiny")
    team = attacker("return 'Stop' if state.getWalls().width > 20 else 1 / 0")
    report, _ = checked(team, layouts=[own])
    assert (report["verdict"], report["layout_fault"]) == ("ready", None)
    (warning,) = report["warnings"]
    assert "tiny" in warning
    assert "ZeroDivisionError" in warning
    assert [one["board"] for one in report["failures"]] == ["tiny"]


def test_the_report_has_the_cause_of_a_failure_on_an_earlier_layout():
    team = attacker("return 'Stop' if state.getWalls().width > 20 else [None][0][0]")
    report, _ = checked(team, layouts=[Layout.parse(OWN_BOARD, "tiny")])
    assert report["verdict"] == "ready"
    assert report["failures"] == [
        {"board": "tiny", "hint": "enemy-out-of-sight", "needs_sight": False}
    ]


@pytest.mark.parametrize(("width", "verdict"), [(20, "ready"), (999, "rejected")])
@pytest.mark.parametrize(
    ("value", "needs_sight"),
    [("state.getAgentPosition(agent.getOpponents(state)[0])", True), ("{}.get(1)", False)],
)
def test_only_a_crash_that_full_sight_prevents_needs_sight(value, needs_sight, width, verdict):
    team = attacker(f"return 'Stop' if state.getWalls().width > {width} or {value}[0] else 'Stop'")
    report, _ = checked(team, layouts=[Layout.parse(OWN_BOARD, "tiny")])
    assert report["verdict"] == verdict
    assert {one["needs_sight"] for one in report["failures"]} == {needs_sight}
    if verdict == "rejected":
        assert ("out of sight" in report["fault"]["hint"]) == needs_sight


def test_an_own_bug_does_not_need_sight_because_sight_leads_the_team_elsewhere():
    team = attacker("""
        if state.getAgentPosition(agent.index) != state.getInitialAgentPosition(agent.index):
            return {}.get(1)[0]
        if state.getAgentPosition(agent.getOpponents(state)[0]):
            return 'Stop'
        return min(set(state.getLegalActions(agent.index)) - {'Stop'})
    """)
    report, _ = checked(team)
    assert report["failures"][0]["needs_sight"] is False


def test_an_own_bug_that_sight_only_delays_does_not_need_sight():
    team = attacker("""
        agent.turns = getattr(agent, 'turns', 0) + 1
        is_seen = state.getAgentPosition(agent.getOpponents(state)[0])
        return {}.get(1)[0] if agent.turns > (60 if is_seen else 20) else 'Stop'
    """)
    report, _ = checked(team)
    assert report["failures"][0]["needs_sight"] is False


@pytest.mark.parametrize(
    "use", ["{{p: 1 for p in state.getWalls().asList(False)}}[{}]", "max(*{})"]
)
def test_a_hidden_opponent_as_a_key_or_as_arguments_needs_sight(use):
    value = use.format("state.getAgentPosition(agent.getOpponents(state)[0])")
    report, _ = checked(attacker(f"return {value} and 'Stop'"))
    assert report["failures"][0]["needs_sight"] is True


def test_a_team_that_fails_everywhere_gets_the_first_layouts_fault():
    report, _ = checked(attacker("return 'Stop' if state.getWalls().width < 5 else 1 / 0"))
    assert (report["verdict"], report["board"]) == ("rejected", "nightgarden")
    assert report["warnings"] == []
