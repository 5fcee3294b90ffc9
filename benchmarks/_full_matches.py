"""Full-length matches and a replay check that the `engine` benchmark times in its own process."""

from __future__ import annotations

import random
from collections.abc import Callable
from types import SimpleNamespace
from typing import Any

from benchmarks._api_calls import Call, small_board
from pacman_engine.agent_api.capture_agent import Agent, RandomAgent
from pacman_engine.agent_api.game_state import GameState
from pacman_engine.agent_api.reflex_agents import DefensiveReflexAgent, OffensiveReflexAgent
from pacman_engine.match.referee import Contestant, MatchSpec, play_match
from pacman_engine.match.replay import resimulate
from pacman_engine.match.shared_rng_game import SharedRngGame
from pacman_engine.rules import MODERN
from pacman_engine.teams.backends import opener
from pacman_engine.teams.upload.archive import find_team

LENGTH = 1200
SEED = "5eed"
WANDERERS = {
    "myTeam.py": b"""
import random
from captureAgents import CaptureAgent
def createTeam(firstIndex, secondIndex, isRed):
    return [Wanderer(firstIndex), Wanderer(secondIndex)]
class Wanderer(CaptureAgent):
    def getAction(self, gameState):
        return random.choice(gameState.getLegalActions(self.index))
"""
}


class UnobservingAgent(Agent):
    """An agent that picks a random legal action and does not request an observation."""

    def getAction(self, state: GameState) -> str:
        return random.choice(state.getLegalActions(self.index))


def _team(first: type[Any], second: type[Any]) -> Any:
    def create(first_index: int, second_index: int, is_red: bool) -> list[Any]:
        return [first(first_index), second(second_index)]

    return SimpleNamespace(createTeam=create)


def _playing(team: Any) -> Call:
    """Return a call that plays a full game of `team` against itself, without a referee.

    The call raises AssertionError if the game ends early.
    """

    def play() -> None:
        game = SharedRngGame(MODERN, small_board(), SEED, LENGTH)
        game.play(lambda: team, lambda: team)
        _check(len(game.actions))

    return play


def _check(moves: int) -> None:
    if moves != LENGTH:
        raise AssertionError(f"The game ended after {moves} moves: take another seed.")


def random_unobserved() -> Call:
    return _playing(_team(UnobservingAgent, UnobservingAgent))


def random_observed() -> Call:
    return _playing(_team(RandomAgent, RandomAgent))


def baseline() -> Call:
    return _playing(_team(OffensiveReflexAgent, DefensiveReflexAgent))


def _refereed(archive: Any) -> Call:
    spec = MatchSpec(layout=small_board(), rules=MODERN, seed=SEED, starter=0, length=LENGTH)
    sides = [Contestant(name, opener("none", archive), {}) for name in ("red", "blue")]

    def play() -> None:
        _check(len(play_match(spec, *sides).replay["moves"]))

    return play


def random_refereed() -> Call:
    from pacman_engine.teams.upload.archive import TeamArchive

    return _refereed(TeamArchive(WANDERERS, "myTeam.py"))


def baseline_refereed() -> Call:
    return _refereed(find_team("baseline"))


def resimulation() -> tuple[Callable[[], object], int]:
    """Return a call that re-simulates the replay of a random match, and the number of moves."""
    team = _team(RandomAgent, RandomAgent)
    game = SharedRngGame(MODERN, small_board(), SEED, LENGTH)
    game.play(lambda: team, lambda: team)
    replay = game.replay(("red", "blue"))
    return lambda: resimulate(replay), len(game.actions)
