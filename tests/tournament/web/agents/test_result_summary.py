"""Tests for the summary of a team's results and of the errors that cost the team matches."""

from __future__ import annotations

import json
import re

import pytest

from tests.pacman_engine.trials.trial_results import released_trial
from tests.tournament.factories import (
    enter_teams,
    finish_job,
    make_teams,
    make_tournament,
    store_totals,
)
from tests.tournament.pipeline.submissions.test_trials import CRASH, crashed
from tests.tournament.pipeline.submissions.upload_factories import ready_agent
from tests.tournament.web.agents.html_checker import HtmlChecker
from tournament.core.files import store
from tournament.domain.agents.models import Agent, Trial
from tournament.domain.tournaments.models import Job, Match
from tournament.domain.tournaments.states import TournamentState
from tournament.pipeline.submissions.trials import queue
from tournament.results.agent_status import failing_ids

pytestmark = pytest.mark.django_db
READY = re.compile(r">\s*Ready\b")


def plain_text(page: str) -> str:
    return " ".join(re.sub(r"<[^>]*>", "", page).split())


@pytest.fixture
def agent(bobs_team, bob):
    return ready_agent(bobs_team, bob)


@pytest.fixture
def play(bobs_team, agent):
    """A function `play(faults)` that records a tournament with one opponent per item of `faults`.

    Bob's team forfeits the first match of each pairing with the corresponding fault, unless that
    item is None.
    """

    def play(faults, *, state=TournamentState.FINISHED):
        tournament = make_tournament("Spring cup", state=state)
        jobs = enter_teams(tournament, [bobs_team, *make_teams(len(faults))])
        own = [job for job in jobs if bobs_team in (job.first.team, job.second.team)]
        for job, fault in zip(own, faults, strict=True):
            finish_job(job, "second" if job.first.team == bobs_team else "first")
            lose(job, bobs_team, fault)
        store_totals(tournament)
        return tournament

    return play


def lose(job, team, fault):
    side = "first" if job.first.team == team else "second"
    logs = [{"fault": fault}, {"fault": None}, {"fault": None}]
    Job.objects.filter(pk=job.pk).update(**{f"{side}_logs": store.put(json.dumps(logs).encode())})
    if fault:
        entry = getattr(job, side)
        Match.objects.get(job=job, number=1).faults.create(
            entry=entry, side="red", agent=0, move=fault["move"], kind=fault["kind"]
        )


def at_line(line, message="KeyError: 60"):
    frame = {**CRASH["traceback"][0], "line": line}
    return {**CRASH, "message": message, "traceback": [frame]}


def test_my_team_shows_the_rank_and_the_error_that_lost_matches_first(play, client_of, bob):
    play([at_line(38), at_line(38, "KeyError: 61")])
    page = client_of(bob).get("/my-team/").text
    text = plain_text(page)
    assert "3rd of 3 in Spring cup" in text
    assert "2 of 6 matches" in text
    assert text.count("myTeam.py, line 38") == 1
    last = Match.objects.filter(faults__isnull=False).latest("pk")
    assert f'href="/matches/{last.pk}/#move=236"' in page
    assert f'href="/matches/{last.pk}/debug/red/">Debug' in page
    assert page.index("data-needs-fix") < page.index("Submission v1") < page.index("data-upload")
    assert HtmlChecker(page).faults == []


def test_errors_are_listed_most_frequent_first(play, client_of, bob):
    play([at_line(9), at_line(38), at_line(38)])
    text = plain_text(client_of(bob).get("/my-team/").text)
    assert text.index("2 of 9 matches") < text.index("1 of 9 matches")
    assert text.index("line 38") < text.index("line 9")


def test_an_error_without_logs_is_described_by_its_kind(play, client_of, bob):
    play([at_line(9)])
    Job.objects.update(first_logs="", second_logs="")
    text = plain_text(client_of(bob).get("/my-team/").text)
    assert "1 of 3 matches" in text
    assert "An agent crashed Debug" in text


@pytest.mark.parametrize("state", [TournamentState.FINISHED, TournamentState.RUNNING])
def test_a_submission_that_forfeits_is_shown_as_crashing_not_ready(
    state, play, agent, client_of, bob, ada
):
    pages = ["/my-team/", f"/agents/{agent.pk}/", agent.team.get_absolute_url()]
    for path in pages:
        page = client_of(bob).get(path).text
        assert ("data-active" in page, "Crashing" in page) == (True, False), path
    play([at_line(38)], state=state)
    for client, paths in ((client_of(bob), pages), (client_of(ada), [pages[-1]])):
        for path in paths:
            page = client.get(path).text
            assert "Crashing" in page, path
            assert not READY.search(page), path
    assert (
        plain_text(client_of(ada).get("/instructor/").text.partition("<tbody>")[2]).count(
            "Crashing"
        )
        == 1
    )
    assert "Crashing 1" in plain_text(client_of(ada).get("/instructor/").text)
    assert Agent.objects.get(pk=agent.pk).state == "ready"


def test_crashes_in_trial_matches_are_reported_once_with_a_replay_link(agent, client_of, bob):
    queue(agent=agent)
    matches = [
        {**crashed(match), "replay": "ab", "logs": {}} for match in released_trial()["matches"]
    ]
    Trial.objects.update(state="done", report={**released_trial(), "matches": matches})
    page = client_of(bob).get("/my-team/").text
    assert "4 of 4 trial matches" in plain_text(page)
    assert page.count("myTeam.py, line 12") == 1
    assert page.count("KeyError: 60") == 1
    assert f'href="/agents/{agent.pk}/matches/1/#move=236"' in page
    assert not READY.search(page)


def test_faults_in_annulled_jobs_are_not_counted(play, agent, client_of, bob):
    tournament = play([at_line(38)])
    Job.objects.update(annulled="The power failed.")
    store_totals(tournament)
    text = plain_text(client_of(bob).get("/my-team/").text)
    assert "forfeited" not in text
    assert "The power failed." in text
    assert "Not counted" in text
    assert failing_ids([agent]) == set()


def test_different_illegal_actions_count_as_the_same_error(play, client_of, bob):
    play(
        [{**CRASH, "kind": "illegal", "message": name, "traceback": []} for name in ("Up", "Down")]
    )
    assert "2 of 6 matches" in plain_text(client_of(bob).get("/my-team/").text)


def test_one_forfeit_in_many_matches_does_not_mark_a_submission_as_failing(play, agent):
    play([at_line(38), None, None, None])
    assert failing_ids([agent]) == set()
