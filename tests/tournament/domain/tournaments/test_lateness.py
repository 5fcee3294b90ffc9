"""Tests for the days by which the code in a tournament was late."""

from itertools import product

import pytest

from tests.tournament.domain.tournaments.moments import DUE, TICK, at, end
from tests.tournament.factories import add_agent, enter_teams, make_teams, make_tournament
from tournament.domain.agents.models import Agent
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.deadlines import deadline_of
from tournament.domain.tournaments.lateness import (
    PENALISED,
    days_late,
    days_late_with,
    has_priced_code,
    has_submitted_late,
)
from tournament.domain.tournaments.models import Tournament

pytestmark = [pytest.mark.django_db, pytest.mark.database]


def started(name="Cup"):
    return make_tournament(name, state="running", submissions_close_at=DUE, started_at=DUE)


def extend(cup, team):
    return cup.extensions.create(team=team, until=at(99), is_penalised=True)


def test_the_filter_for_penalties_agrees_with_the_rule():
    cup, cases = started(), product((None, at(9)), (False, True), (False, True))
    for team, (window, is_penalised, is_waived) in zip(make_teams(8), cases, strict=True):
        flags = {"is_penalised": is_penalised, "is_waived": is_waived}
        cup.extensions.create(team=team, until=at(9), window_until=window, **flags)
    expected = {one for one in cup.extensions.all() if deadline_of(one).has_penalty}
    assert set(cup.extensions.filter(PENALISED)) == expected


def test_a_price_matters_once_a_penalised_run_has_started_or_its_window_is_used():
    (team,), cup, excused = make_teams(1), started(), started("Excused")
    draft, used = make_tournament("Draft"), make_tournament("Used")
    extend(cup, team), extend(draft, team)
    excused.extensions.create(team=team, until=at(9))
    used.extensions.create(team=team, until=at(9), window_until=at(9))
    assert set(Tournament.objects.filter(has_priced_code())) == {cup, used}


def test_only_a_teams_own_upload_in_its_extra_time_is_late():
    cup, moments = started(), (end(0), end(0) + TICK, end(99), end(99) + TICK)
    teams = make_teams(4)
    Agent.objects.update(uploaded_at=DUE)
    for team, moment in zip(teams, moments, strict=True):
        add_agent(team, uploaded_at=moment)
    assert [has_submitted_late(extend(cup, team)) for team in teams] == [False, True, True, False]
    assert not has_submitted_late(extend(make_tournament("Without a deadline"), teams[1]))


def test_only_entries_with_late_code_are_listed(django_assert_num_queries):
    Course.objects.update(time_zone="Europe/Berlin")
    other, cup, (absent, *teams) = started("Other"), started(), make_teams(4)
    for team, moment in zip(teams, (end(0), end(0) + TICK, end(49)), strict=True):
        add_agent(team, uploaded_at=moment)
    for tournament in (other, cup):
        enter_teams(tournament, teams)
        for team in (absent, *teams):
            extend(tournament, team)
    _, second, third = cup.entries.order_by("number")
    with django_assert_num_queries(1):
        assert days_late([cup]) == {second.pk: 1, third.pk: 2}
    assert len(days_late([other, cup])) == 4


def test_the_teams_first_upload_of_the_same_code_decides(clock):
    cup, (team, other) = started(), make_teams(2)
    add_agent(other, uploaded_at=at(-1), sha256="cd" * 32)
    agents = [add_agent(team, uploaded_at=at(hours), sha256="cd" * 32) for hours in (30, 1, 60)]
    enter_teams(cup, [team])
    assert days_late_with(extend(cup, team), agents[-1]) == 1
    assert days_late([cup]) == {cup.entries.get().pk: 1}
