"""Tests for the hints that depend on a course's rules and library."""

from __future__ import annotations

import pytest

from pacman_engine.agent_api import current_rules
from pacman_engine.layout import load_layout
from pacman_engine.match.referee import Contestant, MatchSpec, play_match
from pacman_engine.rules import MODERN, Rules
from pacman_engine.teams.backends import opener
from pacman_engine.teams.faults import Side
from pacman_engine.teams.helper_teams import IdleTeam
from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.archive import TeamArchive

TEAM = """\
from captureAgents import CaptureAgent
def createTeam(first, second, isRed):
    return [Mine(first), Mine(second)]
class Mine(CaptureAgent):
    def chooseAction(self, state):
        sonar = state.getAgentDistances()
        {}
"""
LIBRARY = Library({"pathing/__init__.py": b"def plot():\n    import plots\n    plots.go()\n"})


def hint(line, rules="modern", library=None):
    team = TeamArchive({"myTeam.py": TEAM.format(line).encode()}, "myTeam.py")
    spec = MatchSpec(load_layout("meadow"), Rules.named(rules), "1", 0, 4, library=library)
    red, blue = Contestant("a", opener("none", team, None), {}), Contestant("b", IdleTeam, {})
    try:
        return play_match(spec, red, blue).logs[Side.RED]["fault"]["hint"]
    finally:
        current_rules.use(MODERN)


def test_a_team_written_for_full_sight_learns_that_opponents_are_hidden():
    text = hint("state.getLegalActions(1)")
    assert "written for full sight" in text
    assert text.endswith("[enemy-out-of-sight]")


@pytest.mark.parametrize("line", ["x, y = print()", "1 + print()"])
def test_a_none_is_not_blamed_on_sight_if_everyone_is_visible(line):
    assert hint(line, "full-sight").endswith("[unexpected-none]")


@pytest.mark.parametrize("line", ["sonar[1]", "state.getAgentDistances()[1]", "min(sonar)"])
def test_missing_distance_readings_are_explained(line):
    assert hint(line, "full-sight").endswith("[no-distance-readings]")


def test_other_lists_are_not_taken_for_distance_readings():
    assert hint("[][1]", "full-sight") == hint("sonar[9]") == ""


@pytest.mark.parametrize(
    ("line", "advice"),
    [
        ("import pathng; pathng.go()", "Did you mean pathing?"),
        ("import elsewhere; elsewhere.go()", "The course library adds pathing."),
        ("import pathing.astar as a; a.go()", "files of pathing in the course library"),
        ("from pathing import astar; astar()", "spelling in the course library"),
        ("import pathing; pathing.plot()", "part of the course library that you used"),
    ],
)
def test_hints_about_imports_know_the_library(line, advice):
    assert advice in hint(line, library=LIBRARY)
