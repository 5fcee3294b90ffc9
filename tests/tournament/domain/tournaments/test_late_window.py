"""Tests for who is offered the late window, and until when."""

import pytest

from tests.tournament.domain.tournaments.moments import BERLIN, DUE, TICK, at
from tests.tournament.factories import add_agent, enter_teams, make_teams, make_tournament
from tournament.domain.agents.models import Membership, Team
from tournament.domain.tournaments import late_window
from tournament.domain.tournaments.models import Extension, Tournament


@pytest.mark.parametrize("state", ["withdrawn", "disqualified"])
def test_a_removed_team_is_not_offered_the_window(bobs_team, eves_team, state):
    cup = make_tournament(state="running")
    enter_teams(cup, [add_agent(team).team for team in (bobs_team, eves_team)])
    cup.entries.filter(team=bobs_team).update(state=state)
    assert list(late_window.eligible_teams(cup)) == [eves_team]


@pytest.mark.parametrize("state", ["draft", "running"])
def test_baselines_and_empty_teams_are_not_offered_the_window(bobs_team, state):
    baseline, imported, _ = make_teams(3)
    Team.objects.filter(pk=baseline.pk).update(is_baseline=True)
    Team.objects.filter(pk=imported.pk).update(plays_without_members=True)
    cup = make_tournament(state=state, submissions_close_at=DUE, late_until=at(9))
    assert set(late_window.eligible_teams(cup)) == {bobs_team, imported}
    assert late_window.offered(cup, baseline.pk, None) is None
    assert late_window.offered(cup, bobs_team.pk, None).closes == at(9)


def test_a_chosen_team_needs_no_members_before_the_start(db):
    cup, teams = make_tournament(all_ready=False), make_teams(1)
    cup.teams.set(teams)
    assert list(late_window.eligible_teams(cup)) == teams


def test_a_new_team_needs_a_member_who_is_not_in_this_tournament(bobs_team, eves_team):
    cup = make_tournament(state="running")
    enter_teams(make_tournament("Other", state="running"), [add_agent(eves_team).team])
    enter_teams(cup, [add_agent(bobs_team).team])
    (new,) = make_teams(1)
    Membership.objects.filter(team=bobs_team).update(team=new)
    assert list(late_window.eligible_teams(cup)) == [eves_team]
    Membership.objects.filter(team=eves_team).update(team=new, is_lead=False)
    assert list(late_window.eligible_teams(cup)) == [new]


@pytest.mark.parametrize(("own", "free_until"), [(None, 0), (8, 8), (9, None), (10, None)])
def test_the_window_is_offered_only_if_it_gives_more_time(own, free_until):
    cup = Tournament(submissions_close_at=DUE, late_until=at(9))
    found = late_window.offered(cup, None, own and Extension(tournament=cup, until=at(own)))
    expected = None if free_until is None else (at(9), at(free_until))
    assert (found and (found.closes, found.free_until)) == expected


def test_a_window_needs_a_deadline_and_hours():
    assert late_window.end_after(DUE, 48, BERLIN) == at(49)
    assert late_window.end_after(DUE, 0, BERLIN) is None
    assert late_window.end_after(None, 48, BERLIN) is None
    assert late_window.offered(Tournament(submissions_close_at=DUE), None, None) is None


def test_a_window_is_open_in_its_last_minute_unless_cancelled(db, clock):
    clock.move_to(at(59 / 3600))
    make_tournament("No window")
    make_tournament("Ended", late_until=DUE - TICK)
    make_tournament("Cancelled", state="cancelled", late_until=DUE)
    still_open = {make_tournament(f"Cup {n}", late_until=at(n)) for n in (0, 1)}
    assert set(late_window.open_windows()) == still_open


def test_the_note_on_a_window_has_its_local_time():
    assert "23:59" in late_window.window_note(DUE, BERLIN)
    assert late_window.window_note(None, BERLIN) == ""
