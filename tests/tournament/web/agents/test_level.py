"""Tests for where a submission's level appears, and who can see it."""

from __future__ import annotations

import pytest

from tests.pacman_engine.trials.trial_results import trial_after
from tests.tournament.pipeline.submissions.upload_factories import ready_agent, store_trial
from tests.tournament.web.agents.html_checker import HtmlChecker
from tournament.domain.agents.models import Agent, Trial

pytestmark = pytest.mark.django_db


@pytest.fixture
def agent(bobs_team, bob):
    return store_trial(ready_agent(bobs_team, bob), trial_after("WW" * 5 + "LL" * 3))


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
    store_trial(ready_agent(agent.team, bob), trial_after("LL" * 3))
    page = client_of(bob).post(f"/agents/{agent.pk}/choose/", follow=True).text
    assert page.index("v1 beats 5 of 8") < page.index("v2 beats 0 of 8")
    assert page.count("is-beaten") == 5
    assert HtmlChecker(page).faults == []


def test_a_server_error_leaves_a_minimum_instead_of_a_level_in_progress(bobs_team, bob):
    store_trial(ready_agent(bobs_team, bob), trial_after("WW"))
    Trial.objects.update(state="failed")
    level = Agent.objects.get().level
    assert (level.beats, level.is_final, level.is_minimum) == (1, True, True)
