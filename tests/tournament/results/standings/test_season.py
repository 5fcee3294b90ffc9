"""Tests for the order of a season, from stored ranks."""

from datetime import date, time
from fractions import Fraction

import pytest

from tests.tournament.factories import enter_teams, make_teams, make_tournament
from tournament.results.standings.models import EntryTotals
from tournament.results.standings.season import average_ranks


@pytest.fixture
def league(course):
    return course.series.create(name="League", at=time(12))


def store_run(series, ranks):
    day = date(2026, 10, series.nights.count() + 1)
    run = make_tournament(f"{series} {day}", state="finished", series=series, night=day)
    enter_teams(run, list(ranks))
    for entry in run.entries.all():
        EntryTotals.objects.create(entry=entry, rank=ranks[entry.team], teams=len(ranks))


def test_a_missed_run_counts_as_last_among_all_teams_of_the_season(league):
    a, b, c, d = make_teams(4)
    store_run(league, {a: 1, b: 2})
    store_run(league, {b: 1, c: 2, d: 2})
    store_run(league, {a: 1, b: 2})
    sums = {a: 1 + 4 + 1, b: 2 + 1 + 2, c: 4 + 2 + 4, d: 4 + 2 + 4}
    assert average_ranks(league.nights.all()) == {team.pk: Fraction(sums[team], 3) for team in sums}


def test_a_removal_counts_as_a_missed_run_and_a_team_without_any_rank_is_left_out(league):
    a, b, c = make_teams(3)
    store_run(league, {a: 1, b: 2, c: None})
    store_run(league, {a: None, b: 1})
    assert average_ranks(league.nights.all()) == {a.pk: Fraction(3, 2), b.pk: Fraction(3, 2)}


def test_the_runs_of_another_series_do_not_count(league, course):
    a, b = make_teams(2)
    store_run(course.series.create(name="Other", at=time(12)), {a: 1, b: 2})
    assert average_ranks(league.nights.all()) == {}
