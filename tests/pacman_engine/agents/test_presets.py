"""Tests that the built-in teams and the starters play sensibly under every preset."""

from __future__ import annotations

from itertools import zip_longest

import pytest

from pacman_engine.agent_api import current_rules
from pacman_engine.agents import good_team_names
from pacman_engine.cli.local.new import STYLES, starter
from pacman_engine.layout import Layout, load_layout
from pacman_engine.match.referee import Contestant, MatchSpec, play_match
from pacman_engine.rules import MODERN, Rules
from pacman_engine.rules.options import PRESETS
from pacman_engine.teams.backends import opener
from pacman_engine.teams.earlier_teams import earlier_teams
from pacman_engine.teams.helper_teams import IdleTeam
from pacman_engine.teams.upload.archive import TeamArchive, builtin_team

TEAMS = {name: builtin_team(name) for name in good_team_names()} | {
    style: TeamArchive({"myTeam.py": starter(style).encode()}, "myTeam.py") for style in STYLES
}
ATTACKERS = [name for name in TEAMS if name not in ("sentinels", "wanderer")]
# The nearest dot is on the border column, and can be reached only from home.
POCKET = """
%%%%%%%%%%%%
%1    .%%%2%
% %%%%%%%% %
%3........4%
%%%%%%%%%%%%
"""


@pytest.fixture(autouse=True)
def _default_rules():
    """Undo what a match in this process does to the `capture` module."""
    yield
    current_rules.use(MODERN)


def play(team, rules, length, opponent=None, layout=None):
    spec = MatchSpec(layout or load_layout("meadow"), Rules.named(rules), "1", 0, length)
    other = opener("none", opponent, None) if opponent else IdleTeam
    red, blue = Contestant("a", opener("none", team, None), {}), Contestant("b", other, {})
    replay = play_match(spec, red, blue).replay
    assert replay["faults"] == []
    return replay


@pytest.mark.parametrize("preset", PRESETS)
def test_no_team_forfeits(preset):
    teams = list(TEAMS.values())
    for team, opponent in zip_longest(teams[::2], teams[1::2], fillvalue=TEAMS["baseline"]):
        play(team, preset, 240, opponent)


@pytest.mark.parametrize("preset", ["full-sight", "points-for-kills", "legacy"])
def test_attackers_keep_eating(preset):
    scores = {name: play(TEAMS[name], preset, 1200)["score"] for name in ATTACKERS}
    assert scores.pop("courier") >= 20  # It makes a trip for every piece.
    assert min(scores.values()) >= 28, scores


@pytest.mark.parametrize("name", ATTACKERS)
def test_attackers_eat_a_dot_on_the_border_under_legacy_rules(name):
    assert play(TEAMS[name], "legacy", 160, layout=Layout.parse(POCKET, "pocket"))["score"] >= 1


@pytest.mark.parametrize(
    "name", ["greedy", "homebound", "pathfinder", "capsule_hunter", "tactician"]
)
def test_a_team_makes_the_same_moves_as_its_earlier_versions(name):
    teams = (TEAMS[name], *earlier_teams(name))
    for rules in ("classic", "modern"):
        assert len({play(team, rules, 400, TEAMS["baseline"])["moves"] for team in teams}) == 1
