"""Tests that the stored result totals of finished tournaments always agree with the
jobs' results.
"""

from __future__ import annotations

import random

import pytest
from django.core.management import call_command
from django.db import transaction
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.tournament.factories import (
    enter_teams,
    finish_job,
    make_played_tournament,
    make_teams,
    make_tournament,
    store_totals,
)
from tests.tournament.queries import matches_in_statistics
from tests.tournament.results.standings.reference import tallies
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.models import Entry, Job, Tournament
from tournament.domain.tournaments.states import EntryState, JobState, JobWinner, TournamentState
from tournament.domain.tournaments.transitions import IllegalTransition
from tournament.pipeline import controls, entry_controls, job_controls
from tournament.results.ratings.leaderboard import leaderboard
from tournament.results.standings.models import (
    EntryTotals,
    SiteTotals,
    TeamTotals,
    TournamentTotals,
)
from tournament.results.standings.points import JobResult, Tally
from tournament.results.standings.selectors import head_to_head, standings
from tournament.results.totals import store_missing_totals

pytestmark = [pytest.mark.django_db, pytest.mark.database]


def expected():
    """Compute two dicts of tallies from the jobs of finished tournaments.

    The first is by team, over the tournaments that count for the leaderboard. The second is by pair
    of teams, over all finished tournaments.
    """
    board, pairs = {}, {}
    for tournament in Tournament.objects.filter(state=TournamentState.FINISHED):
        active = {e.pk: e.team_id for e in tournament.entries.filter(state=EntryState.ACTIVE)}
        jobs = [
            JobResult(j.first_id, j.second_id, j.outcome, j.score, j.first_wins, j.second_wins)
            for j in tournament.jobs.filter(state=JobState.DONE, annulled="")
        ]
        for entry, tally in tallies(active, jobs).items():
            if tournament.counts:
                board[active[entry]] = board.get(active[entry], Tally()) + tally
        for job in jobs:
            if {job.first, job.second} <= set(active):
                for entry, tally in tallies([job.first, job.second], [job]).items():
                    other = job.second if entry == job.first else job.first
                    pair = active[entry], active[other]
                    pairs[pair] = pairs.get(pair, Tally()) + tally
    return board, pairs


def stored():
    rows = TeamTotals.objects.all()
    board = {row.pk: row.tally for row in rows if row.tournaments}
    pairs = {
        (row.pk, int(other)): Tally(*numbers)
        for row in rows
        for other, numbers in row.against.items()
    }
    return board, pairs


def assert_totals_match_jobs():
    assert stored() == expected()
    over = Tournament.objects.filter(state=TournamentState.FINISHED)
    assert set(TournamentTotals.objects.values_list("pk", flat=True)) == {t.pk for t in over}
    assert EntryTotals.objects.count() == Entry.objects.filter(tournament__in=over).count()


def play(rng):
    """Pick a random job and, if it is waiting, finish it or mark it as undecided."""
    job = rng.choice(list(Job.objects.filter(tournament__state__in=["running", "paused"])))
    if job.state == JobState.WAITING and rng.random() < 0.2:
        Job.objects.filter(pk=job.pk).update(state=JobState.UNDECIDED)
    elif job.state == JobState.WAITING:
        finish_job(job, rng.choice(list(JobWinner)), faults=rng.choice([[], ["crash"]]))


def play_all(rng):
    for job in Job.objects.filter(state=JobState.WAITING, tournament__state="running"):
        finish_job(job, rng.choice(list(JobWinner)))


def end(rng):
    controls.finish_if_complete(tournament=rng.choice(list(Tournament.objects.all())))


def take_out(rng):
    state = rng.choice([EntryState.WITHDRAWN, EntryState.DISQUALIFIED])
    entry = rng.choice(list(Entry.objects.all()))
    entry_controls.remove_entry(entry=entry, state=state, reason="", actor=None)


def reinstate(rng):
    entry_controls.reinstate(entry=rng.choice(list(Entry.objects.all())), actor=None)


def requeue(rng):
    job_controls.requeue(job=rng.choice(list(Job.objects.all())), actor=None)


def distrust(rng):
    job_controls.reset_job(job=rng.choice(list(Job.objects.all())), actor=None, why="")


def drop(rng):
    job_controls.annul_job(job=rng.choice(list(Job.objects.all())), actor=None)


def count_again(rng):
    job_controls.restore_job(job=rng.choice(list(Job.objects.exclude(annulled=""))), actor=None)


def cancel(rng):
    controls.cancel(tournament=rng.choice(list(Tournament.objects.all())), actor=None)


EVENTS = [play, play_all, end, take_out, reinstate, requeue, distrust, drop, count_again, cancel]


@settings(max_examples=8)
@given(events=st.lists(st.sampled_from(EVENTS), min_size=4, max_size=12), seed=st.integers(0, 999))
def test_stored_totals_match_the_jobs_after_any_sequence_of_events(events, seed):
    rng = random.Random(seed)
    # Not an atomic block, so that the lock-order check treats each event as a transaction.
    point = transaction.savepoint_create()
    try:
        teams = make_teams(4)
        for name, counts in (("Cup", True), ("Trial run", False), ("Second cup", True)):
            tournament = make_tournament(name, state=TournamentState.RUNNING, counts=counts)
            enter_teams(tournament, rng.sample(teams, 3))
        play_all(rng)
        for tournament in Tournament.objects.all():
            controls.finish_if_complete(tournament=tournament)
        assert_totals_match_jobs()
        for event in events:
            try:
                event(rng)
            except IllegalTransition, IndexError:  # the event is impossible in this state
                continue
            assert_totals_match_jobs()
    finally:
        transaction.savepoint_rollback(point)


def test_a_reopened_tournament_has_no_totals_until_it_finishes_again():
    tournament = make_played_tournament(3)
    before = leaderboard(course=FIRST)
    job_controls.requeue(job=tournament.jobs.first(), actor=None)
    assert leaderboard(course=FIRST) == []
    assert sum(line.tally.jobs for line in standings(tournament)) == 4
    finish_job(tournament.jobs.first(), JobWinner.DRAW)
    controls.finish_if_complete(tournament=tournament)
    assert {line.team for line in leaderboard(course=FIRST)} == {line.team for line in before}


def test_a_running_tournament_adds_to_head_to_head_results():
    teams = [entry.team for entry in make_played_tournament(2).entries.all()]
    tournament = make_tournament("Tonight", state=TournamentState.RUNNING)
    finish_job(enter_teams(tournament, teams)[0])
    (line,) = head_to_head(teams[0])
    assert line.tally.jobs == 2
    assert matches_in_statistics(FIRST) == 6


def test_updating_totals_twice_changes_nothing():
    tournament = make_played_tournament(3)
    before = stored()
    store_totals(tournament)
    assert stored() == before


def test_migrate_stores_missing_totals_of_finished_tournaments():
    finished = [make_played_tournament(3, name="one"), make_played_tournament(4, name="two")]
    tables = [standings(tournament) for tournament in finished]
    before = stored()
    with transaction.atomic():
        for model in (SiteTotals, EntryTotals, TeamTotals, TournamentTotals):
            model.objects.all().delete()
    assert [standings(tournament) for tournament in finished] == tables
    call_command("migrate", verbosity=0)
    assert stored() == before
    assert [standings(tournament) for tournament in finished] == tables
    assert store_missing_totals() == 0
