"""Moving, skipping and restoring a run from its column of the season table."""

from datetime import date

import pytest

from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.simulated_term import DAY, notifications_of
from tests.tournament.web.season.league import DAYS, League
from tournament.classroom.grades.models import Grading
from tournament.classroom.series.models import Series
from tournament.classroom.series.season import runs_of
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import Extension, Tournament


def act(league, day, **data):
    return league.staff.post(league.run_url(day), data, follow=True).text


def days():
    return [run.day for run in runs_of(Series.objects.get())]


def stored():
    return list(Series.objects.values()), list(Tournament.objects.values())


@pytest.mark.parametrize(
    ("day", "shift"),
    [
        pytest.param(DAYS[0], 9, marks=pytest.mark.database),
        (DAYS[1], -9),
        *((day, shift) for day in DAYS[:2] for shift in (-2, 1)),
    ],
)
def test_a_moved_run_is_played_once_with_its_extra_time(league, eves_team, bob, day, shift):
    league.give(day, eves_team, hours=5)
    to = day + shift * DAY
    assert "was moved" in act(league, day, move=1, to=to)
    expected = sorted({*DAYS, to} - {day})
    assert days() == expected
    assert f"{to:%A %-d %B}" in notifications_of(bob)[-1]
    for one in expected:
        run = league.play(one)
        assert run.submissions_close_at == league.series.moment(one)
    assert Tournament.objects.filter(state="finished").count() == Tournament.objects.count() == 4
    extension = Extension.objects.get()
    assert (extension.tournament.night, extension.hours) == (to, 5)
    assert (extension.until - league.series.moment(to)).seconds == 5 * 3600


def test_moving_a_run_back_leaves_no_exceptions(league):
    act(league, DAYS[0], move=1, to=DAYS[0] + DAY)
    act(league, DAYS[0] + DAY, move=1, to=DAYS[0])
    assert Series.objects.values_list("also", "without").get() == ([], [])


def test_a_draft_with_its_own_deadline_moves_too(league):
    Tournament.objects.update(submissions_close_at=league.series.moment(DAYS[0]) + DAY)
    act(league, DAYS[0], move=1, to=(to := DAYS[0] + 3 * DAY))
    assert Tournament.objects.get().submissions_close_at == league.series.moment(to)


@pytest.mark.database
@pytest.mark.parametrize("day", DAYS[:2], ids=["draft", "future"])
def test_a_skipped_run_is_restored_with_its_extra_time(league, eves_team, day):
    league.give(day, eves_team, hours=5)
    page = act(league, day, skip=1)
    assert day not in days()
    assert f'formaction="{day}/"' in page
    assert "no longer scheduled" in act(league, day, skip=1)
    act(league, day, restore=1)
    assert days() == DAYS
    assert league.play(day).extensions.get().hours == 5


@pytest.mark.parametrize(
    ("day", "data", "message"),
    [
        (DAYS[0], {"move": 1, "to": "2026-10-31"}, "has started"),
        (DAYS[0], {"skip": 1}, "has started"),
        (DAYS[1], {"move": 1, "to": "2026-10-28"}, "has passed"),
        (DAYS[1], {"move": 1, "to": DAYS[2]}, "already a run"),
        (DAYS[1], {"move": 1, "to": "9999-12-31"}, "Check the year"),
        (DAYS[1], {"move": 1, "to": "0001-01-01"}, "Check the year"),
        (DAYS[1], {"move": 1, "to": "soon"}, "valid date"),
        (DAYS[1], {"restore": 1}, "not skipped"),
        (date(2026, 11, 6), {"move": 1, "to": "2026-11-07"}, "no longer scheduled"),
    ],
)
def test_a_refused_change_says_why_and_changes_nothing(league, day, data, message):
    league.play(DAYS[0])
    before = stored()
    assert message in act(league, day, **data)
    assert stored() == before


def test_a_run_with_a_column_of_its_own_is_not_skipped(league):
    Grading.objects.create(
        tournament=Tournament.objects.get(), name="Milestone", parts=parts_of(participation=1)
    )
    assert "Milestone" in act(league, DAYS[0], skip=1)
    assert days() == DAYS


def test_a_run_is_not_moved_into_the_late_window_of_another(clock, rivals, staff):
    league = League(clock, staff, late_hours=48)
    assert "late window" in act(league, DAYS[1], move=1, to=DAYS[0] + DAY)
    assert days() == DAYS


def test_an_ended_schedule_is_not_resumed_by_a_stale_page(league):
    act(league, DAYS[1], skip=1)
    league.staff.post(f"{league.base}end/")
    act(league, DAYS[1], restore=1)
    act(league, DAYS[2], move=1, to=DAYS[2] + DAY)
    assert days() == []


@pytest.mark.parametrize(
    ("to", "deadline"), [("2026-10-25", "02:30 CEST"), ("2027-03-28", "03:30 CEST")]
)
def test_a_move_to_a_change_of_clocks_names_the_real_deadline(clock, rivals, staff, to, deadline):
    Course.objects.update(time_zone="Europe/Berlin")
    page = act(League(clock, staff, at="02:30"), DAYS[1], move=1, to=to)
    assert deadline in page
    assert "clocks" in page
