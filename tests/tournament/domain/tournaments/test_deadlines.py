"""Tests for the deadlines of stored tournaments and extensions."""

from datetime import timedelta

import pytest

from tests.tournament.domain.tournaments.moments import BERLIN, DUE, TICK, at, end
from tests.tournament.factories import make_teams, make_tournament
from tests.tournament.simulated_term import utc
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.models import Extension, Tournament


def test_a_deadline_is_open_until_its_minute_ends(clock):
    clock.move_to(DUE + timedelta(seconds=59))
    assert [deadlines.is_open(DUE + step * TICK) for step in (-1, 0, 1)] == [False, True, True]


@pytest.mark.parametrize(
    ("field", "cutoff"),
    [("submissions_close_at", end(0)), ("start_asked_at", DUE), ("started_at", DUE)],
)
def test_the_deadline_or_the_start_closes_submissions(field, cutoff):
    cup = Tournament(**{field: DUE})
    assert (deadlines.common_deadline(cup), deadlines.cutoff(cup)) == (DUE, cutoff)


@pytest.mark.parametrize(
    ("fields", "free_until"),
    [
        ({}, None),
        ({"is_penalised": True}, 0),
        ({"is_penalised": True, "excused_until": at(1)}, 1),
        ({"is_penalised": True, "granted_until": at(9), "accommodated_until": at(2)}, 2),
        ({"window_until": at(9)}, 0),
        ({"window_until": at(9), "granted_until": at(3)}, 3),
        ({"window_until": at(9), "is_waived": True}, None),
    ],
)
def test_every_column_of_an_extension_reaches_the_rule(fields, free_until):
    cup = Tournament(submissions_close_at=DUE)
    row = Extension(tournament=cup, until=at(9), reason="flu", **fields)
    found = deadlines.deadline_of(row)
    assert (found.closes, found.free_until) == (at(9), at(free_until))
    assert deadlines.deadline_of(row, at(10)).closes == at(10)


@pytest.mark.parametrize(
    ("state", "closes", "until", "outcome", "is_active", "is_open"),
    [
        ("draft", 1, 0, "", False, False),
        ("draft", 0, 0, "", False, False),
        ("draft", -1, 0, "", True, True),
        ("draft", None, 1, "", True, True),
        ("running", 1, 0, "", True, True),
        ("running", -2, -1, "", True, False),
        ("running", -1, 0, "Entered.", False, False),
        ("cancelled", -1, 0, "", True, False),
    ],
)
def test_which_extensions_apply(db, clock, state, closes, until, outcome, is_active, is_open):
    clock.move_to(DUE + timedelta(seconds=59))
    cup = make_tournament(state=state, submissions_close_at=at(closes))
    cup.extensions.create(team=make_teams(1)[0], until=at(until), outcome=outcome)
    assert deadlines.active_extensions().exists() == is_active
    assert deadlines.open_extensions().exists() == is_open


@pytest.mark.parametrize(
    ("now", "moment", "text"),
    [
        ("2027-01-01 12:00", "2027-06-30 10:59", "Wednesday 30 June, 12:59 CEST"),
        ("2027-01-01 12:00", "2027-06-30 11:00", "Wednesday 30 June 2027, 13:00 CEST"),
        ("2027-12-01 12:00", "2027-01-01 12:00", "Friday 1 January 2027, 13:00 CET"),
        ("2026-12-31 22:59", "2027-01-01 12:00", "Friday 1 January 2027, 13:00 CET"),
        ("2026-12-31 23:00", "2027-01-01 12:00", "Friday 1 January, 13:00 CET"),
    ],
)
def test_the_year_is_shown_unless_it_is_obvious(clock, now, moment, text):
    clock.move_to(utc(now))
    assert deadlines.format_moment(utc(moment), BERLIN) == text


def test_the_note_on_a_penalty_has_its_local_time_and_the_rate(course):
    course.time_zone = BERLIN.key
    cup = make_tournament(course=course)
    cup.gradings.create(name="Cup", late_penalty=35)
    assert all(fact in deadlines.penalty_note(cup, DUE) for fact in ("23:59", "35%"))
    assert deadlines.penalty_note(cup, None) == ""
