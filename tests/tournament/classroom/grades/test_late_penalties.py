"""Tests for the late penalties that a team is shown with a submission."""

import re
from datetime import time

import pytest

from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.domain.tournaments.moments import DUE, TICK, at, end
from tests.tournament.factories import add_agent, enter_teams, make_teams, make_tournament
from tournament.classroom.grades.results.late_penalties import penalties_of
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline.controls import locked_tournament


@pytest.fixture
def teams(db, clock):
    return make_teams(2)


@pytest.fixture
def team(teams):
    return teams[1]


@pytest.fixture
def cup(teams, team, clock):
    """Both teams entered on time, and may submit with a penalty until 04:59 two days later."""
    Course.objects.update(time_zone="Europe/Berlin")
    cup = make_tournament(state="running", submissions_close_at=DUE, started_at=DUE)
    add_agent(team)
    enter_teams(cup, teams)
    for one in teams:
        cup.extensions.create(team=one, until=at(30), is_penalised=True)
    clock.move_to(at(30))
    return cup


@pytest.fixture
def late(cup, team):
    return add_agent(team, uploaded_at=at(1))


def message(agent):
    (penalty,) = penalties_of(agent)
    return penalty.message


def test_a_submission_has_a_penalty_between_the_two_deadlines(cup, team, clock):
    for moment, days in ((end(0), 0), (end(0) + TICK, 1), (end(30), 2)):
        found = penalties_of(add_agent(team, uploaded_at=moment))
        assert [(one.tournament, one.days) for one in found] == [(cup, days)]
    last = team.agents.first()
    clock.move_to(end(30) + TICK)
    assert penalties_of(add_agent(team)) == []
    assert [one.days for one in penalties_of(last)] == [2]


def test_there_is_no_penalty_if_the_code_cannot_play(team, late):
    assert penalties_of(add_agent(team, uploaded_at=at(1), state="rejected")) == []
    Tournament.objects.update(state="cancelled", finished_at=DUE)
    assert penalties_of(late) == []


def test_free_extra_time_has_no_penalty(cup, late):
    cup.extensions.update(is_penalised=False)
    assert [(one.days, one.replaces) for one in penalties_of(late)] == [(0, 2)]


def test_after_the_extra_time_only_the_code_that_entered_has_a_penalty(cup, teams, team, late):
    assert penalties_of(late)[0].has_choice
    cup.extensions.update(outcome="Ended.")
    enter_teams(make_tournament("Other", state="running"), [team])
    cup.entries.filter(team=teams[0]).update(agent=add_agent(teams[0], sha256=late.sha256))
    assert penalties_of(late) == []
    cup.entries.filter(team=team).update(agent=late)
    assert [(one.days, one.has_choice) for one in penalties_of(late)] == [(1, False)]


def test_the_message_has_the_days_the_tournament_and_the_local_deadline(cup, late):
    cup.gradings.create(name="Cup", parts=parts_of(participation=50), late_penalty=10)
    assert all(fact in message(late) for fact in ("1 day ", cup.name, "04:59"))
    assert "None" not in message(late)


@pytest.mark.parametrize(
    ("gradings", "prices"),
    [
        ([{}], ["10 marks"]),
        ([{"late_penalty_cap": 15}], ["7.5 marks"]),
        ([{"is_shown_to_students": False}], ["10 marks"]),
        ([{"parts": None}], ["20%"]),
        ([{"tournament": None}], []),
        ([{}, {}, {"late_penalty": 0}], ["10 marks"]),
        ([{}, {"late_penalty": 1}], ["10 marks", "1 mark"]),
        ([{}, {"parts": parts_of(participation=10)}], ["10 marks", "2 marks"]),
    ],
)
def test_the_message_has_the_price_in_each_column(cup, course, team, gradings, prices):
    shown = {"tournament": cup, "late_penalty": 10, "is_shown_to_students": True}
    shown["parts"] = parts_of(participation=50)
    for number, fields in enumerate(gradings):
        course.gradings.create(name=f"Marks {number}", **shown | fields)
    text = message(add_agent(team, uploaded_at=at(26)))
    assert re.findall(r"[\d.]+(?:%| marks?)", text) == prices


def test_a_run_has_the_rate_of_its_series(course, late):
    series = course.series.create(name="League", at=time(2), pattern={})
    course.gradings.create(name="League", series=series, late_penalty=5, published_at=DUE)
    assert "%" not in message(late)
    Tournament.objects.update(series=series, night=DUE.date())
    assert "5%" in message(late)


def test_a_run_outside_the_graded_days_has_no_rate(course, late):
    series = course.series.create(name="League", at=time(2), pattern={})
    course.gradings.create(name="League", series=series, late_penalty=5, first_day=at(48).date())
    Tournament.objects.update(series=series, night=DUE.date())
    assert "%" not in message(late)


@pytest.fixture
def window(cup, team, clock):
    team.agents.filter(version__lte=2).update(uploaded_at=at(-1))
    with locked_tournament(cup):
        cup.extensions.all().delete()
    Tournament.objects.update(late_until=at(30))
    Team.objects.update(plays_without_members=True)
    clock.move_to(at(30))
    return cup


def test_a_team_is_told_of_its_punctual_code_while_the_window_is_open(window, team, late, clock):
    (offer,) = penalties_of(late)
    assert (offer.needs_choice, offer.kept_version, offer.days) == (True, 2, 1)
    assert all(fact in offer.message for fact in ("v2", "04:59"))
    window.late_choices.create(team=team, agent=late, chosen_at=at(2))
    (chosen,) = penalties_of(late)
    assert (chosen.needs_choice, chosen.kept_version) == (False, 2)
    assert penalties_of(team.agents.get(version=2)) == []
    clock.shift(60)
    assert penalties_of(late) == []


def test_a_team_without_punctual_code_has_none_to_return_to(window, team, late):
    team.agents.update(uploaded_at=at(1))
    window.late_choices.create(team=team, chosen_at=at(1))
    (penalty,) = penalties_of(late)
    assert (penalty.days, penalty.has_choice) == (1, False)
