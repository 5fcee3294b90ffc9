"""Tests that the editor's completion data agrees with the API reference and with the agent API."""

from __future__ import annotations

import inspect
import re
from importlib import import_module

import pytest

from pacman_engine.agent_api import importing
from tests.pacman_engine.agent_api.test_api_docs import (
    API,
    ENGINE_INTERNALS,
    LAUNCHERS,
    MODULES,
    names,  # noqa: F401 (a fixture)
    public_names,
)
from tournament.web.guide.loader import load_page
from tournament.web.play.api_help import help_document

STYLES = ("camel", "snake")
DISCOURAGED = {"isVisibleFrom"}


@pytest.fixture
def entries():
    return help_document()["entries"]


@pytest.fixture
def objects(names):  # noqa: F811
    """An instance of each class that has documented members."""
    state, util, game = names["gameState"], names["util"], names["game"]
    instances = [
        *(state, state.data, state.data.layout, names["me"], names["me"].configuration),
        *(names["food"], names["self"].distancer, game.Directions(), game.Actions()),
        *(util.Counter(), util.Stack(), util.Queue(), util.PriorityQueue()),
        *(names["capture"].AgentRules(), names["captureAgents"].AgentFactory(True)),
        import_module("baselineTeam").ReflexCaptureAgent(0),
    ]
    return {type(one).__name__: one for one in instances} | {"CaptureAgent": names["self"]}


def resolve(key, entry, style, objects):
    name = entry[style]["name"]
    if entry["kind"] == "module":
        return import_module(name)
    owner = import_module(entry["module"]) if entry["module"] else objects[key.partition(".")[0]]
    return getattr(owner, name)


def test_every_name_in_the_references_tables_is_offered(entries):
    sections = API.partition("\n## ")[2]  # the introduction lists only the examples' variables
    first_cells = " ".join(re.findall(r"^\| (`.*?) \|", sections, flags=re.MULTILINE))
    documented = set(re.findall(r"`(?:\w+\.)?(\w+)", first_cells))
    assert len(documented) > 150
    assert documented == {entry["camel"]["name"] for entry in entries.values()}
    members = {key for keys in help_document()["members"].values() for key in keys}
    assert {key for key in entries if entries[key]["kind"] != "module"} <= members


def test_every_public_name_of_the_api_is_offered(entries):
    with importing.installed():
        public = {name for module in MODULES for name in public_names(import_module(module))}
    offered = {entry["camel"]["name"] for entry in entries.values()}
    assert public - offered - LAUNCHERS - ENGINE_INTERNALS == DISCOURAGED


@pytest.mark.parametrize("style", STYLES)
def test_every_offered_name_exists_with_the_parameters_that_are_shown(entries, objects, style):
    for key, entry in entries.items():
        value = resolve(key, entry, style, objects)
        assert all(entry[style]["paragraphs"]), key
        if entry["kind"] in ("method", "function") and not entry["isHook"]:
            shown = [text.partition("=")[0].lstrip("*") for text in entry[style]["parameters"]]
            inspect.signature(value).bind_partial(*shown)
            assert len(shown) == len(inspect.signature(value).parameters), key


@pytest.mark.parametrize("style", STYLES)
def test_every_module_has_the_members_that_are_offered(entries, style):
    with importing.installed():
        for key, members in help_document()["members"].items():
            if entries[key]["kind"] == "module":
                module = import_module(entries[key][style]["name"])
                assert all(hasattr(module, entries[one][style]["name"]) for one in members), key


def test_an_attribute_has_the_type_of_its_value(entries, objects):
    for key, entry in entries.items():
        if entry["kind"] == "attribute":
            value = resolve(key, entry, "camel", objects)
            is_list = isinstance(value, list) and bool(value)
            name = type(value[0] if is_list else value).__name__
            expected = f"list[{name}]" if is_list else name
            assert entry["type"] == (expected if name in entries else ""), key


def test_the_examples_run_in_snake_case(entries, names):  # noqa: F811
    variables = {**names, "game_state": names["gameState"]}
    del variables["gameState"]
    for example in {entry["snake"]["example"] for entry in entries.values()} - {""}:
        eval(example, variables)


def test_every_entry_links_to_a_section_of_the_reference(entries):
    urls = {f"/guide/api/#{section.anchor}" for section in load_page("api").sections}
    assert {entry["url"] for entry in entries.values()} <= urls


@pytest.mark.django_db
def test_a_browser_downloads_the_data_only_once(anonymous):
    first = anonymous.get("/play/api.json")
    assert first.json()["entries"]["Grid.asList"]["snake"]["name"] == "as_list"
    again = anonymous.get("/play/api.json", headers={"If-None-Match": first["ETag"]})
    assert again.status_code == 304
