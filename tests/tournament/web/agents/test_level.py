"""Tests for where a submission's level appears, and who can see it."""

from __future__ import annotations

import re

import pytest

from pacman_engine.match.game import Game
from pacman_engine.trials.ladder import LADDER
from pacman_engine.trials.plan import builtin_ladder, new_trial, next_match
from pacman_engine.trials.records import records_of
from tests.pacman_engine.trials.trial_results import earlier_trial, finished_trial, trial_after
from tests.tournament.pipeline.submissions.test_trials import CRASH
from tests.tournament.pipeline.submissions.upload_factories import ready_agent, store_trial
from tests.tournament.web.agents.html_checker import HtmlChecker
from tournament.domain.agents.models import Agent, Trial
from tournament.pipeline.submissions.trials import queue

pytestmark = pytest.mark.django_db


@pytest.fixture
def agent(bobs_team, bob):
    return store_trial(ready_agent(bobs_team, bob), finished_trial("W " * 5))


def test_the_team_and_the_staff_see_the_level(agent, client_of, bob, ada):
    shared = [agent.get_absolute_url(), agent.team.get_absolute_url()]
    for user, paths in ((bob, ["/my-team/", "/my-team/versions/"]), (ada, ["/instructor/"])):
        for path in (*paths, *shared):
            assert "beats 5 of 8" in client_of(user).get(path).text.lower(), path


def test_nobody_else_sees_the_level(agent, client_of, eve, eves_team, anonymous):
    for client in (client_of(eve), anonymous):
        for path in ("/", "/leaderboard/", agent.team.get_absolute_url(), agent.get_absolute_url()):
            assert "5 of 8" not in client.get(path).text, path


def test_my_team_shows_the_level_of_the_submission_that_plays(agent, client_of, bob):
    store_trial(ready_agent(agent.team, bob), finished_trial(""))
    page = client_of(bob).post(f"/agents/{agent.pk}/choose/", follow=True).text
    assert page.index("v1 beats 5 of 8") < page.index("v2 beats 0 of 8")
    assert page.count("is-beaten") == 5
    assert HtmlChecker(page).faults == []


def test_a_server_error_leaves_a_minimum_instead_of_a_level_in_progress(bobs_team, bob):
    store_trial(ready_agent(bobs_team, bob), trial_after("W"))
    Trial.objects.update(state="failed")
    level = Agent.objects.get().level
    assert (level.beats, level.is_final, level.is_minimum) == (1, True, True)


def earlier_with_even_records():
    report = earlier_trial("WWWWW WLWLWL LWLWLW")
    return {**report, "level": {**report["level"], "beats": 2}}


@pytest.mark.parametrize(
    ("report", "ticks", "even"),
    [(finished_trial("WL LW WL WL"), 3, 1), (earlier_with_even_records(), 1, 2)],
    ids=["new", "earlier"],
)
def test_the_grid_has_each_record_and_links_to_its_matches(
    report, ticks, even, bobs_team, bob, client_of
):
    for match in report["matches"]:
        match["replay"] = "0" * 64
    agent = store_trial(ready_agent(bobs_team, bob), report)
    page = client_of(bob).get(agent.get_absolute_url()).text
    assert f"v1 beats {ticks + even // 2} of 8" in page
    assert (page.count("is-beaten"), page.count("is-even")) == (ticks, even)
    assert ("count as one" in page) == ("beaten" not in report)
    assert page.count(f'href="/agents/{agent.pk}/matches/') == len(report["matches"])
    assert all(str(record) in page for record in records_of(report) if record.matches)


@pytest.mark.database
def test_a_change_of_ladder_or_game_is_marked_and_keeps_stored_levels(bobs_team, bob, client_of):
    old, longer = builtin_ladder()[:3], Game(length=2000).document()
    for trial in (new_trial(ladder=old), new_trial(), None, new_trial(), new_trial(game=longer)):
        agent = ready_agent(bobs_team, bob)
        if trial:
            store_trial(agent, finished_trial("W W", trial))
    page = client_of(bob).get("/my-team/submissions/")
    marks = {row.agent.version: row.changes for row in page.context["submission_rows"]}
    assert [version for version, text in sorted(marks.items()) if text] == [2, 5]
    assert ("opponents" in marks[2], "game" in marks[2], "game" in marks[5]) == (True, False, True)
    assert marks[2] in page.text
    assert "Beats 2 of 3" in page.text
    assert marks[5] in client_of(bob).get("/my-team/").text


@pytest.mark.parametrize(("steps", "first"), [(8, "tactician"), (7, "wanderer")])
def test_a_trial_starts_near_the_latest_comparable_level(steps, first, bobs_team, bob):
    trial = finished_trial("W " * 5, new_trial(ladder=builtin_ladder()[:steps]))
    store_trial(ready_agent(bobs_team, bob), trial)
    agent = ready_agent(bobs_team, bob)
    queue(agent=agent)
    assert next_match(agent.trial.report)["opponent"] == first


def test_an_active_submission_has_one_badge(agent, client_of, bob):
    for path in ("/my-team/", "/my-team/submissions/", agent.get_absolute_url()):
        page = client_of(bob).get(path).text
        assert "data-active" in page
        assert not re.search(r">\s*Ready\b", page), path


@pytest.mark.parametrize("fault", [None, CRASH])
def test_a_team_that_crashes_gets_no_tip_about_strategy(fault, bobs_team, bob, client_of):
    report = finished_trial("")
    report["matches"] = [{**one, "fault": fault} for one in report["matches"]]
    store_trial(ready_agent(bobs_team, bob), report)
    assert (LADDER["wanderer"] in client_of(bob).get("/my-team/").text) == (not fault)
