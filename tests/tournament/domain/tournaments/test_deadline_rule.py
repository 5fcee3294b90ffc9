"""Tests for the rule for a team's deadline. Numbers are hours after the announced deadline."""

from datetime import UTC, timedelta

import pytest

from tests.tournament.domain.tournaments.moments import BERLIN, DUE, TICK, at, end
from tests.tournament.simulated_term import utc
from tournament.domain.tournaments.deadline_rule import (
    CommonDeadline,
    Grant,
    Window,
    end_of,
    hours_after,
    minute_of,
    started_days,
    team_deadline,
)


def deadline(
    *,
    announced=0,
    start=None,
    free=None,
    penalised=None,
    excused=None,
    accommodation=None,
    window=None,
    waived=False,
):
    return team_deadline(
        CommonDeadline(at(announced), started_at=at(start)),
        Grant(at(free or penalised), penalised is not None, at(excused)),
        at(accommodation),
        window and Window(at(window), waived),
    )


@pytest.mark.parametrize(
    ("moments", "extended", "closes", "cutoff"),
    [
        ([None], None, None, None),
        ([None], at(1), at(1), end(1)),
        ([DUE], None, DUE, end(0)),
        ([DUE], at(-1), DUE, end(0)),
        ([DUE], at(1), at(1), end(1)),
        ([DUE, DUE - TICK, at(1)], None, DUE - TICK, DUE - TICK),
        ([DUE, DUE], None, DUE, end(0)),
        ([DUE, DUE + TICK], None, DUE, end(0)),
        ([None, None, DUE], None, DUE, DUE),
        ([None, None, DUE], DUE, DUE, end(0)),
    ],
)
def test_an_early_start_closes_submissions_at_once(moments, extended, closes, cutoff):
    common = CommonDeadline(*moments)
    assert (common.closes(extended), common.cutoff(extended)) == (closes, cutoff)


@pytest.mark.parametrize(
    ("terms", "closes", "own", "extra"),
    [
        ({}, 0, None, 0),
        ({"free": -1}, 0, -1, -1),
        ({"free": 1, "announced": None}, 1, 1, 1),
        ({"free": 1, "accommodation": 2}, 2, 2, 2),
        ({"penalised": 3, "accommodation": 2}, 3, 3, 3),
        ({"free": 1, "excused": 2}, 1, 1, 1),
        ({"window": 9}, 9, None, 9),
        ({"window": 9, "free": 1}, 9, 1, 9),
    ],
)
def test_the_latest_deadline_counts(terms, closes, own, extra):
    found = deadline(**terms)
    assert (found.closes, found.own_until, found.extra_until) == (at(closes), at(own), at(extra))
    assert found.is_late_window is ("window" in terms)


@pytest.mark.parametrize(
    "terms", [{}, {"free": 1}, {"accommodation": 1}, {"window": 9, "waived": True, "penalised": 1}]
)
def test_free_extra_time_is_never_late(terms):
    found = deadline(**terms)
    assert (found.has_penalty, found.free_until, found.days_late(at(99), UTC)) == (False, None, 0)


@pytest.mark.parametrize(
    ("terms", "free_until", "late_after"),
    [
        ({"penalised": 3}, 0, end(0)),
        ({"penalised": 3, "start": -1}, -1, at(-1)),
        ({"penalised": 3, "announced": None}, None, None),
        ({"penalised": 3, "excused": -1}, 0, end(0)),
        ({"penalised": 3, "excused": 2, "accommodation": 1}, 2, end(2)),
        ({"penalised": 3, "excused": 1, "accommodation": 2}, 2, end(2)),
        ({"penalised": 3, "accommodation": 3}, None, end(3)),
        ({"penalised": 3, "excused": 4}, None, end(4)),
        ({"window": 9}, 0, end(0)),
        ({"window": 9, "start": -1}, 0, end(0)),
        ({"window": 9, "free": 3}, 3, end(3)),
        ({"window": 9, "penalised": 3}, 0, end(0)),
        ({"window": 9, "penalised": 3, "accommodation": 2}, 2, end(2)),
    ],
)
def test_the_penalty_starts_after_all_free_time(terms, free_until, late_after):
    found = deadline(**terms)
    assert found.has_penalty
    assert (found.free_until, found.late_after) == (at(free_until), late_after)


def test_by_default_only_the_window_has_a_penalty():
    common, grant = CommonDeadline(DUE), Grant(at(1))
    found = team_deadline(common, grant, None, None)
    assert not found.has_penalty
    assert team_deadline(common, grant, None, Window(at(2))).has_penalty


def test_a_window_gives_more_time_only_if_it_ends_later():
    assert [deadline(free=2).closes_before(at(n)) for n in (1, 2, 3)] == [False, False, True]


@pytest.mark.parametrize(("hours", "days"), [(0, 0), (24, 1), (49, 2), (73, 3)])
def test_every_started_day_by_the_local_clock_is_late(hours, days):
    found = deadline(window=99)
    late = [found.days_late(end(hours) + step * TICK, BERLIN) for step in (-1, 0, 1)]
    assert late == [days, days, days + 1]


def test_a_day_of_23_hours_is_a_whole_day():
    assert started_days(utc("2027-03-27 12:00"), utc("2027-03-28 11:01"), BERLIN) == 2


def test_a_deadline_includes_its_whole_minute():
    moment = (DUE + timedelta(seconds=30.5)).astimezone(BERLIN)
    assert (minute_of(moment), end_of(moment)) == (DUE, end(0))
    assert minute_of(moment).tzinfo is UTC


@pytest.mark.parametrize(
    ("start", "hours", "expected"),
    [
        ("2026-10-24 12:00", 23, "2026-10-25 11:00"),
        ("2026-10-24 12:00", 24, "2026-10-25 13:00"),
        ("2026-10-24 12:00", 25, "2026-10-25 14:00"),
        ("2026-10-24 00:30", 24, "2026-10-25 01:30"),  # 02:30 occurs twice
        ("2026-10-25 00:30", 1, "2026-10-25 01:30"),
        ("2027-03-27 01:30", 24, "2027-03-28 01:30"),  # 02:30 does not occur
    ],
)
def test_whole_days_go_by_the_clock_and_other_hours_elapse(start, hours, expected):
    found = hours_after(utc(start).astimezone(BERLIN), hours, BERLIN)
    assert (found, found.tzinfo) == (utc(expected), UTC)
