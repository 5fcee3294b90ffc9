"""Tests for grades of a series whose runs are hidden, or from which a team is removed."""

from datetime import date

import pytest

from tests.tournament.classroom.grades.publishing import override, publish, todo_items
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import make_baselines, play_quickly, play_to_completion
from tournament.classroom.grades import calculated
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.selectors import hidden_runs_note, own_grades
from tournament.classroom.series.models import Series
from tournament.domain.tournaments.models import HIDDEN
from tournament.pipeline import controls
from tournament.pipeline.planning.extensions import extend

pytestmark = pytest.mark.database


@pytest.fixture
def staff(client_of, ada):
    return client_of(ada)


@pytest.fixture
def grading(course, rivals):
    make_baselines(1)
    series = Series.objects.create(course=course, name="Nightly", at="02:00")
    return Grading.objects.create(
        course=course, series=series, name="Best", parts=parts_of(participation=10)
    )


def play_run(grading, day, **fields):
    fields |= {"series": grading.series, "night": date(2026, 10, day)}
    run = started_tournament([], name=f"Run {day}", **fields)
    play_to_completion(play_quickly)
    return run


def entry_url(run, team):
    return f"/tournaments/{run.slug}/entries/{run.entries.get(team=team).number}"


@pytest.mark.parametrize(("runs", "grade"), [("all", 0), ("one", 10)])
def test_a_team_is_disqualified_from_one_run_or_from_all(grading, staff, rivals, runs, grade):
    play_run(grading, 1)
    second = play_run(grading, 2)
    publish(staff, grading)
    assert 'name="runs"' in staff.get(f"/tournaments/{second.slug}/teams/", follow=True).text
    staff.post(f"{entry_url(second, rivals[1])}/out/", {"state": "disqualified", "runs": runs})
    third = play_run(grading, 3)
    assert third.entries.filter(team=rivals[1]).exists() == (runs == "one")
    assert publish(staff, grading) == {"bob": 10, "eve": grade}


def test_a_team_stays_out_of_the_series_until_it_is_reinstated(grading, staff, rivals, ada):
    first = play_run(grading, 1)
    staff.post(f"{entry_url(first, rivals[1])}/out/", {"state": "disqualified", "runs": "all"})
    second = play_run(grading, 2)
    assert extend(tournament=second, team=rivals[1], until=None, reason="-", actor=ada).is_refused
    staff.post(f"{entry_url(first, rivals[1])}/in/")
    assert play_run(grading, 3).entries.filter(team=rivals[1]).exists()
    assert publish(staff, grading) == {"bob": 10, "eve": 10}


def test_a_hidden_run_counts_only_once_it_is_public(grading, staff, course, eve, ada):
    Grading.objects.update(best_runs=2)
    first, hidden = play_run(grading, 1), play_run(grading, 2, shown_until=HIDDEN)
    override(staff, grading, eve, 7)
    assert publish(staff, grading) == {"bob": 10, "eve": 7}
    (grade,) = own_grades(eve.pk, course)
    assert "2 Oct" not in grade.reason
    assert hidden_runs_note(grading)
    assert not todo_items(course)
    controls.set_visibility(tournament=hidden, actor=ada)
    calculated.refresh(grading)
    assert todo_items(course)
    controls.set_visibility(tournament=first, actor=ada, shown_until=HIDDEN)
    assert not own_grades(eve.pk, course)


def test_staff_see_the_grades_of_a_hidden_series_but_cannot_publish_them(grading, staff):
    play_run(grading, 1, shown_until=HIDDEN)
    assert publish(staff, grading) == {}
    assert grading.calculated.count() == 2
