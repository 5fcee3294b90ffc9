"""Tests for watching a submission's trial matches, alone or next to another submission's."""

from __future__ import annotations

import json
import re
from typing import Any

import pytest
from django.test import Client

from pacman_engine.match.fault_text import describe_fault
from pacman_engine.match.log import TeamLog
from pacman_engine.teams.faults import Side
from pacman_engine.trials.plan import new_trial
from pacman_engine.trials.text import STOPPED, describe_outcome
from tests.pacman_engine.match.playback import scripted_replays
from tests.pacman_engine.trials.trial_results import released_trial, trial_after
from tests.tournament.pipeline.submissions.test_trials import CRASH
from tests.tournament.pipeline.submissions.upload_factories import (
    READY,
    complete_check,
    ready_agent,
    upload_agent,
)
from tournament.domain.agents.models import Agent, Trial
from tournament.pipeline.trial_matches.tasks import store_match_files

pytestmark = pytest.mark.django_db


FAULT = {"kind": "crash", "agent": 0, "move": 11, "message": "KeyError: 1", "traceback": []}


def with_first_match(agent: Agent, walk: str, **log: Any) -> Agent:
    """Give `agent` a first trial match in which agent 0 makes the moves in `walk`, and return
    `agent`.
    """
    report = new_trial()
    kept = store_match_files(
        scripted_replays.match({0: walk}), {Side.RED: {**TeamLog().document(), **log}}
    )
    report["matches"][0] |= {"state": "played", "end": "length", "moves": 12, "score": 0, **kept}
    Trial.objects.create(agent=agent, report=report)
    return agent


@pytest.fixture
def versions(bobs_team: Any, bob: Any) -> list[Agent]:
    return [with_first_match(ready_agent(bobs_team, bob), walk) for walk in ("EEE", "SSS")]


@pytest.fixture
def member(client_of: Any, bob: Any) -> Client:
    return client_of(bob)


def test_the_report_links_to_each_stored_match(versions: list[Agent], member: Client):
    agent = versions[1]
    page = member.get(agent.get_absolute_url()).text
    assert f'href="/agents/{agent.pk}/matches/1/"' in page
    assert member.get(f"/agents/{agent.pk}/matches/2/").status_code == 404


def test_the_viewer_gets_the_playback_and_the_teams_debug_log(
    versions: list[Agent], member: Client
):
    url = f"/agents/{versions[0].pk}/matches/1"
    page = member.get(f"{url}/").text
    assert f'data-viewer="{url}/film.json"' in page
    assert f'data-notes-red="{url}/notes-red.json"' in page
    assert "data-notes-blue" not in page
    assert json.loads(member.get(f"{url}/film.json").content)["moves"] == 12
    assert json.loads(member.get(f"{url}/notes-red.json").content)["side"] == "red"
    assert member.get(f"{url}/notes-blue.json").status_code == 404


@pytest.mark.parametrize("is_stopped", [False, True])
def test_the_page_repeats_the_viewers_result_only_to_explain_a_stop(is_stopped, versions, member):
    trial = versions[0].trial
    match = trial.report["matches"][0]
    match["end"] = STOPPED if is_stopped else "length"
    trial.save()
    page = member.get(f"/agents/{versions[0].pk}/matches/1/").text
    visible = re.sub("<noscript>.*?</noscript>", "", page, flags=re.DOTALL)
    assert describe_outcome(match) in page.lower()
    assert (describe_outcome(match) in visible.lower()) == is_stopped


def test_a_hint_in_the_debug_log_links_to_the_guide(bobs_team: Any, bob: Any, member: Client):
    fault = {**FAULT, "hint": "The list can be empty: …"}
    agent = with_first_match(ready_agent(bobs_team, bob), "EEE", fault=fault)
    notes = json.loads(member.get(f"/agents/{agent.pk}/matches/1/notes-red.json").content)
    assert notes["fault"]["more"] == "/guide/recipes/#handle-an-empty-list"


def test_a_match_can_be_shown_next_to_that_of_another_submission(
    versions: list[Agent], member: Client
):
    older, newer = versions
    url = f"/agents/{newer.pk}/matches/1/"
    assert member.get(url).text.count("data-viewer=") == 1
    page = member.get(url, {"beside": older.version}).text
    positions = [page.index(f'data-viewer="/agents/{agent.pk}/') for agent in (older, newer)]
    assert page.index("data-compare") < positions[0] < positions[1]
    for invalid in ("99", "-1", "²", "x" * 5000):
        assert member.get(url, {"beside": invalid}).text.count("data-viewer=") == 1


def test_the_same_match_is_found_under_another_number(versions: list[Agent], member: Client):
    for agent, (level, results) in zip(versions, ((0, "WWWWL"), (7, "WWL")), strict=True):
        report = trial_after(results, new_trial(expected_level=level))
        stored = agent.trial.report["matches"][0]
        report["matches"][len(results) - 1] |= {name: stored[name] for name in ("replay", "logs")}
        Trial.objects.filter(agent=agent).update(report=report)
    page = member.get(f"/agents/{versions[1].pk}/matches/3/", {"beside": 1}).text
    assert f"/agents/{versions[0].pk}/matches/5/film.json" in page


def with_faults(agent: Agent, *faults: dict[str, Any]) -> Agent:
    """Make `agent` forfeit one trial match with each of `faults`, and return `agent`."""
    report = released_trial()
    for match, fault in zip(report["matches"], faults, strict=False):
        match |= {"state": "played", "fault": fault, "warnings": [describe_fault(fault)]}
    Trial.objects.create(agent=agent, report=report, state="done")
    return agent


def test_the_report_shows_each_cause_once(bobs_team: Any, bob: Any, member: Client):
    later = {**CRASH, "own_move": 70, "message": "KeyError: 70"}
    frame = {**CRASH["traceback"][0], "line": 99}
    other = {**CRASH, "message": "IndexError: 3", "traceback": [frame]}
    agent = with_faults(ready_agent(bobs_team, bob), CRASH, later, other, CRASH)
    page = member.get(agent.get_absolute_url()).text
    assert (page.count("KeyError"), page.count("IndexError")) == (1, 1)
    assert "3 of 4 trial matches" in page


@pytest.mark.parametrize(("line", "times"), [(12, 1), (99, 2)])
def test_the_checks_error_is_omitted_only_if_a_trial_match_repeats_it(
    line: int, times: int, bobs_team: Any, bob: Any, member: Client
):
    fault = {**CRASH, "traceback": [{**CRASH["traceback"][0], "line": line}]}
    agent = complete_check(upload_agent(bobs_team, bob), {**READY, "layout_fault": fault})
    assert member.get(with_faults(agent, CRASH).get_absolute_url()).text.count("KeyError") == times


def test_the_header_never_debugs_the_other_submission(versions: list[Agent], member: Client):
    older, newer = versions
    url = f"/agents/{newer.pk}/matches/1/"
    assert f'href="{url}debug/red/"' in member.get(url).text
    page = member.get(url, {"beside": older.version}).text
    assert f'href="/agents/{older.pk}/matches/1/debug/' not in page
