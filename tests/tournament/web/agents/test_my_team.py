"""Tests for the header and the tabs of *My team*."""

from __future__ import annotations

import re

import pytest
from django.utils.html import escape

from tests.pacman_engine.trials.trial_results import released_trial
from tests.tournament.pipeline.submissions.test_trials import crashed
from tests.tournament.pipeline.submissions.upload_factories import (
    complete_check,
    ready_agent,
    upload_agent,
)
from tests.tournament.web.agents.html_checker import HtmlChecker
from tests.tournament.web.agents.test_pages import FAULTY
from tests.tournament.web.agents.test_result_summary import agent, at_line, plain_text, play
from tournament.domain.agents.models import Agent, Trial
from tournament.domain.tournaments.models import Job, Match, Tournament
from tournament.pipeline.submissions.trials import queue
from tournament.results import forfeits
from tournament.results.notices.result_notifications import notify_ranks
from tournament.results.standings.selectors import history

__all__ = ["agent", "play"]
pytestmark = pytest.mark.django_db
TABS = [
    "/my-team/",
    *(f"/my-team/{tab}/" for tab in ("submissions", "results", "statistics")),
    *(f"/my-team/{tab}/" for tab in ("practice", "grades", "members")),
]


@pytest.fixture
def member(client_of, bob):
    return client_of(bob)


def fact(page, name):
    found = re.search(rf'data-fact="{name}">(.*?)</li>', page, re.DOTALL)
    return found and plain_text(found[1])


@pytest.mark.parametrize("path", TABS)
def test_every_tab_has_the_header_and_links_to_the_others(path, play, member):
    play([at_line(38), None])
    page = member.get(path).text
    assert HtmlChecker(page).faults == []
    assert "#3 of 3" in fact(page, "rank")
    assert fact(page, "active").startswith("v1")
    tabs = re.search(r'aria-label="My team">.*?</nav>', page, re.DOTALL)[0]
    assert re.findall(r'href="([^"]+)"', tabs) == TABS
    assert re.findall(r'href="([^"]+)" aria-current', tabs) == [path]


@pytest.mark.parametrize("tab", ["submissions", "results", "members"])
def test_the_tabs_send_a_student_without_a_team_to_create_or_join_one(tab, client_of, vic):
    assert client_of(vic).get(f"/my-team/{tab}/").url == "/my-team/"


def test_a_submission_is_unrated_until_it_has_played(play, member, bobs_team, bob, finish_work):
    assert fact(member.get("/my-team/").text, "rating") is None
    play([None, None])
    finish_work()
    assert re.search(r"\d+ ± \d+", fact(member.get("/my-team/").text, "rating"))
    ready_agent(bobs_team, bob)
    assert fact(member.get("/my-team/").text, "rating") is None


def test_an_error_is_reported_once_although_it_was_also_notified(play, member, bob):
    tournament = play([at_line(38), at_line(38)])
    entry = tournament.entries.get(team__members=bob)
    entry.faults.update(place="myTeam.py line 38")
    entry.participants.get_or_create(user=bob)
    notify_ranks(tournament)
    assert "line 38" in member.get("/my-team/notices/").text
    page = member.get("/my-team/").text
    assert (page.count("line 38"), page.count("/debug/")) == (1, 1)


def test_an_error_needs_fixing_only_while_its_submission_is_active(
    play, agent, member, bobs_team, bob
):
    play([at_line(38)])
    complete_check(upload_agent(bobs_team, bob), FAULTY)
    assert "data-needs-fix" in member.get("/my-team/").text
    ready_agent(bobs_team, bob)
    assert "line 38" not in member.get("/my-team/").text
    results = member.get("/my-team/results/").text
    assert "line 38" in results
    assert "data-needs-fix" not in results
    member.post(f"/agents/{agent.pk}/choose/")
    assert "data-needs-fix" in member.get("/my-team/").text


def test_pairings_and_matches_are_counted_separately(play, member):
    play([None, None])
    text = plain_text(member.get("/my-team/").text)
    assert "Pairings 0 0 2 Matches 0 4 2" in text
    Match.objects.filter(number=2).update(ruling="annulled")
    assert "Pairings 0 0 2 0 Matches 0 2 2 2" in plain_text(member.get("/my-team/").text)


def make_opponents_catch_up_pairing(team):
    """Turn one of the team's pairings into one that counts only for the opponent."""
    job = Job.objects.filter(second__team=team).first() or Job.objects.first()
    if job.first.team == team:
        job.first, job.second = job.second, job.first
    Job.objects.filter(pk=job.pk).update(first=job.first, second=job.second, one_sided=True)


def test_forfeits_in_another_teams_catch_up_pairing_are_not_counted(play, bobs_team):
    play([at_line(7), at_line(7)])
    before = forfeits.in_tournament(history(bobs_team.entries.all())[0]).matches
    make_opponents_catch_up_pairing(bobs_team)
    assert forfeits.in_tournament(history(bobs_team.entries.all())[0]).matches == before // 2 > 0


def test_another_teams_catch_up_pairing_is_not_counted(play, member, bobs_team):
    play([None, None])
    make_opponents_catch_up_pairing(bobs_team)
    text = plain_text(member.get("/my-team/").text)
    assert "Matches 0 2 1" in text
    assert text.count("Not counted") == 1


def test_each_recent_match_links_to_the_teams_own_side(play, member, bobs_team, anonymous):
    play([None, None])
    expected = {
        f"/matches/{match.pk}/debug/{'red' if match.red.team == bobs_team else 'blue'}/"
        for match in Match.objects.all()
    }
    assert (
        set(re.findall(r"/matches/\d+/debug/\w+/", member.get("/my-team/results/").text))
        == expected
    )
    public = anonymous.get(bobs_team.get_absolute_url()).text
    assert "/debug/" not in public
    assert "/agents/" not in public


def test_a_rejection_leads_with_the_exception_its_line_and_the_editor(member, bobs_team, bob):
    rejected = complete_check(upload_agent(bobs_team, bob), FAULTY)
    for path in (rejected.get_absolute_url(), "/my-team/"):
        card = member.get(path).text.partition("<main")[2].split("<section")[1]
        parts = (escape(FAULTY["fault"]["message"]), "line 3", "line=3", '"hint"')
        order = [card.index(part) for part in parts]
        assert order == sorted(order)


def test_each_trial_match_links_to_the_side_that_failed(agent, member):
    queue(agent=agent)
    matches = [{**crashed(one), "replay": "ab", "logs": {}} for one in released_trial()["matches"]]
    for match in matches:
        is_blue = match["side"] == "blue" or match["opponent"] == "self"
        match["fault"] = {**match["fault"], "agent": int(is_blue)}
    Trial.objects.update(state="done", report={**released_trial(), "matches": matches})
    page = member.get(agent.get_absolute_url()).text
    for number, match in enumerate(matches, 1):
        side = ("red", "blue")[match["fault"]["agent"]]
        assert f"/agents/{agent.pk}/matches/{number}/debug/{side}/" in page


def test_notes_and_changes_are_shown_to_the_team_only(agent, member, bobs_team, bob, anonymous):
    second = ready_agent(bobs_team, bob)
    Agent.objects.filter(pk=second.pk).update(note="<b>faster</b>")
    for path in ("/my-team/submissions/", second.get_absolute_url()):
        page = member.get(path).text
        assert "&lt;b&gt;faster" in page
        assert f"/agents/{second.pk}/play/?diff={agent.pk}" in page
    assert "faster" not in anonymous.get(bobs_team.get_absolute_url()).text


def test_the_pairings_of_a_cancelled_tournament_are_not_listed(play, member):
    tournament = play([None], state="running")
    pairing = tournament.jobs.get().get_absolute_url()
    assert pairing in member.get("/my-team/").text
    Tournament.objects.update(state="cancelled")
    assert pairing not in member.get("/my-team/").text
