"""Tests that the built-in teams play complete matches with distinct strategies."""

from __future__ import annotations

import importlib.util
import random
import sys
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from types import ModuleType
from typing import Any

import pytest

from pacman_engine import agents
from pacman_engine.agent_api import agent_adapter, importing
from pacman_engine.agent_api.from_engine_state import full_state, observed_state
from pacman_engine.layout import Layout, load_layout
from pacman_engine.observation import match_noise, observe
from pacman_engine.rules import MODERN, IllegalAction, successor
from pacman_engine.state import State

BOARD = "nightgarden"


@pytest.fixture
def _names() -> Iterator[None]:
    """Install the agent API's import aliases, and restore `sys.path` and `sys.modules`
    afterwards.
    """
    path, modules = sys.path[:], set(sys.modules)
    with importing.installed():
        yield
    sys.path[:] = path
    for name in set(sys.modules) - modules:
        file = getattr(sys.modules[name], "__file__", None) or ""
        if Path(agents.__file__).parent in Path(file).parents:
            del sys.modules[name]


def load(name: str) -> ModuleType:
    path = agents.team_path(name)
    sys.path.append(str(agents.ROLES_FILE.parent))
    if path.is_dir():
        sys.path.append(str(path))
        path /= "myTeam.py"
    spec = importlib.util.spec_from_file_location(f"team_{name}", path)
    assert spec is not None
    assert spec.loader is not None
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


class Match:
    """A minimal in-process match without a referee. Exceptions from the teams propagate."""

    def __init__(self, red: str, blue: str, layout: Layout, options: dict[str, str] | None = None):
        random.seed(f"{red} {blue}")
        reds = agent_adapter.make_team(load(red), 0, 2, True, options)
        blues = agent_adapter.make_team(load(blue), 1, 3, False)
        self.agents = [reds[0], blues[0], reds[1], blues[1]]
        self.state = State.initial(layout, MODERN, 1200)
        self.actions: list[str] = []
        self.pacman_moves = self.carried = self.invader_moves = 0

    def play(self, length: int = 1200) -> Match:
        for agent in self.agents:
            agent.start(full_state(self.state))
        while len(self.actions) < length and not self.state.over:
            self.move()
        for agent in self.agents:
            agent.final(full_state(self.state))
        return self

    def move(self) -> None:
        index, number = len(self.actions) % 4, len(self.actions)
        seen = observe(self.state, index, match_noise("test", number, index))
        action: Any = self.agents[index].act(observed_state(seen))
        self.state = successor(self.state, index, action)
        self.actions.append(action)
        if index % 2 == 0:
            self.pacman_moves += self.state.agents[index].is_pacman
            self.carried = max(self.carried, self.state.agents[index].carrying)


@cache
def played(red: str, blue: str) -> Match:
    """Play a complete, deterministic match and return it. The result is cached."""
    return Match(red, blue, load_layout(BOARD)).play()


pytestmark = pytest.mark.usefixtures("_names")


@pytest.fixture
def board() -> Layout:
    return load_layout(BOARD)


def test_there_are_seven_good_teams_beside_the_baseline_and_three_bad_ones() -> None:
    assert agents.BASELINE in agents.good_team_names()
    assert len(agents.good_team_names()) >= 8
    assert len(agents.BAD_TEAMS) == 3
    assert set(agents.team_names()) == {*agents.good_team_names(), *agents.BAD_TEAMS}
    with pytest.raises(KeyError):
        agents.team_path("nobody")


@pytest.mark.parametrize("name", agents.good_team_names())
def test_every_good_team_plays_whole_matches_on_both_sides(name: str) -> None:
    for red, blue in ((name, "baseline"), ("baseline", name), (name, name)):
        match = played(red, blue)
        assert match.state.over or len(match.actions) == 1200


@pytest.mark.parametrize("name", ["meadow", "citadel", "RANDOM5"])
def test_the_files_of_different_teams_do_not_conflict(name: str) -> None:
    Match("tactician", "sentinels", load_layout(name)).play(400)


def test_the_teams_play_visibly_differently() -> None:
    matches = {name: played(name, "baseline") for name in agents.good_team_names()}
    openings = {tuple(match.actions[0:240:2]) for match in matches.values()}
    assert len(openings) == len(matches)
    assert matches["sentinels"].pacman_moves == 0
    assert matches["homebound"].carried <= 3 < matches["greedy"].carried
    assert matches["capsule_hunter"].pacman_moves > 0


def test_stronger_teams_beat_the_wanderer() -> None:
    assert played("tactician", "wanderer").state.score > 0
    assert played("baseline", "wanderer").state.score > 0
    assert played("wanderer", "homebound").state.score < 0


def test_the_crasher_crashes_in_the_middle(board: Layout) -> None:
    match = Match("crasher", "baseline", board)
    with pytest.raises(ZeroDivisionError):
        match.play()
    assert len(match.actions) == 19 * 4


def test_the_rulebreaker_breaks_the_rules(board: Layout) -> None:
    match = Match("rulebreaker", "baseline", board, {"after": "3"})
    with pytest.raises(IllegalAction):
        match.play()
    assert len(match.actions) == 2 * 4


def test_the_sleeper_sleeps_for_the_configured_time(
    board: Layout, monkeypatch: pytest.MonkeyPatch
) -> None:
    slept: list[float] = []
    monkeypatch.setattr("time.sleep", slept.append)
    Match("sleeper", "baseline", board, {"after": "2", "seconds": "1.5"}).play(12)
    assert slept == [1.5, 1.5]
