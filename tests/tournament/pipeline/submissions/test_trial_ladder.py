"""Tests for trial matches against a course's own baselines."""

from __future__ import annotations

import pytest

from pacman_engine.teams.upload.archive import TeamArchive
from tests.pacman_engine.trials.trial_results import finished_trial
from tests.tournament.pipeline.submissions.upload_factories import (
    READY,
    SOURCE,
    complete_check,
    ready_agent,
    store_trial,
)
from tests.tournament.pipeline.trial_matches.real_trials import play_trials
from tournament.classroom.teams import baselines
from tournament.domain.agents.models import Agent
from tournament.pipeline.submissions import trials
from tournament.pipeline.submissions.trial_ladder import course_ladder
from tournament.pipeline.trial_matches import open_trial

pytestmark = pytest.mark.django_db


@pytest.fixture
def add(bobs_team):
    def add(name, source=SOURCE):
        code = TeamArchive({"myTeam.py": source}, "myTeam.py")
        agent = baselines.add(course=bobs_team.course, name=name, archive=code, filename="a.py")
        return complete_check(agent, READY)

    return add


def labels(team):
    return [one["label"] for one in course_ladder(team)]


def test_sample_baselines_alone_do_not_shorten_the_ladder(bobs_team, add):
    baselines.add_ladder(course=bobs_team.course)
    Agent.objects.update(state="ready")
    assert labels(bobs_team) == []
    add("Staff")
    assert labels(bobs_team) == ["Wanderer", "Baseline", "Tactician", "Staff"]


def test_baselines_are_ordered_by_their_own_levels(bobs_team, add):
    strong = store_trial(add("Strong"), finished_trial("W W"))
    store_trial(add("Weak"), finished_trial(""))
    baselines.retire(team=add("Retired").team)
    assert labels(bobs_team) == ["Weak", "Strong"]
    assert labels(strong.team) == []


def test_a_course_without_practice_keeps_its_baselines_for_tournaments(bobs_team, add):
    add("Examiner")
    bobs_team.course.practice_matches = 0
    assert labels(bobs_team) == []


def test_a_baselines_code_plays_and_stays_private(bobs_team, bob, add, client_of, runtime_image):
    add("Staff", SOURCE.replace(b"return random", b"print('secret'); return secret"))
    agent = ready_agent(bobs_team, bob)
    trials.queue(agent=agent)
    play_trials()
    client, url = client_of(bob), f"/agents/{agent.pk}/matches/1/"
    assert "v1 beats 1 of 1" in client.get("/my-team/").text
    assert client.get(f"{url}proof.json").json()["archives"] == []
    assert client.get(f"{url}notes-blue.json").status_code == 404
    for path in (agent.get_absolute_url(), f"{url}film.json", f"{url}debug/red/?data"):
        assert "secret" not in client.get(path).text


def test_a_baseline_does_not_forfeit_while_numpy_is_being_rebuilt(bobs_team, bob, add, monkeypatch):
    monkeypatch.setattr(open_trial, "request_numpy", lambda: "building")
    add("Staff", b"import numpy\nnumpy.zeros(1)\n" + SOURCE)
    agent = ready_agent(bobs_team, bob)
    trials.queue(agent=agent)
    play_trials()
    trial = Agent.objects.get(pk=agent.pk).trial
    assert (trial.state, trial.attempt, trial.report) == ("queued", 0, agent.trial.report)
