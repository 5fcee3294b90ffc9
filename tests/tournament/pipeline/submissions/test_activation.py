"""Tests for a team's active submission: the newest ready one, unless the team chooses another."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.utils import timezone
from django.utils.html import escape

from tests.tournament.factories import make_teams
from tests.tournament.pipeline.submissions.upload_factories import (
    READY,
    complete_check,
    ready_agent,
    upload_agent,
)
from tournament.domain.agents.models import Agent, Choice
from tournament.domain.agents.selectors import playing_agent, ready_agents
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.entrants import NotPlayingReason, awaited_agents, entrants_of
from tournament.pipeline.planning.drafts import create_tournament
from tournament.pipeline.planning.start import start_tournament

pytestmark = pytest.mark.django_db
REJECTED = {**READY, "verdict": "rejected"}


@pytest.fixture
def owls(bob, bobs_team):
    """Return a team with three ready submissions."""
    for _ in range(3):
        ready_agent(bobs_team, bob)
    return bobs_team


@pytest.fixture
def member(client_of, bob):
    return client_of(bob)


def version(team, number):
    return team.agents.get(version=number)


def choose(member, team, number):
    url = f"/agents/{version(team, number).pk}/choose/"
    return member.post(url, follow=True).text


def draft(team, **fields):
    fields = {"length": 40, "layouts": ["glowworm", "fireflies"], **fields}
    return create_tournament(
        course=FIRST, name="Cup", actor=None, teams=[team, *make_teams(2)], **fields
    )


def plays_in(cup, team):
    (entrant,) = entrants_of(cup, team)
    return entrant.agent and entrant.agent.version, entrant.explanation


def set_deadline(cup, ago):
    """Set the tournament's deadline to `ago` seconds in the past, and return the tournament."""
    cup.submissions_close_at = timezone.now() - timedelta(seconds=ago)
    cup.save()
    return cup


def test_the_newest_ready_version_plays_until_the_team_chooses_another(owls, member):
    cup = draft(owls)
    assert plays_in(cup, owls) == (3, "")
    assert "v2 is now your active submission" in choose(member, owls, 2)
    assert playing_agent(owls).version == 2
    assert [agent.version for agent in ready_agents(FIRST)] == [2]
    assert plays_in(cup, owls) == (2, f"v3 {NotPlayingReason.NOT_CHOSEN}")


def test_use_latest_activates_the_newest_version(owls, member):
    choose(member, owls, 1)
    page = member.get("/my-team/").text
    assert "Use latest (v3)" in page
    choose(member, owls, 3)
    assert playing_agent(owls).version == 3
    assert "Use latest" not in member.get("/my-team/").text


def test_an_upload_after_the_choice_plays_as_soon_as_it_is_ready(owls, member, bob):
    choose(member, owls, 1)
    assert "will become active instead" in member.get("/my-team/").text
    fourth = upload_agent(owls, bob)
    assert "v1 stays active until" in member.get("/my-team/").text
    complete_check(fourth, READY)
    assert playing_agent(owls) == fourth


def test_the_chosen_version_stays_active_when_a_later_one_is_rejected(owls, member, bob):
    choose(member, owls, 1)
    complete_check(upload_agent(owls, bob), REJECTED)
    assert playing_agent(owls).version == 1


def test_a_version_being_checked_at_the_time_of_a_choice_stays_inactive(owls, member, bob):
    fourth = upload_agent(owls, bob)
    choose(member, owls, 2)
    cup = draft(owls)
    assert awaited_agents(cup) == []
    assert plays_in(cup, owls) == (2, f"v4 {NotPlayingReason.NOT_CHOSEN}")
    complete_check(fourth, READY)
    assert playing_agent(owls).version == 2


def test_a_start_waits_for_a_version_that_was_uploaded_after_the_choice(owls, member, bob):
    choose(member, owls, 2)
    fourth = upload_agent(owls, bob)
    cup = draft(owls)
    assert awaited_agents(cup) == [fourth]
    assert plays_in(cup, owls) == (2, "v4 is being checked")


def test_a_choice_after_the_deadline_does_not_count(owls, member, bob):
    choose(member, owls, 1)
    Choice.objects.update(chosen_at=timezone.now() - timedelta(hours=2))
    Agent.objects.update(uploaded_at=timezone.now() - timedelta(hours=3))
    cup = set_deadline(draft(owls), 3600)
    choose(member, owls, 2)
    ready_agent(owls, bob)
    assert plays_in(cup, owls) == (1, f"v4 {NotPlayingReason.LATE}")


def test_a_started_tournament_keeps_its_versions(owls, member):
    cup = start_tournament(tournament=draft(owls), actor=None)
    choose(member, owls, 1)
    assert cup.entries.get(team=owls).agent.version == 3


def test_a_native_only_choice_is_skipped_with_the_reason(owls, member):
    Agent.objects.filter(version=1).update(native_only=True)
    choose(member, owls, 1)
    assert plays_in(draft(owls), owls) == (3, f"v1 {NotPlayingReason.NATIVE}")


def test_a_version_that_is_not_ready_cannot_be_chosen(owls, member, bob):
    complete_check(upload_agent(owls, bob), REJECTED)
    assert "v4 cannot be made active" in choose(member, owls, 4)
    assert playing_agent(owls).version == 3


def test_only_members_can_choose_the_active_version(owls, client_of, ada, eve, eves_team):
    for stranger in (ada, eve):
        url = f"/agents/{version(owls, 1).pk}/choose/"
        assert client_of(stranger).post(url).status_code == 403
    assert playing_agent(owls).version == 3


def test_every_page_shows_the_chosen_version_as_active(owls, member, client_of, ada):
    cup = draft(owls)
    choose(member, owls, 2)
    assert "<strong>v2 is your active submission</strong>" in member.get("/my-team/").text
    public = member.get(owls.get_absolute_url()).text
    assert "v2 is active" in public
    assert (
        escape(f"v3 {NotPlayingReason.NOT_CHOSEN}")
        in client_of(ada).get(cup.get_absolute_url()).text
    )


@pytest.mark.parametrize("all_ready", [True, False])
def test_a_team_sees_which_version_was_on_time(owls, member, bob, all_ready):
    cup = draft(owls)
    cup.all_ready = all_ready
    Agent.objects.update(uploaded_at=timezone.now() - timedelta(hours=3))
    set_deadline(cup, 3600)
    ready_agent(owls, bob)
    page = " ".join(member.get("/my-team/status/").text.split())
    assert "data-active" in page
    assert "<strong>Cup</strong>: submissions closed on" in page
    assert f"UTC; v3 will play (v4 {NotPlayingReason.LATE})." in page


def test_a_late_team_sees_that_it_will_not_take_part(bobs_team, bob, member):
    set_deadline(draft(bobs_team), 3600)
    ready_agent(bobs_team, bob)
    page = member.get("/my-team/status/").text
    assert f"will not take part (v1 {NotPlayingReason.LATE})." in page


def test_a_team_sees_its_submission_deadline(bobs_team, bob, member):
    set_deadline(draft(bobs_team), -3600)
    page = member.get("/my-team/").text
    assert "Due" in page
    assert "in 59 min" in page or "in 60 min" in page, "the countdown includes the last minute"
    upload_agent(bobs_team, bob)
    assert "v1 will play if it passes its check" in member.get("/my-team/").text


def test_a_draft_without_a_deadline_or_without_the_team_is_not_shown(owls, member):
    cup = draft(owls)
    assert "<strong>Cup</strong>" not in member.get("/my-team/status/").text
    cup.teams.remove(owls)
    set_deadline(cup, 60)
    assert "<strong>Cup</strong>" not in member.get("/my-team/status/").text
