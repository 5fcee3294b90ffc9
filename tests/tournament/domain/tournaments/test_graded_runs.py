"""Tests of the rule for which runs a column grades, and that its filters agree with it."""

from datetime import date, time
from itertools import product

import pytest

from tests.tournament.factories import make_tournament
from tournament.domain.tournaments.graded_runs import (
    Columns,
    RunKey,
    Scope,
    Season,
    days_following,
    graded_by,
    grades,
    is_graded,
)
from tournament.domain.tournaments.models import Tournament

LEAGUE, OTHER, CUP = 1, 2, 7


def day(number):
    return number and date(2026, 10, number)


@pytest.mark.parametrize(
    ("first", "last", "expected"),
    [(None, None, [1, 2, 3]), (2, None, [2, 3]), (None, 2, [1, 2]), (2, 2, [2]), (4, None, [])],
)
def test_a_series_column_grades_its_runs_between_two_days(first, last, expected):
    scope = Scope(None, LEAGUE, day(first), day(last))
    assert [n for n in (1, 2, 3) if grades(scope, RunKey(None, LEAGUE, day(n)))] == expected
    assert not any(grades(scope, run) for run in (RunKey(CUP, OTHER, day(2)), RunKey(CUP)))


def test_a_following_column_starts_on_the_day_after_the_last_graded_day():
    ends = (day(2), None, date.max)
    assert [Scope(None, LEAGUE, None, end).day_after for end in ends] == [day(3), None, None]


def test_a_tournaments_column_grades_only_that_tournament_on_any_day():
    scope = Scope(CUP, None, day(5), day(6))
    runs = RunKey(CUP), RunKey(CUP, LEAGUE, day(1)), RunKey(CUP + 1, LEAGUE, day(5)), RunKey()
    assert [grades(scope, run) for run in runs] == [True, True, False, False]
    assert not any(grades(Scope(), run) for run in runs)


@pytest.mark.parametrize(
    ("scopes", "expected"),
    [
        ([], [1, 2, 3, 4]),
        ([Scope(2)], [1, 2, 3, 4]),
        ([Scope(None, LEAGUE, day(2))], [2, 3, 4]),
        ([Scope(None, LEAGUE, None, day(1)), Scope(None, LEAGUE, day(4))], [1, 4]),
        ([Scope(None, LEAGUE, day(4)), Scope(2)], [2, 4]),
    ],
)
def test_a_season_has_the_graded_runs_or_all_runs_of_an_ungraded_series(scopes, expected):
    season = Season(LEAGUE, scopes)
    assert [n for n in range(1, 5) if season.counts(RunKey(n, LEAGUE, day(n)))] == expected


@pytest.mark.database
def test_the_filters_agree_with_the_rule(course):
    league, other = (course.series.create(name=name, at=time(12)) for name in ("League", "Other"))
    runs = [
        make_tournament(f"{series} {n}", series=series, night=day(n))
        for series, n in product((league, other), (1, 2, 3))
    ]
    runs.append(make_tournament("Cup", pk=1000))
    runs.append(make_tournament("First", pk=1) if runs[0].pk > 1 else runs[0])
    sources = [{"series": league}, {"tournament": runs[1]}, {"tournament": runs[6]}, {}]
    for source, first, last in product(sources, (None, 2), (None, 2)):
        course.gradings.create(name="Column", first_day=day(first), last_day=day(last), **source)
    columns = list(course.gradings.all())
    for column in columns:
        expected = {run for run in runs if column.is_for(run)}
        assert set(Tournament.objects.filter(graded_by(column.scope))) == expected
    season = Season.load(league.pk)
    assert (season.series, set(season.scopes)) == (league.pk, {one.scope for one in columns[:8]})
    assert Season.load(other.pk).scopes == []
    assert [is_graded(run) for run in runs[:7]] == [True] * 3 + [False] * 3 + [True]
    assert Columns.load(course.pk + 1).scopes == []


def test_each_series_has_its_own_season_among_a_courses_columns():
    columns = Columns([Scope(None, LEAGUE, day(2)), Scope(CUP)])
    pilot, other = RunKey(1, LEAGUE, day(1)), RunKey(2, OTHER, day(1))
    assert [columns.grade(run) for run in (pilot, other, RunKey(CUP))] == [False, False, True]
    assert not columns.season(LEAGUE).counts(pilot)
    assert columns.season(LEAGUE).counts(pilot._replace(day=day(2)))
    assert columns.season(OTHER).counts(other)
    assert columns.season(None).counts(RunKey(CUP + 1))


@pytest.mark.parametrize(
    ("first", "last", "new_days", "expected"),
    [
        (8, 15, (1, 9, 14, 22), {}),
        (8, 15, (1, 7, 14, 22), {"first_day": 7}),
        (8, 15, (1, 9, 16, 22), {"last_day": 16}),
        (8, 15, (9, 16, 23, 30), {"first_day": 16, "last_day": 23}),
        (8, None, (8, 15, 22, 29), {"first_day": 15}),
        (None, 15, (2, 9, 16, 23), {"last_day": 16}),
        (None, 15, (1, 8, 23, 22), {}),
        (2, 7, (3, 10, 17, 24), {}),
    ],
)
def test_graded_days_follow_their_runs_as_little_as_needed(first, last, new_days, expected):
    moves = dict(zip(map(day, (1, 8, 15, 22)), map(day, new_days), strict=True))
    changes = days_following(Scope(None, LEAGUE, day(first), day(last)), moves)
    assert changes == {name: day(number) for name, number in expected.items()}
