"""Tests for storing a job's result or failure in the database."""

from __future__ import annotations

import json

import pytest

from tests.tournament.factories import enter_teams, make_teams, make_tournament
from tests.tournament.pipeline.job_results import made_up_result
from tournament.core.files import store
from tournament.domain.tournaments.models import Fault, Job, Match
from tournament.domain.tournaments.states import JobState, JobWinner, TournamentState
from tournament.pipeline import controls, job_controls
from tournament.pipeline.dispatch import claims
from tournament.pipeline.dispatch.result_storage import (
    MAX_FAILURES,
    Claim,
    assimilate,
    record_failure,
)
from tournament.results.replays.models import Gif

pytestmark = pytest.mark.django_db


@pytest.fixture
def job():
    tournament = make_tournament(state=TournamentState.RUNNING)
    enter_teams(tournament, make_teams(2))
    return claims.claim_jobs(owner="me", limit=1)[0]


def store_result(job, result=None, **claim):
    wanted = Claim(
        job.tournament_id, job.pk, claim.get("attempt", job.attempt), claim.get("owner", "me")
    )
    return assimilate(claim=wanted, result=result or made_up_result(job), seconds=1.5)


def test_a_result_becomes_three_matches_and_the_outcome_of_the_job(job):
    assert store_result(job)
    job.refresh_from_db()
    assert (job.state, job.outcome, job.score) == (JobState.DONE, JobWinner.FIRST, 6)
    assert (job.first_wins, job.second_wins, job.seconds) == (3, 0, 1.5)
    assert (job.owner, job.lease_until, job.progress) == ("", None, 1.0)
    assert [(m.number, m.red_is_first, m.winner) for m in job.matches.all()] == [
        (1, True, "red"),
        (2, False, "blue"),
        (3, True, "red"),
    ]


def test_replays_and_each_teams_logs_are_stored_separately(job):
    store_result(job)
    job.refresh_from_db()
    first = json.loads(store.get(job.first_logs))
    second = json.loads(store.get(job.second_logs))
    assert [log["stdout"] for log in first] == ["red 1", "blue 2", "red 3"]
    assert [log["stdout"] for log in second] == ["blue 1", "red 2", "blue 3"]
    numbers = [json.loads(store.get(m.replay_sha256))["number"] for m in job.matches.all()]
    assert numbers == [1, 2, 3]


def test_a_fault_is_recorded_for_the_entry_that_played_that_side(job):
    fault = {"team": "red", "agent": 2, "move": 7, "kind": "crash"}
    store_result(job, made_up_result(job, faults={1: [fault], 2: [fault]}))
    faults = Fault.objects.order_by("match__number")
    assert [f.entry_id for f in faults] == [job.first_id, job.second_id]
    assert (faults[0].agent, faults[0].move, faults[0].kind) == (2, 7, "crash")


def test_the_gif_of_the_representative_match_is_queued_without_a_wake_up(
    job, django_capture_on_commit_callbacks
):
    with django_capture_on_commit_callbacks() as callbacks:
        store_result(job)
    gif = Gif.objects.get()
    assert (gif.match.number, gif.state) == (1, "queued")
    assert callbacks == []


def test_a_job_whose_matches_are_all_void_is_void(job):
    store_result(job, made_up_result(job, winner=None, scores=(0, 0, 0), end="void"))
    job.refresh_from_db()
    assert job.outcome == JobWinner.VOID


def test_no_winner_is_a_draw(job):
    store_result(job, made_up_result(job, winner=None, scores=(1, 1, 0)))
    job.refresh_from_db()
    assert job.outcome == JobWinner.DRAW


def test_the_same_result_twice_counts_once(job):
    assert store_result(job)
    assert not store_result(job)
    assert (Match.objects.count(), Gif.objects.count()) == (3, 1)


def test_a_result_of_another_attempt_or_owner_changes_nothing(job):
    assert not store_result(job, attempt=job.attempt + 1)
    assert not store_result(job, owner="somebody else")
    job.refresh_from_db()
    assert (job.state, Match.objects.count()) == (JobState.RUNNING, 0)


def test_a_result_that_arrives_after_cancellation_changes_nothing(job, ada):
    controls.cancel(tournament=job.tournament, actor=ada)
    assert not store_result(job)
    job.refresh_from_db()
    assert (job.state, Match.objects.count()) == (JobState.CANCELLED, 0)


def test_a_result_of_a_paused_tournament_counts(job, ada):
    controls.pause(tournament=job.tournament, actor=ada)
    assert store_result(job)


def test_a_write_that_fails_half_way_leaves_nothing(job):
    result = made_up_result(job)
    result["matches"][2]["winner"] = "none"
    with pytest.raises(Exception, match="match_winner_is_known"):
        store_result(job, result)
    job.refresh_from_db()
    assert (job.state, Match.objects.count(), Gif.objects.count()) == (JobState.RUNNING, 0, 0)


def fail(job, **options):
    job.refresh_from_db()
    return record_failure(claim=Claim.of(job), reason="no memory", **options)


def test_a_host_failure_is_retried_and_the_third_makes_the_job_undecided(job):
    for failures in range(1, MAX_FAILURES):
        assert fail(job)
        job.refresh_from_db()
        assert (job.state, job.failures) == (JobState.WAITING, failures)
        claims.claim_jobs(owner="me", limit=1)
    assert fail(job)
    job.refresh_from_db()
    assert (job.state, job.reason) == (JobState.UNDECIDED, "no memory")
    assert job.tournament.events.get().action == "undecided"


def test_a_permanent_failure_makes_the_job_undecided_at_once(job):
    fail(job, permanent=True)
    job.refresh_from_db()
    assert job.state == JobState.UNDECIDED


def test_a_failure_reported_twice_counts_once(job):
    claim = Claim.of(job)
    assert record_failure(claim=claim, reason="once")
    assert not record_failure(claim=claim, reason="twice")
    job.refresh_from_db()
    assert (job.failures, job.reason) == (1, "once")


def test_requeueing_resets_the_failure_count(job, ada):
    fail(job, permanent=True)
    job_controls.requeue(job=job, actor=ada)
    job.refresh_from_db()
    assert (job.state, job.failures, job.reason) == (JobState.WAITING, 0, "")


def test_a_long_failure_reason_is_truncated(job):
    record_failure(claim=Claim.of(job), reason="x" * 10_000, permanent=True)
    assert len(Job.objects.get(pk=job.pk).reason) == 500
