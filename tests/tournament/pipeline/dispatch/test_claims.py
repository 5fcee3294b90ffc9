"""Tests for how the master claims, renews and releases jobs."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.utils import timezone

from tests.tournament.factories import enter_teams, make_teams, make_tournament
from tournament.domain.tournaments.models import Job
from tournament.domain.tournaments.states import JobState, TournamentState
from tournament.pipeline.dispatch import claims

pytestmark = [pytest.mark.django_db, pytest.mark.database]


@pytest.fixture
def jobs():
    tournament = make_tournament(state=TournamentState.RUNNING)
    return enter_teams(tournament, make_teams(4))


def test_the_oldest_jobs_are_claimed_first_up_to_the_limit(jobs):
    claimed = claims.claim_jobs(owner="me", limit=4)
    assert [job.pk for job in claimed] == [job.pk for job in jobs[:4]]
    assert all(job.state == JobState.RUNNING and job.attempt == 1 for job in claimed)
    assert [job.pk for job in claims.claim_jobs(owner="me", limit=9)] == [j.pk for j in jobs[4:]]
    assert claims.claim_jobs(owner="me", limit=9) == []


@pytest.mark.parametrize("state", [s for s in TournamentState if s != TournamentState.RUNNING])
def test_jobs_are_claimed_only_from_running_tournaments(jobs, state):
    tournament = jobs[0].tournament
    type(tournament).objects.update(state=state)
    assert claims.claim_jobs(owner="me", limit=9) == []
    assert not claims.has_waiting_jobs()


def test_an_older_tournament_has_priority(jobs):
    later = make_tournament("later", state=TournamentState.RUNNING)
    enter_teams(later, make_teams(2, "Late"))
    claimed = claims.claim_jobs(owner="me", limit=99)
    assert claimed[-1].tournament == later


def test_the_jobs_of_a_dead_master_are_requeued_without_a_failure(jobs):
    claims.claim_jobs(owner="the dead one", limit=2)
    claims.claim_jobs(owner="me", limit=1)
    assert claims.recover(owner="me") == 2
    assert claims.recover(owner="me") == 0
    assert claims.owned_job_ids(owner="me") == {jobs[2].pk}
    recovered = Job.objects.get(pk=jobs[0].pk)
    assert (recovered.state, recovered.failures, recovered.owner) == (JobState.WAITING, 0, "")


def test_a_job_is_requeued_when_its_lease_expires(jobs):
    kept, lost = claims.claim_jobs(owner="me", limit=2)
    Job.objects.update(lease_until=timezone.now() - timedelta(seconds=1))
    claims.renew_leases(owner="me", jobs=[kept.pk])
    assert claims.recover(owner="me") == 1
    assert claims.owned_job_ids(owner="me") == {kept.pk}
    assert Job.objects.get(pk=lost.pk).state == JobState.WAITING


def test_only_the_owner_can_update_the_progress_of_a_job(jobs):
    mine = claims.claim_jobs(owner="me", limit=1)[0]
    other = claims.claim_jobs(owner="other", limit=1)[0]
    claims.save_progress(owner="me", progress={mine.pk: 0.5, other.pk: 0.5})
    assert [Job.objects.get(pk=job.pk).progress for job in (mine, other)] == [0.5, 0.0]


def test_a_master_releases_only_its_own_jobs(jobs):
    claims.claim_jobs(owner="me", limit=3)
    claims.claim_jobs(owner="other", limit=1)
    assert claims.release_all(owner="me") == 3
    assert Job.objects.filter(state=JobState.RUNNING).count() == 1
