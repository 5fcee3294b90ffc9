"""Tests for thresholds, late penalties and the best runs of a series."""

from datetime import date, timedelta
from decimal import Decimal

import pytest
from django.utils import timezone

from tests.tournament.built_once import built_once
from tests.tournament.classroom.grades.publishing import preview, publish
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import make_teams
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import make_baselines, play_to_completion
from tournament.classroom.grades.calculation import calculate_grades, source_tournaments
from tournament.classroom.grades.grading_texts.description import describe
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.selectors import hidden, own_grades
from tournament.classroom.series.models import Series
from tournament.domain.agents.models import Agent, Membership
from tournament.domain.tournaments.models import HIDDEN, Extension, Participant, Tournament
from tournament.pipeline import controls, entry_controls


def grades(grading):
    return {str(one.person): one for one in calculate_grades(grading)}


def values(grading):
    return {name: float(one.value) for name, one in grades(grading).items()}


@pytest.fixture
def series(course):
    return Series.objects.create(course=course, name="Weekly", at="02:00")


def play_run(series, day, teams, **how):
    run = started_tournament(teams, name=f"Run {day}", series=series, night=date(2026, 10, day))
    play_to_completion(**how)
    return Tournament.objects.get(pk=run.pk)


@pytest.fixture
@built_once
def runs(series, rivals):
    """Play three runs. Bob gets 100%, 0% and 100% of the points, and eve misses the last run."""
    (other,) = make_teams(1)
    return [
        play_run(series, 1, rivals),
        play_run(series, 2, rivals, upset=True),
        play_run(series, 3, [rivals[0], other]),
    ]


@pytest.fixture
def best_two(series):
    return Grading(
        course=series.course,
        series=series,
        best_runs=2,
        parts=parts_of(points=80, participation=20),
    )


def test_a_series_grade_is_the_average_of_the_best_runs(runs, best_two):
    assert values(best_two) == {"bob": 100, "eve": 60}
    lines = grades(best_two)["eve"].reason.splitlines()
    assert ["1 Oct" in line for line in lines if "(counts)" in line] == [True, False]
    assert "3 Oct 2026 (missed)" in lines[-1]


@pytest.mark.parametrize("best_runs", [3, 10])
def test_a_missed_run_is_worth_zero_but_a_future_run_is_ignored(runs, best_two, best_runs):
    best_two.best_runs = best_runs
    assert values(best_two) == {"bob": 73.33, "eve": 40}


def test_only_the_runs_between_the_days_of_the_scheme_count(runs, best_two):
    best_two.first_day = best_two.last_day = runs[1].night
    assert source_tournaments(best_two) == [runs[1]]
    assert values(best_two) == {"eve": 100, "bob": 20}


def test_a_student_who_missed_every_run_gets_zero_only_on_request(runs, best_two):
    best_two.first_day = runs[2].night
    assert values(best_two) == {"bob": 100}
    best_two.absent_get_zero = True
    assert values(best_two) == {"bob": 100, "eve": 0}


def test_each_run_is_graded_with_the_team_that_the_student_was_in(runs, best_two, rivals, eve):
    Participant.objects.create(
        entry=runs[2].entries.get(team=rivals[0]), user=eve, joined_at=timezone.now()
    )
    Membership.objects.filter(user=eve).delete()
    grade = grades(best_two)["eve"]
    assert (grade.value, grade.entry.team) == (100, rivals[0])
    assert all(team.name in grade.reason for team in rivals)


def test_a_run_from_which_the_team_withdrew_is_missed(runs, best_two, rivals):
    entry = runs[1].entries.get(team=rivals[1])
    entry_controls.remove_entry(entry=entry, state="withdrawn", reason="", actor=None)
    assert values(best_two)["eve"] == 10


def test_a_scheme_without_results_has_no_grades(course, best_two):
    best_two.absent_get_zero = True
    for grading in (
        best_two,
        Grading(course=course, parts=parts_of(points=1), absent_get_zero=True),
    ):
        assert (source_tournaments(grading), calculate_grades(grading)) == ([], [])


def test_only_the_highest_threshold_reached_counts(rivals):
    weak, weakest = make_baselines(2)
    cup = started_tournament([*rivals, weak, weakest])
    play_to_completion()
    thresholds = {weak.pk: 70, weakest.pk: Decimal("33.33")}
    grading = Grading(
        tournament=cup, parts=parts_of(participation=10, thresholds=thresholds), confidence=60
    )
    assert (grading.most, values(grading)) == (80, {"bob": 80, "eve": 80})
    entry_controls.remove_entry(entry=weak.entries.get(), state="withdrawn", reason="", actor=None)
    assert values(grading) == {"bob": 43.33, "eve": 43.33}
    assert all(team.name in " ".join(describe(grading)) for team in (weak, weakest))


def test_a_threshold_needs_the_same_confidence_as_a_beaten_baseline(rivals):
    (baseline,) = make_baselines(1)
    cup = started_tournament([*rivals, baseline], system="baselines")
    play_to_completion()
    for confidence, earned in ((90, 70), (99, 0)):
        common = {"tournament": cup, "confidence": confidence}
        by_threshold = Grading(parts=parts_of(thresholds={baseline.pk: 70}), **common)
        by_share = Grading(parts=parts_of(baselines_beaten=70, baselines=[baseline.pk]), **common)
        assert values(by_threshold) == values(by_share) == {"bob": earned, "eve": earned}


@pytest.mark.parametrize(
    ("percent", "cap", "is_penalised", "expected"),
    [
        ("10", None, True, 40),
        ("10", None, False, 50),
        ("0", None, True, 50),
        ("60", None, True, 0),
        ("10", 15, True, 42.5),
        ("10", 20, True, 40),
        ("10", 50, True, 40),
    ],
)
def test_each_started_day_of_lateness_costs_a_share_of_the_maximum(
    rivals, percent, cap, is_penalised, expected
):
    cup = started_tournament(rivals)
    play_to_completion()
    deadline = timezone.now() - timedelta(days=3)
    Tournament.objects.update(submissions_close_at=deadline)
    Agent.objects.filter(team=rivals[0]).update(uploaded_at=deadline + timedelta(hours=25))
    Extension.objects.create(
        tournament=cup, team=rivals[0], until=timezone.now(), is_penalised=is_penalised
    )
    grading = Grading(
        tournament=Tournament.objects.get(),
        parts=parts_of(participation=50),
        late_penalty=Decimal(percent),
    )
    grading.late_penalty_cap = cap
    assert values(grading) == {"bob": expected, "eve": 50}
    assert ("limited to 15%" in grades(grading)["bob"].reason) == (cap == 15)
    assert ("2 days" in grades(grading)["bob"].reason) == (expected < 50)


@pytest.mark.database
def test_grades_follow_the_visibility_of_the_earlier_runs_that_they_use(
    series, rivals, client_of, ada, bob
):
    (baseline,) = make_baselines(1)
    unused, earlier, last = (play_run(series, day, [*rivals, baseline]) for day in (1, 2, 3))
    grading = Grading.objects.create(
        tournament=last, parts=parts_of(baselines_beaten=10, baselines=[baseline.pk]), nights=2
    )
    for run in (unused, earlier):
        controls.set_visibility(tournament=run, actor=None, shown_until=HIDDEN)
    assert publish(client_of(ada), grading)  # from the last run alone
    assert own_grades(bob.pk, series.course)
    controls.set_visibility(tournament=earlier, actor=None, shown_until=None)
    assert publish(client_of(ada), grading)
    assert own_grades(bob.pk, series.course)
    assert hidden(series.course_id) == set()
    controls.set_visibility(tournament=earlier, actor=None, shown_until=HIDDEN)
    assert not own_grades(bob.pk, series.course)
    everyone = set(grading.grades.values_list("grading", "person"))
    assert hidden(series.course_id) == everyone
    grading.grades.update(runs=None)  # as earlier releases stored them
    assert hidden(series.course_id) == everyone


@pytest.mark.parametrize("part", ["thresholds", "baselines"])
def test_a_series_without_its_baseline_is_refused_and_a_run_without_it_is_named(
    series, rivals, client_of, ada, part
):
    staff, without = client_of(ada), play_run(series, 1, rivals)
    (baseline,) = make_baselines(1)
    rules = {"parts": parts_of(baselines_beaten=70, baselines=[baseline.pk])}
    rules = {"parts": parts_of(thresholds={baseline.pk: 70})} if part == "thresholds" else rules
    grading = Grading.objects.create(course=series.course, series=series, **rules)
    assert not publish(staff, grading)
    complete = play_run(series, 2, [*rivals, baseline])
    preview(staff, grading)
    page = staff.get(f"/gradings/{grading.pk}/publish/")
    ((key, warning, *_),) = page.context["obstacles"]
    assert (str(without) in warning, str(complete) in warning) == (True, False)
    assert warning in page.text
    assert not publish(staff, grading)
    assert publish(staff, grading, confirm=key)
