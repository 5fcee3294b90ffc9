"""The whole matches of a version can be watched, also beside those of another version."""

from __future__ import annotations

import json
from typing import Any

import pytest
from django.test import Client

from pacman_engine.faults import Side
from pacman_engine.match_log import TeamLog
from pacman_engine.trial import new_trial
from tests.pacman_engine.playback import matches
from tests.tournament.pipeline.submissions.uploads import ready_agent
from tournament.domain.agents.models import Agent, Trial
from tournament.pipeline.submissions.trials import _keep

pytestmark = pytest.mark.django_db


FAULT = {"kind": "crash", "agent": 0, "move": 11, "message": "KeyError: 1", "traceback": []}


def with_first_match(agent: Agent, walk: str, **log: Any) -> Agent:
    """The version, whose first whole match is one in which agent 0 walks."""
    report = new_trial()
    kept = _keep(matches.match({0: walk}), {Side.RED: {**TeamLog().document(), **log}})
    report["matches"][0] |= {"state": "played", "end": "length", "moves": 12, "score": 0, **kept}
    Trial.objects.create(agent=agent, report=report)
    return agent


@pytest.fixture
def versions(bobs_team: Any, bob: Any) -> list[Agent]:
    return [with_first_match(ready_agent(bobs_team, bob), walk) for walk in ("EEE", "SSS")]


@pytest.fixture
def member(client_of: Any, bob: Any) -> Client:
    return client_of(bob)


def test_the_report_leads_to_each_match_that_was_kept(versions: list[Agent], member: Client):
    agent = versions[1]
    page = member.get(agent.get_absolute_url()).text
    assert page.count("Watch replay") == 1
    assert f'href="/agents/{agent.pk}/matches/1/"' in page
    assert member.get(f"/agents/{agent.pk}/matches/2/").status_code == 404


def test_the_viewer_gets_the_film_and_the_notes_of_the_team(versions: list[Agent], member: Client):
    place = f"/agents/{versions[0].pk}/matches/1"
    page = member.get(f"{place}/").text
    assert f'data-viewer="{place}/film.json"' in page
    assert f'data-notes-red="{place}/notes-red.json"' in page
    assert "data-notes-blue" not in page
    assert json.loads(member.get(f"{place}/film.json").content)["moves"] == 12
    assert json.loads(member.get(f"{place}/notes-red.json").content)["side"] == "red"
    assert member.get(f"{place}/notes-blue.json").status_code == 404


def test_the_notes_lead_from_a_hint_into_the_guide(bobs_team: Any, bob: Any, member: Client):
    fault = {**FAULT, "hint": "The list can be empty: …"}
    agent = with_first_match(ready_agent(bobs_team, bob), "EEE", fault=fault)
    notes = json.loads(member.get(f"/agents/{agent.pk}/matches/1/notes-red.json").content)
    assert notes["fault"]["more"] == "/guide/recipes/#handle-an-empty-list"


def test_a_match_stands_beside_the_same_match_of_another_version(
    versions: list[Agent], member: Client
):
    older, newer = versions
    place = f"/agents/{newer.pk}/matches/1/"
    assert member.get(place).text.count("data-viewer=") == 1
    page = member.get(place, {"beside": older.version}).text
    films = [page.index(f'data-viewer="/agents/{agent.pk}/') for agent in (older, newer)]
    assert page.index("data-compare") < films[0] < films[1]
    for odd in ("99", "-1", "²", "x" * 5000):
        assert member.get(place, {"beside": odd}).text.count("data-viewer=") == 1
