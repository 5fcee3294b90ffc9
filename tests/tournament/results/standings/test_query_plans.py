"""Tests that a team's results are read without scanning the jobs of every other team."""

from __future__ import annotations

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from tests.tournament.factories import enter_teams, finish_job, make_teams, make_tournament
from tournament.results.ratings.models import TeamRating
from tournament.results.ratings.selectors import MAX_RECENT, compare_teams
from tournament.results.standings.aggregates import against

pytestmark = pytest.mark.django_db


def compare(teams):
    return compare_teams(TeamRating(team=team, mean=0) for team in teams).jobs


def tallies(teams):
    return list(against([entry.pk for entry in teams[0].entries.all()]))


@pytest.mark.parametrize("read", [compare, tallies])
def test_jobs_are_not_found_through_the_index_of_replaced_submissions(read):
    """Almost every job has NULL in that index, so using it reads the whole table."""
    teams = make_teams(2)
    for number in range(MAX_RECENT):
        (job,) = enter_teams(make_tournament(f"Run {number}", state="finished"), teams)
        finish_job(job)
    with CaptureQueriesContext(connection) as captured:
        assert read(teams)
    with connection.cursor() as cursor:
        for query in captured.captured_queries:
            cursor.execute(f"EXPLAIN QUERY PLAN {query['sql']}")
            assert "_replaced_id=?" not in str(cursor.fetchall())
