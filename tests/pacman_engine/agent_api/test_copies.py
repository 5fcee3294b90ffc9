"""Tests for which parts of a game state each copy method duplicates and which it shares."""

from __future__ import annotations

import copy
import pickle
from typing import Any

import pytest

from pacman_engine.agent_api.agent_states import Configuration
from pacman_engine.agent_api.game_state import GameState
from tests.pacman_engine.agent_api.boards import small_state

EXACT = [copy.deepcopy, lambda state: pickle.loads(pickle.dumps(state))]
EXACT_IDS = ["deepcopy", "pickle"]
OWN = [GameState.deepCopy, GameState]
OWN_IDS = ["deepCopy", "constructor"]


@pytest.mark.parametrize("twin", EXACT, ids=EXACT_IDS)
def test_deepcopy_and_pickle_keep_custom_attributes(twin: Any) -> None:
    state: Any = small_state()
    state.note, state.data.note, state.getAgentState(1).note = ["a"], ["b"], ["c"]
    other = twin(state)
    assert (other.note, other.data.note, other.getAgentState(1).note) == (["a"], ["b"], ["c"])
    other.note.append("more")
    other.getAgentState(1).note.append("more")
    assert (state.note, state.getAgentState(1).note) == (["a"], ["c"])


@pytest.mark.parametrize("twin", OWN, ids=OWN_IDS)
def test_api_copy_methods_drop_custom_attributes(twin: Any) -> None:
    state: Any = small_state()
    state.note = state.data.note = "mine"
    other = twin(state)
    assert not hasattr(other, "note")
    assert not hasattr(other.data, "note")


def test_modified_walls_survive_all_copies_except_the_api_deep_copy() -> None:
    state = small_state()
    state.getWalls()[2][6] = True
    for other in (copy.deepcopy(state), GameState(state), state.generateSuccessor(1, "Stop")):
        assert other.hasWall(2, 6)
        assert other.getLegalActions(0) == ["South", "Stop"]
    assert not state.deepCopy().hasWall(2, 6)  # deepCopy parses the layout text again.
    assert state.deepCopy().getLegalActions(0) == ["South", "East", "Stop"]


@pytest.mark.parametrize("twin", [*EXACT, GameState.deepCopy], ids=[*EXACT_IDS, "deepCopy"])
def test_deep_copies_share_nothing_mutable(twin: Any) -> None:
    state = small_state()
    state.getAgentState(0), state.getWalls()[1][1], state.getCapsules(), state.data.food
    other = twin(state)
    other.getWalls()[2][2] = True
    other.getCapsules().clear()
    other.data.food[1][1] = True
    other.getAgentState(0).configuration.pos = (9, 9)
    other.getAgentState(0).start.pos = (9, 9)
    other.redTeam.clear()
    other.agentDistances.append(1)
    assert state == small_state()
    assert not state.hasWall(2, 2)
    assert state.getAgentState(0).start.pos == (1, 6)
    assert (state.redTeam, state.agentDistances) == ([0, 2], [])


def test_successors_share_the_same_objects_as_in_the_original_engine() -> None:
    state = small_state()
    after = state.generateSuccessor(0, "East")
    assert after.getWalls() is state.getWalls()
    assert after.data.layout is state.data.layout
    assert after.agentDistances is state.agentDistances
    assert after.redTeam is state.redTeam
    assert after.getAgentState(1).start is state.getAgentState(1).start
    assert after.getCapsules() is not state.getCapsules()
    assert after.getAgentState(1) is not state.getAgentState(1)


def test_a_shallow_copy_of_the_data_shares_its_parts_but_not_its_numbers() -> None:
    data = small_state().data
    other = copy.copy(data)
    assert other.agentStates is data.agentStates
    assert other.food is data.food
    other.score = 5
    assert data.score == 0


def test_an_agent_state_copies_its_flags_and_shares_its_configuration() -> None:
    agent = small_state().getAgentState(2)
    agent.scaredTimer, agent.numCarrying, agent.numReturned, agent.isPacman = 3, 4, 5, True
    other = agent.copy()
    assert other.configuration is agent.configuration
    assert other.start is agent.start
    flags = (other.scaredTimer, other.numCarrying, other.numReturned, other.isPacman)
    assert flags == (3, 4, 5, True)
    other.configuration = Configuration((5, 5), "East")
    assert agent.getPosition() == (1, 1)


def test_the_eaten_flags_can_be_read_and_written() -> None:
    data = small_state().data
    assert data._eaten == [False] * 4
    data._eaten[1] = True
    assert data._eaten[1]
    data._eaten = [True] * 4
    assert data._eaten == [True] * 4
