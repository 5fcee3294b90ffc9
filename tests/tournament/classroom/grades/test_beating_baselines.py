"""Tests for the rule that a team beats a baseline by winning its pairings against it."""

from datetime import date

import pytest

from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import add_agent
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import make_baselines, play_jobs, play_to_completion
from tournament.classroom.disputes.services import apply_ruling
from tournament.classroom.grades.calculation import calculate_grades
from tournament.classroom.grades.models import Grading
from tournament.classroom.series.models import Series
from tournament.domain.tournaments.models import Match, Tournament
from tournament.pipeline import job_controls
from tournament.pipeline.planning.extensions import extend


@pytest.fixture
def team(rivals):
    return rivals[0]


@pytest.fixture
def baseline(team):
    return make_baselines(1)[0]


def played(teams, upset=False, **options):
    tournament = started_tournament(teams, **options)
    play_to_completion(upset=upset)
    return Tournament.objects.get(pk=tournament.pk)


def grade_of(team, tournament, baseline, **rules):
    grading = Grading(
        tournament=tournament, **{"parts": parts_of(thresholds={baseline.pk: 70})} | rules
    )
    return next(one for one in calculate_grades(grading) if one.entry.team == team)


def test_winning_every_pairing_beats_a_baseline_however_narrowly(team, baseline):
    cup = played([team, baseline], system="baselines")
    apply_ruling(match=Match.objects.first(), ruling="draw", reason="Timing", actor=None)
    assert grade_of(team, cup, baseline, confidence=90).value == 0
    assert grade_of(team, cup, baseline).reason == (
        f"Best baseline beaten: 70 of 70 marks. The team beat “{baseline}” by winning more"
        f" pairings than it lost ({baseline}: won 1, lost 0)."
    )
    both = parts_of(baselines_beaten=10, baselines=[baseline.pk], thresholds={baseline.pk: 70})
    assert grade_of(team, cup, baseline, parts=both).value == 80


def test_a_tie_is_not_enough_and_annulled_pairings_do_not_count(team, baseline):
    cup = started_tournament([team, baseline], system="baselines", rounds=2)
    play_jobs(1)
    play_to_completion(upset=True)
    cup.refresh_from_db()
    grade = grade_of(team, cup, baseline)
    assert (grade.value, "won 1, lost 1" in grade.reason) == (0, True)
    won, lost = cup.jobs.order_by("finished_at")
    job_controls.annul_job(job=lost, actor=None, reason="")
    assert grade_of(team, cup, baseline).value == 70
    job_controls.annul_job(job=won, actor=None, reason="")
    grade = grade_of(team, cup, baseline)
    assert (grade.value, "no pairing counts" in grade.reason) == (0, True)


def test_a_ruling_decides_who_won_the_pairing(team, baseline):
    cup = played([team, baseline], system="baselines")
    for match in Match.objects.all():
        apply_ruling(match=match, ruling="draw", reason="Timing", actor=None)
    grade = grade_of(team, cup, baseline)
    assert (grade.value, "won 0, drew 1, lost 0" in grade.reason) == (0, True)


@pytest.mark.parametrize("system", ["round_robin", "swiss", "groups", "baselines"])
def test_only_the_submission_that_replaced_another_is_graded(rivals, team, baseline, system):
    cup = played([*rivals, baseline], upset=True, system=system)
    add_agent(team)
    extend(tournament=cup, team=team, until=None, reason="ill", actor=None)
    play_to_completion()
    cup.refresh_from_db()
    assert "won 1, lost 0" in grade_of(team, cup, baseline).reason
    assert "won 0, lost 1" in grade_of(rivals[1], cup, baseline).reason


def test_earlier_runs_add_the_pairings_of_the_same_submission(course, rivals, team, baseline):
    series = Series.objects.create(course=course, at="02:00")

    def run(day, upset):
        night = date(2026, 10, day)
        return played([*rivals, baseline], upset, name=f"Run {day}", series=series, night=night)

    run(1, upset=False), run(2, upset=False)
    add_agent(rivals[1])
    last = run(3, upset=True)
    assert grade_of(team, last, baseline).value == 0
    assert grade_of(team, last, baseline, nights=3).value == 70
    assert "won 0, lost 1" in grade_of(rivals[1], last, baseline, nights=3).reason
