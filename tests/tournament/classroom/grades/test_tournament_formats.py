"""Tests for grades and tie-breaks in formats where teams play different opponents."""

from importlib import import_module

import pytest
from django.apps import apps
from django.db import transaction

from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import add_agent, make_teams
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import (
    make_baselines,
    play_jobs,
    play_quickly,
    play_to_completion,
)
from tournament.classroom.grades.calculation import calculate_grades
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.selectors import publication_blocker
from tournament.domain.agents.models import Membership
from tournament.pipeline import entry_controls, job_controls
from tournament.pipeline.planning.extensions import extend
from tournament.results.standings.models import EntryTotals, SiteTotals
from tournament.results.standings.selectors import standings
from tournament.results.totals import store_missing_totals


def finished(teams, play=play_quickly, **options):
    tournament = started_tournament(teams, **options)
    play_to_completion(play)
    tournament.refresh_from_db()
    return tournament


@pytest.fixture
def with_students(make_user):
    def make(number):
        teams = make_teams(number)
        for team in teams:
            Membership.objects.create(team=team, user=make_user(team.slug))
        return teams

    return make


def test_reaching_the_final_never_lowers_the_grade_for_points(with_students):
    tournament = finished(with_students(12), system="groups", group_size=4, finalists=1)
    grades = calculate_grades(Grading(tournament=tournament, parts=parts_of(points=100)))
    assert [one.value for one in grades if one.entry.in_final_since] == [100] * 3
    assert max(one.value for one in grades if not one.entry.in_final_since) < 100


def test_losing_the_final_does_not_take_away_a_beaten_baseline(with_students):
    teams, (baseline,) = with_students(9), make_baselines(1)
    tournament = finished([*teams, baseline], play_jobs, system="groups", group_size=3, finalists=2)
    gradings = [
        Grading(
            tournament=tournament,
            parts=parts_of(baselines_beaten=1, baselines=[baseline.pk]),
            confidence=confidence,
        )
        for confidence in range(90, 100)
    ]

    def of_finalists():
        return [
            one.value for s in gradings for one in calculate_grades(s) if one.entry.in_final_since
        ]

    with_final = of_finalists()
    for job in tournament.jobs.filter(round__gt=tournament.rounds):
        job_controls.annul_job(job=job, actor=None, reason="")
    assert all(a >= b for a, b in zip(with_final, of_finalists(), strict=True))


def test_grades_against_baselines_only_do_not_depend_on_classmates(with_students):
    (team, classmate, late), baselines = with_students(3), make_baselines(2)
    tournament = started_tournament([team, classmate, *baselines], system="baselines")
    play_to_completion()
    keys = [one.pk for one in baselines]
    parts = parts_of(participation=1, points=10, baselines_beaten=100, baselines=keys)
    grading = Grading(tournament=tournament, parts=parts)

    def grade():
        return [
            (one.value, one.reason) for one in calculate_grades(grading) if one.entry.team == team
        ]

    before = grade()
    assert before[0][0] > 0
    add_agent(classmate)
    for other in (classmate, late):
        extend(tournament=tournament, team=other, until=None, reason="ill", actor=None)
        play_to_completion(upset=True)
        assert grade() == before
    entry = classmate.entries.get()
    entry_controls.remove_entry(entry=entry, state="disqualified", reason="", actor=None)
    assert grade() == before


@pytest.mark.parametrize(("upset", "value"), [(False, 1), (True, 0)])
def test_a_baseline_is_beaten_by_the_teams_own_matches(with_students, upset, value):
    (team,), (baseline,) = with_students(1), make_baselines(1)
    tournament = started_tournament([team, baseline], system="baselines")
    play_to_completion(upset=upset)
    grading = Grading(
        tournament=tournament,
        parts=parts_of(baselines_beaten=1, baselines=[baseline.pk]),
        confidence=68,
    )
    assert [one.value for one in calculate_grades(grading)] == [value]


def test_grades_cannot_be_published_after_the_last_baseline_is_removed(with_students):
    (team,), (baseline,) = with_students(1), make_baselines(1)
    grading = Grading(
        tournament=finished([team, baseline], system="baselines"), parts=parts_of(points=1)
    )
    assert not publication_blocker(grading)
    entry_controls.remove_entry(
        entry=baseline.entries.get(), state="withdrawn", reason="", actor=None
    )
    assert publication_blocker(grading)


def test_a_bye_counts_as_an_opponent_with_the_teams_own_points(db):
    tournament = finished(make_teams(3), system="swiss", rounds=3)
    rows = standings(tournament)
    assert [line.tally.points for line in rows] == [9, 6, 3]
    assert [line.opponents for line in rows] == [18] * 3


def test_a_withdrawn_opponent_or_an_annulled_job_does_not_count_as_zero(db):
    tournament = finished(make_teams(4), system="swiss", rounds=3)
    first, _, third, last = (line.entry for line in standings(tournament))
    entry_controls.remove_entry(entry=last, state="withdrawn", reason="", actor=None)
    assert [line.opponents for line in standings(tournament)[:3]] == [18] * 3
    job = tournament.jobs.get(first__in=[first, third], second__in=[first, third])
    job_controls.annul_job(job=job, actor=None, reason="")
    rows = {line.entry: line for line in standings(tournament)}
    assert (rows[first].tally.points, rows[first].opponents) == (6, 18)


@pytest.mark.database
def test_swiss_ranks_are_recomputed_after_the_migration(db):
    tournament = finished(make_teams(3), system="swiss", rounds=3)
    migration = import_module("tournament.results.standings.migrations.0005_swiss_tie_break")
    with transaction.atomic():
        SiteTotals.locked()
        EntryTotals.objects.update(rank=9)
        migration.delete_totals(apps, None)
    store_missing_totals()
    assert [line.entry.totals.rank for line in standings(tournament)] == [1, 2, 3]


def test_a_withdrawal_does_not_lower_the_grades_of_its_group(with_students):
    tournament = finished(with_students(8), system="groups", group_size=4, finalists=1)

    def by_entry():
        grading = Grading(tournament=tournament, parts=parts_of(points=100))
        return {one.entry: one.value for one in calculate_grades(grading)}

    def ranks():
        return {line.entry: line.rank for line in standings(tournament) if line.rank}

    grades_before, ranks_before = by_entry(), ranks()
    last = max(ranks_before, key=ranks_before.get)
    entry_controls.remove_entry(entry=last, state="withdrawn", reason="", actor=None)
    del grades_before[last], ranks_before[last]
    assert (by_entry(), ranks()) == (grades_before, ranks_before)
