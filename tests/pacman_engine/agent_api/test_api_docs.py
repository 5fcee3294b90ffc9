"""Tests that docs/api.md covers the agent API, and that the examples in it and in
recipes.md run.
"""

from __future__ import annotations

import inspect
import re
from collections.abc import Iterator
from importlib import import_module
from types import ModuleType
from typing import Any

import pytest

from pacman_engine.agent_api import importing
from pacman_engine.agent_api.spelling import is_camel
from pacman_engine.layout import load_layout
from pacman_engine.match.analysis.terrain import dead_ends
from tests.pacman_engine.agent_api.test_students_guide import BLOCKS, DOCS, TEAMS, play

API = (DOCS / "api.md").read_text(encoding="utf-8")
RECIPES = (DOCS / "recipes.md").read_text(encoding="utf-8")
MODULES = ("captureAgents", "capture", "game", "util", "distanceCalculator", "layout")
LAUNCHERS = {"loadAgents", "randomLayout", "readCommand", "replayGame", "runGames"}
"""Functions of the original engine that start matches from the command line."""
ENGINE_INTERNALS = {
    "copyAgentStates",
    "filterForAllowedActions",
    "LayoutError",
    "CaptureRules",
    "Game",
}
"""Functions and classes that are meant for the game engine, not for agents."""


@pytest.fixture(scope="module")
def names() -> Iterator[dict[str, Any]]:
    """Yield the variables that the examples use, such as an agent and its state after ten moves."""
    with importing.installed():
        players, state = play(TEAMS[0], 40)
        agent = players[0].agent
        agent.getAction(state)
        found = {name: import_module(name) for name in MODULES}
        names: dict[str, Any] = {**found, "self": agent, "gameState": state}
        exec("from game import Actions, Directions", names)
        names["here"] = state.getAgentPosition(agent.index)
        names["food"] = agent.getFood(state)
        names["me"] = state.getAgentState(agent.index)
        yield names


def examples() -> list[str]:
    rows = re.findall(r"^\| .* \| .* \| `(.*)` \|$", API, flags=re.MULTILINE)
    return [example for example in rows if "(self" not in example]


def test_there_are_examples() -> None:
    assert len(examples()) > 80


@pytest.mark.parametrize("example", examples())
def test_the_api_reference_examples_run(example: str, names: dict[str, Any]) -> None:
    eval(example, names)


def public_names(module: ModuleType) -> Iterator[str]:
    """Yield the public classes and camelCase functions of an API module, and their camelCase
    members.
    """
    for name, thing in vars(module).items():
        if name.startswith("_") or not getattr(thing, "__module__", "").startswith("pacman"):
            continue
        if inspect.isclass(thing) and name not in ENGINE_INTERNALS:
            yield name
            yield from (one for one in vars(thing) if is_camel(one) and one[0] != "_")
        elif is_camel(name):
            yield name


def test_every_public_name_is_documented() -> None:
    with importing.installed():
        all_names = {name for module in MODULES for name in public_names(import_module(module))}
    assert len(all_names) > 120
    documented = set(re.findall(r"\w+", API))
    assert sorted(all_names - documented - LAUNCHERS - ENGINE_INTERNALS) == []


def test_the_recipes_work_in_an_agent(names: dict[str, Any]) -> None:
    written = re.findall(r"```python\n(.*?)```", RECIPES, flags=re.DOTALL)
    assert len(written) >= 8
    assert set(written) <= set(BLOCKS)
    agent, state = names["self"], names["gameState"]
    recipes: dict[str, Any] = {}
    for block in written:
        exec(block, recipes)
    methods = {name: one for name, one in recipes.items() if _parameters(one)[:1] == ["self"]}
    for name, method in methods.items():
        setattr(type(agent), name, method)
    whole = [name for name in methods if _parameters(methods[name]) == ["self", "gameState"]]
    assert len(whole) >= 9
    results = {name: getattr(agent, name)(state) for name in whole}
    assert results["best_in_time"] in state.getLegalActions(agent.index)
    assert results["step_home"] in state.getLegalActions(agent.index)
    assert results["nearest_food"] in names["food"].asList()
    assert all(results["guesses"].values())
    entrances, layout = results["find_entrances"], load_layout("nightgarden")
    assert set(entrances) >= dead_ends(layout) != set()
    assert not set(entrances) & set(entrances.values())
    assert results["safe_food"] == names["food"].asList(), "no ghost is in sight yet"
    seen = results["with_all_opponents"]
    assert all(seen.getLegalActions(enemy) for enemy in agent.getOpponents(state))


def _parameters(thing: Any) -> list[str]:
    return list(inspect.signature(thing).parameters) if inspect.isfunction(thing) else []
