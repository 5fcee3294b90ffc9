"""Tests that a tournament waits to start until on-time submissions are checked, and that pages list
those submissions.
"""

from __future__ import annotations

from datetime import timedelta

import pytest
import time_machine
from django.utils import timezone

from tests.tournament.factories import add_agent, make_teams
from tests.tournament.pipeline.real_tournament import make_builtin_teams, run_master
from tests.tournament.pipeline.submissions.upload_factories import (
    READY,
    complete_check,
    ready_agent,
    upload_agent,
)
from tournament.core.background import work
from tournament.domain.agents.models import Check, Team
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments import selectors
from tournament.domain.tournaments.entrants import NotPlayingReason
from tournament.domain.tournaments.states import TournamentState
from tournament.domain.tournaments.transitions import IllegalTransition
from tournament.pipeline import controls
from tournament.pipeline.errors import CannotStart, NotADraft
from tournament.pipeline.planning.drafts import create_tournament, update_draft
from tournament.pipeline.planning.start import (
    has_pending_start,
    revert_to_draft,
    start_ready_tournaments,
    start_tournament,
)

pytestmark = pytest.mark.django_db
REJECTED = {**READY, "verdict": "rejected"}


@pytest.fixture
def owls(bob, bobs_team):
    """Return a team whose first submission is ready and whose second is waiting for its upload
    check.
    """
    ready_agent(bobs_team, bob)
    upload_agent(bobs_team, bob)
    return bobs_team


@pytest.fixture
def cup(owls):
    return draft(owls, *make_teams(2))


def draft(*teams, **fields):
    layouts = ["glowworm", "fireflies"]
    fields = {"length": 40, "layouts": layouts, **fields}
    return create_tournament(course=FIRST, name="Cup", actor=None, teams=teams, **fields)


def start(tournament, **options):
    return start_tournament(tournament=tournament, actor=None, confirmed=True, **options)


def state_of(tournament):
    tournament.refresh_from_db()
    return tournament.state


def entered_version(tournament, team):
    return tournament.entries.get(team=team).agent.version


def newest(team):
    return team.agents.order_by("-version").first()


def break_check(agent):
    work.fail(work.claim(Check, agent.check_row.pk), "the disk is full", permanent=True)


def events(tournament):
    return list(selectors.events_of(tournament).values_list("sentence", flat=True))


@pytest.mark.parametrize(("report", "version"), [(READY, 2), (REJECTED, 1)])
def test_a_start_waits_for_a_check_and_uses_the_newest_ready_version(cup, owls, report, version):
    start(cup)
    start_ready_tournaments()
    assert state_of(cup) == TournamentState.STARTING
    assert "Night Owls v2" in cup.events.get(action="wait").sentence
    complete_check(newest(owls), report)
    start_ready_tournaments()
    assert state_of(cup) == TournamentState.RUNNING
    assert entered_version(cup, owls) == version
    assert ("Night Owls entered with v1: v2 did not pass its check." in events(cup)) == (
        version == 1
    )


@pytest.mark.django_db(transaction=True)
def test_the_master_starts_and_plays_a_waiting_tournament(bob, bobs_team):
    make_builtin_teams("greedy")
    ready_agent(bobs_team, bob)
    upload_agent(bobs_team, bob)
    cup = start(draft(*Team.objects.all(), length=8))
    assert cup.state == TournamentState.STARTING
    complete_check(newest(bobs_team), READY)
    run_master(workers=1)
    assert state_of(cup) == TournamentState.FINISHED
    assert entered_version(cup, bobs_team) == 2


def test_a_first_version_is_waited_for_too(cup, eve, eves_team, owls):
    upload_agent(eves_team, eve)
    cup.teams.add(eves_team)
    start(cup)
    complete_check(newest(owls), READY)
    start_ready_tournaments()
    assert state_of(cup) == TournamentState.STARTING
    complete_check(newest(eves_team), REJECTED)
    start_ready_tournaments()
    assert state_of(cup) == TournamentState.RUNNING
    assert not cup.entries.filter(team=eves_team).exists()
    assert "Early Birds was left out: v1 did not pass its check." in events(cup)


def test_an_upload_after_the_start_request_does_not_count(cup, bob, owls):
    with time_machine.travel(timezone.now(), tick=False) as clock:
        start(cup)
        clock.shift(timedelta(seconds=5))
        complete_check(newest(owls), REJECTED)
        ready_agent(owls, bob)
        upload_agent(owls, bob)
        start_ready_tournaments()
    assert state_of(cup) == TournamentState.RUNNING
    assert entered_version(cup, owls) == 1


def test_a_late_version_is_not_awaited_and_is_marked_in_the_plan(client_of, ada, bob, bobs_team):
    cup = draft(bobs_team, *make_teams(2), submissions_close_at=timezone.now())
    with time_machine.travel(timezone.now() + timedelta(minutes=1)):
        upload_agent(bobs_team, bob)
    page = client_of(ada).get(cup.get_absolute_url()).text
    assert "Night Owls" in page
    assert f"v1 {NotPlayingReason.LATE}" in page
    assert start(cup).state == TournamentState.RUNNING


def test_an_instructor_can_start_without_waiting(cup, owls, client_of, ada):
    browser = client_of(ada)
    browser.post(f"{cup.get_absolute_url()}start/")
    page = browser.get(cup.get_absolute_url()).text
    assert "Waiting for 1 check" in page
    assert "is rejected, v1 will play" in page
    browser.post(f"{cup.get_absolute_url()}start-now/")
    assert state_of(cup) == TournamentState.RUNNING
    assert entered_version(cup, owls) == 1
    assert "Night Owls entered with v1: v2 is being checked." in events(cup)


def test_a_failed_check_blocks_the_start_until_an_instructor_decides(cup, owls, client_of, ada):
    start(cup)
    assert has_pending_start()
    break_check(newest(owls))
    start_ready_tournaments()
    assert state_of(cup) == TournamentState.STARTING
    assert not has_pending_start()  # a master that exits when idle need not wait for this start
    page = client_of(ada).get(cup.get_absolute_url()).text
    assert "The check of Night Owls v2 failed" in page
    assert "Start without waiting" in page
    assert any("Night Owls v2 failed" in need.sentence for need in selectors.course_todos(FIRST))


def test_a_failed_check_of_an_older_version_blocks_nothing(cup, bob, owls):
    break_check(newest(owls))
    ready_agent(owls, bob)
    assert start(cup).state == TournamentState.RUNNING
    assert entered_version(cup, owls) == 3


def test_a_missing_worker_or_master_is_reported(cup, owls, client_of, ada):
    start(cup)
    staff = client_of(ada)
    with time_machine.travel(timezone.now() + timedelta(minutes=2), tick=False) as clock:
        assert "start the background worker" in staff.get(cup.get_absolute_url()).text
        complete_check(newest(owls), READY)
        clock.shift(timedelta(minutes=1))
        assert "start the master" in staff.get(cup.get_absolute_url()).text


def test_a_waiting_tournament_can_be_reverted_to_a_draft_and_edited(cup, owls):
    start(cup)
    with pytest.raises(NotADraft):
        update_draft(tournament=cup, actor=None, name="Cup", length=80)
    revert_to_draft(tournament=cup, actor=None)
    update_draft(tournament=cup, actor=None, name="Cup", teams=cup.teams.all(), length=80)
    complete_check(newest(owls), READY)
    start_ready_tournaments()
    assert state_of(cup) == TournamentState.DRAFT
    assert start(cup).state == TournamentState.RUNNING
    with pytest.raises(IllegalTransition):
        revert_to_draft(tournament=cup, actor=None)


def test_a_tournament_can_be_cancelled_while_it_waits(cup, owls):
    start(cup)
    controls.cancel(tournament=cup, actor=None)
    complete_check(newest(owls), READY)
    start_ready_tournaments()
    assert state_of(cup) == TournamentState.CANCELLED


def test_starting_twice_records_one_start_request(cup):
    start(cup)
    cup.refresh_from_db()
    asked_at = cup.start_asked_at
    assert start(cup).start_asked_at == asked_at
    assert cup.events.filter(action="wait").count() == 1


def test_a_failed_start_reports_the_reason(bob, bobs_team, client_of, ada):
    upload_agent(bobs_team, bob)
    cup = draft(bobs_team, *make_teams(1))
    with pytest.raises(CannotStart):
        start(cup, wait=False)
    start(cup)
    complete_check(newest(bobs_team), REJECTED)
    start_ready_tournaments()
    assert state_of(cup) == TournamentState.DRAFT
    text = "could not start. A tournament needs at least two teams"
    assert text in client_of(ada).get(cup.get_absolute_url()).text
    assert text in client_of(ada).get("/instructor/").text
    update_draft(tournament=cup, actor=None, name="Cup", teams=make_teams(2))
    assert selectors.course_todos(FIRST) == []


def test_the_plan_lists_excluded_teams_with_the_reasons(
    client_of, ada, bob, eve, bobs_team, eves_team
):
    complete_check(upload_agent(bobs_team, bob), REJECTED)
    cup = draft(bobs_team, eves_team, *make_teams(2))
    page = client_of(ada).get(cup.get_absolute_url()).text
    for text in (
        "Night Owls",
        "v1 did not pass its check",
        "Early Birds",
        NotPlayingReason.NOTHING,
    ):
        assert text in page


def test_a_team_sees_the_waiting_tournament_and_which_version_plays(cup, owls, bob, client_of):
    def status():
        return client_of(bob).get("/my-team/status/").text

    awaits_check = "will start as soon as this check"
    assert awaits_check not in status()
    waiting = start(cup)
    assert f"<strong>Cup</strong> {awaits_check}" in status()
    start(waiting, wait=False)
    assert "is being played with your submission v1" in status()


def test_a_team_whose_first_version_is_being_checked_can_be_chosen(client_of, ada, bob, bobs_team):
    upload_agent(bobs_team, bob)
    form = client_of(ada).get("/tournaments/new/").context["form"]
    assert bobs_team.pk in dict(form.fields["teams"].choices)


def test_the_live_fragment_reloads_the_page_when_the_tournament_starts(cup, owls, client_of, ada):
    start(cup)
    url = f"{cup.get_absolute_url()}live/waits/"
    assert "data-live" in client_of(ada).get(url).text
    complete_check(newest(owls), READY)
    assert "about to start" in client_of(ada).get(url).text
    start_ready_tournaments()
    assert "data-reload" in client_of(ada).get(url).text


def test_a_waiting_tournament_is_for_instructors_only(cup, client_of, bob):
    start(cup)
    for path in ("", "live/waits/"):
        assert client_of(bob).get(cup.get_absolute_url() + path).status_code in (403, 404)


def test_the_plan_of_many_versions_takes_a_fixed_number_of_queries(
    cup, owls, django_assert_num_queries
):
    from tournament.domain.tournaments.entrants import awaited_agents, entrants_of

    for team in make_teams(5):
        cup.teams.add(team)
        add_agent(team, state="rejected")
    with django_assert_num_queries(5):
        entrants_of(cup)
    with django_assert_num_queries(2):  # one query loads the extensions
        awaited_agents(cup)
