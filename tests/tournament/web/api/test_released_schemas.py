"""Tests that the API keeps the names and the documented defaults of the newest release."""

import json
from pathlib import Path

import pytest

from pacman_engine.layout import layout_names
from pacman_engine.rules.options import PRESETS
from tests.tournament.web.api.clients import API, api_client
from tests.tournament.web.api.operations import document
from tests.tournament.web.api.released.summary import summarise


@pytest.fixture
def released():
    return json.loads((Path(__file__).parent / "released" / "api.json").read_text("utf-8"))


def create(client, **settings):
    url = f"{API}/courses/first/tournaments"
    response = client.post(url, {"name": "Cup", **settings}, "application/json")
    assert response.status_code == 201, response.text
    return response.json()


@pytest.mark.parametrize("kind", ["schemas", "operations"])
def test_no_released_name_is_missing(released, kind):
    assert set(released[kind]) - set(summarise(document())[kind]) == set()


def test_the_schema_states_the_released_defaults(released):
    stated = summarise(document())["defaults"]
    assert {name: stated.get(name) for name in released["defaults"]} == released["defaults"]


@pytest.mark.django_db
def test_a_tournament_with_only_a_name_gets_the_released_defaults(released, ada):
    made = create(api_client(ada))
    found = {f"NewTournament.{name}": value for name, value in made.items()}
    for name, value in made["match_settings"]["limits"].items():
        found[f"NewTournamentLimits.{name}"] = value
    shown = found.keys() & released["defaults"].keys()
    assert shown
    assert {one: found[one] for one in shown} == {one: released["defaults"][one] for one in shown}
    assert set(made["match_settings"]["layouts"]) == set(layout_names())


def test_generated_clients_have_a_name_for_each_preset():
    assert set(document()["components"]["schemas"]["RulesName"]["enum"]) == set(PRESETS)


@pytest.mark.django_db
@pytest.mark.parametrize("rules", ["classic", "full-sight", "modern,sight=all,kill_points=2"])
def test_rules_are_accepted_and_returned_as_text(ada, rules):
    assert create(api_client(ada), rules=rules)["rules"] == rules
