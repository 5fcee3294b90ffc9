"""Tests for releasing results and grades together."""

from datetime import date

import pytest

from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import play_quickly, play_to_completion, utc
from tests.tournament.web.agents.html_checker import HtmlChecker
from tests.tournament.web.tournaments.form_posts import form_with
from tournament.classroom.grades import calculated
from tournament.classroom.grades.models import Grade, Grading
from tournament.classroom.grades.selectors import own_grades
from tournament.classroom.series.models import Series
from tournament.domain.tournaments.models import HIDDEN, Tournament

pytestmark = pytest.mark.database


@pytest.fixture
def staff(client_of, ada):
    return client_of(ada)


@pytest.fixture
def grading(course, rivals):
    series = Series.objects.create(course=course, name="League", at="02:00")
    rules = {"parts": parts_of(participation=10, points=10), "best_runs": 2}
    return Grading.objects.create(course=course, series=series, name="League", **rules)


def play(day, series=None, shown_until=HIDDEN):
    fields = {"series": series, "night": series and date(2026, 10, day)}
    run = started_tournament([], name=f"Run {day}", shown_until=shown_until, **fields)
    play_to_completion(play_quickly)
    return run


def hidden():
    return [one.name for one in Tournament.objects.order_by("pk") if one.withholds]


def open_release(staff, source, query=""):
    """Return the page, and a function that confirms it."""
    page = staff.get(f"{source.get_absolute_url()}release/{query}")
    url = page.text.partition('<form method="post" action="')[2].partition('"')[0]
    url = url if url.startswith("/") else page.request["PATH_INFO"] + url
    return page, lambda **changes: staff.post(url, form_with(page, "what") | changes)


def test_the_previewed_grades_are_released_with_the_results(grading, staff, bob, course):
    play(1, grading.series, shown_until=None)
    play(2, grading.series), play(3, grading.series)
    page, confirm = open_release(staff, grading.series)
    assert HtmlChecker(page.text).faults == []
    shown = {one.person_id: (one.value, one.reason) for one in page.context["preview"].grades}
    assert all("of 3 runs" in reason for _, reason in shown.values())
    assert (hidden(), own_grades(bob.pk, course)) == (["Run 2", "Run 3"], [])
    confirm()
    assert {one.person_id: (one.value, one.reason) for one in Grade.objects.all()} == shown
    assert (hidden(), len(own_grades(bob.pk, course))) == ([], 1)


def test_results_or_grades_can_be_released_alone(grading, staff):
    play(1, grading.series, shown_until=None)
    play(2, grading.series)
    calculated.refresh(grading)
    open_release(staff, grading.series, "?what=grades")[1]()
    assert hidden() == ["Run 2"]
    released = list(Grade.objects.values())
    assert ["of 1 run." in one["reason"] for one in released] == [True, True]
    open_release(staff, grading.series, "?what=results")[1]()
    assert (hidden(), list(Grade.objects.values())) == ([], released)


def test_the_results_stay_hidden_if_the_grades_are_refused(rivals, staff):
    cup = play(1)
    grading = Grading.objects.create(tournament=cup, name="Cup", parts=parts_of(participation=10))
    page, confirm = open_release(staff, cup)
    assert "what=grades" not in page.text  # grades alone would reveal the results
    assert confirm(only=[""]).status_code == 422
    Grading.objects.update(parts=parts_of(participation=20))
    assert confirm().status_code == 422
    assert (hidden(), grading.grades.count()) == (["Run 1"], 0)
    open_release(staff, cup)[1]()
    assert (hidden(), [one.value for one in grading.grades.all()]) == ([], [20, 20])


def test_a_run_that_finishes_after_the_preview_stays_hidden(grading, staff):
    Series.objects.update(also=["2099-01-01"], next_at=utc("2099-01-01 02:00"))
    play(1, grading.series)
    _, confirm = open_release(staff, grading.series)
    play(2, grading.series)
    confirm()
    assert hidden() == ["Run 2"]
    assert ["of 1 run." in one.reason for one in Grade.objects.all()] == [True, True]


def test_an_ungraded_tournament_releases_its_results(rivals, staff):
    cup = play(1)
    assert f"{cup.get_absolute_url()}release/" in staff.get(cup.get_absolute_url()).text
    open_release(staff, cup)[1]()
    assert hidden() == []
    assert f"{cup.get_absolute_url()}release/" not in staff.get(cup.get_absolute_url()).text
