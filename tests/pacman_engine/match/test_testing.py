"""Tests for `first_turn`, which gives students' tests an agent and a game state."""

from __future__ import annotations

from types import ModuleType

import pytest

from pacman_engine.agent_api import current_rules, importing
from pacman_engine.cli.local.new import STYLES, starter
from pacman_engine.layout import LayoutError, load_layout
from pacman_engine.match.testing import first_turn
from pacman_engine.rules import MODERN


@pytest.fixture(params=STYLES)
def team(request):
    module = ModuleType("myTeam")
    with importing.installed():
        exec(starter(request.param), vars(module))
    yield module
    current_rules.use(MODERN)


@pytest.mark.parametrize("index", range(4))
def test_the_agent_is_ready_and_sees_what_it_would_see_in_a_match(team, index):
    agent, state = first_turn(team, index)
    assert (agent.index, agent.red) == (index, index % 2 == 0)
    assert agent.getCurrentObservation() is state
    assert agent.chooseAction(state) in state.getLegalActions(index)
    assert state.getAgentPosition((index + 1) % 4) is None
    assert len(state.getAgentDistances()) == 4


def test_the_layout_and_the_rules_can_be_chosen(team):
    text = load_layout("glowworm").text
    _, state = first_turn(team, layout=text, rules="classic")
    assert state.data.layout.layoutText == text.split("\n")
    assert state.data.rules.name == "classic"


def test_bad_arguments_are_rejected(team):
    with pytest.raises(TypeError):
        first_turn("myTeam")
    with pytest.raises(ValueError, match="4"):
        first_turn(team, 4)
    with pytest.raises(LayoutError):
        first_turn(team, layout="nowhere")
