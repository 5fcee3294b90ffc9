"""Job leases of the master process: claiming, renewing, releasing and recovering jobs."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from datetime import timedelta

from django.db import transaction
from django.db.models import Q
from django.utils import timezone

from tournament.domain.tournaments.models import Job, Tournament
from tournament.domain.tournaments.states import JobState, TournamentState
from tournament.domain.tournaments.transitions import move, move_all
from tournament.pipeline.dispatch.result_storage import UNOWNED_FIELDS

LEASE = timedelta(seconds=60)


def claim_jobs(*, owner: str, limit: int) -> list[Job]:
    """Lease up to `limit` waiting jobs of running tournaments to `owner`, oldest first."""
    running = list(
        Tournament.objects.filter(state=TournamentState.RUNNING).values_list("pk", flat=True)
    )
    if not running or limit < 1:
        return []
    # The tournaments are read in a separate query. A join would lock jobs and tournaments in the
    # opposite order to `controls`.
    with transaction.atomic():
        queue = Job.objects.select_for_update().filter(
            state=JobState.WAITING, tournament__in=running
        )
        jobs = list(queue.order_by("pk")[:limit])
        now = timezone.now()
        for job in jobs:
            move(
                job,
                JobState.RUNNING,
                owner=owner,
                attempt=job.attempt + 1,
                lease_until=now + LEASE,
                started_at=now,
                finished_at=None,
                progress=0.0,
            )
    return jobs


def has_waiting_jobs() -> bool:
    """Return True if a running tournament has jobs that are waiting or not yet created."""
    running = Tournament.objects.filter(state=TournamentState.RUNNING)
    waiting = Job.objects.filter(state=JobState.WAITING, tournament__in=running)
    return running.exclude(unpaired=0).exists() or waiting.exists()


def owned_job_ids(*, owner: str) -> set[int]:
    owned = Job.objects.filter(state=JobState.RUNNING, owner=owner)
    return set(owned.values_list("pk", flat=True))


def renew_leases(*, owner: str, jobs: Iterable[int]) -> None:
    owned = Job.objects.filter(pk__in=list(jobs), state=JobState.RUNNING, owner=owner)
    owned.update(lease_until=timezone.now() + LEASE)


def save_progress(*, owner: str, progress: Mapping[int, float]) -> None:
    """Store the completed fraction of each job that `owner` is running, given by primary key."""
    for pk, fraction in progress.items():
        owned = Job.objects.filter(pk=pk, state=JobState.RUNNING, owner=owner)
        owned.update(progress=fraction, progressed_at=timezone.now())


def release_all(*, owner: str) -> int:
    """Requeue all of `owner`'s running jobs without recording a failure, and return how many."""
    owned = Job.objects.filter(owner=owner)
    return move_all(owned, [JobState.RUNNING], JobState.WAITING, **UNOWNED_FIELDS)


def release(*, job: int, owner: str, reason: str = "") -> None:
    """Requeue one job of `owner` without recording a failure. The job's page shows `reason`."""
    owned = Job.objects.filter(pk=job, owner=owner)
    move_all(owned, [JobState.RUNNING], JobState.WAITING, **UNOWNED_FIELDS, reason=reason)


def recover(*, owner: str) -> int:
    """Requeue running jobs whose lease has expired or is not `owner`'s, and return how many.

    Only the holder of the master lease may call this, because any other owner must then have gone.
    A late result from that owner is rejected, because the job's owner no longer matches.
    """
    lost = Job.objects.filter(~Q(owner=owner) | Q(lease_until__lte=timezone.now()))
    return move_all(lost, [JobState.RUNNING], JobState.WAITING, **UNOWNED_FIELDS)
