"""Tests that a run stays in its gradebook column when it moves."""

from datetime import date, time

import pytest

from tests.tournament.pipeline.real_tournament import LAYOUTS
from tournament.classroom.grades.models import Grading
from tournament.classroom.series import services, single_runs

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("clock")]
THURSDAYS = [date(2026, 11, day) for day in (5, 12, 19, 26)]


@pytest.fixture
def league(course):
    """A pilot week, a column of two weeks, and a column for the last."""
    dates = {"weekdays": [3], "first_day": date(2026, 11, 2), "last_day": date(2026, 11, 29)}
    pattern = {"layouts": LAYOUTS}
    league = services.create_series(course=course, name="L", at=time(12), pattern=pattern, **dates)
    for first, last in ((THURSDAYS[1], THURSDAYS[2]), (date(2026, 11, 20), None)):
        Grading.objects.create(course=course, series=league, first_day=first, last_day=last)
    return league


def columns(league):
    league.refresh_from_db()
    gradings = league.gradings.order_by("pk")
    return [[at for at, one in enumerate(gradings) if one.covers(day)] for day in league.days]


@pytest.mark.parametrize("weekday", [0, 2, 3, 4, 6])
def test_a_new_weekday_keeps_each_run_in_its_column(league, weekday):
    assert services.change(series=league, actor=None, weekdays=[weekday]) == []
    assert columns(league) == [[], [0], [0], [1]]


@pytest.mark.parametrize(("run", "to"), [(1, 10), (2, 22), (3, 20)])
def test_a_single_run_takes_its_column_along(league, run, to):
    single_runs.move(series=league, day=THURSDAYS[run], to=date(2026, 11, to), actor=None)
    assert columns(league) == [[], [0], [0], [1]]


def test_a_run_that_passes_another_changes_its_column(league):
    warnings = single_runs.move(series=league, day=THURSDAYS[0], to=date(2026, 11, 17), actor=None)
    assert (len(warnings), columns(league)) == (1, [[0], [0], [0], [1]])
