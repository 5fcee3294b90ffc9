"""Trusting, blocking and restoring hosts, including re-running the jobs of a blocked host."""

from __future__ import annotations

from collections.abc import Iterable

from django.db.models import Q

from pymw_bridge.boinc.rows import Workunit
from tournament.core.database.locks import lock_rows
from tournament.core.database.transactions import atomically
from tournament.core.plurals import counted
from tournament.core.sentences import (
    mention,
)
from tournament.domain.accounts.models import User
from tournament.domain.tournaments.models import Job, Tournament
from tournament.domain.tournaments.states import OPEN_JOB_STATES, JobState
from tournament.domain.tournaments.transitions import IllegalTransition
from tournament.pipeline.job_controls import reset_job
from tournament.volunteers.boinc_store import DjangoStore
from tournament.volunteers.events import record
from tournament.volunteers.models import Host
from tournament.volunteers.states import Reach

from .abandoned_results import abandon_results

Actor = User | None
REQUEUEABLE_STATES = (*OPEN_JOB_STATES, JobState.DONE)


class CannotTrust(Exception):
    """The host's trust cannot be changed as requested. `str()` is a message for the user."""


def trust(*, host: Host, actor: Actor) -> None:
    """Mark a host as trusted, so that its results can be accepted without a second result.

    Raise CannotTrust if the host is blocked.
    """

    def change() -> None:
        row = _locked(host)
        if row.distrusted:
            raise CannotTrust(f"{row} is blocked. Restore it first.")
        if not row.trusted:
            _save(row, trusted=True)
            message = "Marked " + mention(row) + " as trusted."
            record(action="trust", sentence=message, actor=actor, host=row)

    atomically(change)


def untrust(*, host: Host, actor: Actor) -> None:
    """Revoke a host's trust, so that its future results need confirmation by other hosts.

    Results that have already been accepted remain valid.
    """

    def change() -> None:
        row = _locked(host)
        if row.trusted and not row.is_server:
            _save(row, trusted=False)
            # The host may no longer compute work restricted to trusted hosts, and it can no longer
            # provide a trusted confirmation.
            abandon_results(Q(reach=Reach.TRUSTED) | Q(for_trusted=True), host=row.pk)
            message = "Revoked trust in " + mention(row) + "."
            record(action="untrust", sentence=message, actor=actor, host=row)

    atomically(change)


def distrust(*, host: Host, reason: str, actor: Actor) -> int:
    """Block a host, and requeue its jobs that too few other hosts have confirmed.

    None of the host's results count afterwards. Return the number of requeued jobs. Raise
    CannotTrust if the host is this server.
    """
    store = DjangoStore()

    def change() -> int:
        row = _locked(host)
        if row.is_server:
            raise CannotTrust("You cannot block the site's own server.")
        why = reason or "An instructor blocked this host."
        store.distrust_host(row.pk, reason=why)
        Host.objects.filter(pk=row.pk).update(consecutive_valid=0)
        unconfirmed = store.unconfirmed_without(row.pk)
        return after_distrust(host=row, reason=why, unconfirmed=unconfirmed, actor=actor)

    return store.atomically(change)


def after_distrust(
    *, host: Host, reason: str, unconfirmed: Iterable[Workunit], actor: Actor = None
) -> int:
    """Abandon a blocked host's work, requeue the jobs that relied on it, and log the event.

    `unconfirmed` lists the workunits that too few other hosts have confirmed. Return the number of
    requeued jobs.
    """
    abandon_results(host=host.pk)
    jobs = _jobs_for_tasks({workunit.key for workunit in unconfirmed})
    requeued = [job for job in jobs if _requeue_job(job, host, actor)]
    message = "Blocked " + mention(host) + f": {reason.rstrip('.')}. "
    message += describe_reruns(len(requeued))
    record(action="distrust", sentence=message, actor=actor, host=host)
    return len(requeued)


def describe_reruns(jobs: int) -> str:
    return f"{counted(jobs, 'job') if jobs else 'No jobs'} will be played again."


def restore(*, host: Host, actor: Actor) -> None:
    """Unblock a host, so that its results count again if other hosts confirm them."""

    def change() -> None:
        row = _locked(host)
        if row.distrusted:
            _save(row, distrusted="")
            record(
                action="restore", sentence="Restored " + mention(row) + ".", actor=actor, host=row
            )

    atomically(change)


def _jobs_for_tasks(task_keys: set[str]) -> list[Job]:
    """Return the jobs that these PyMW task keys belong to, and lock the jobs' tournaments.

    Unfinished jobs are included too. BOINC may already have accepted a result for such a job, which
    the master is about to store.
    """
    keys = {key.rpartition("#")[0] for key in task_keys}
    jobs = Job.objects.filter(key__in=keys, state__in=REQUEUEABLE_STATES).select_related(
        "tournament"
    )
    found = [job for job in jobs.order_by("tournament", "pk") if job.task_key in task_keys]
    # Lock all the tournaments up front. Otherwise the first tournament's totals would be stored
    # before the second tournament is locked.
    concerned = Tournament.objects.filter(pk__in={job.tournament_id for job in found})
    lock_rows(concerned)
    return found


def _requeue_job(job: Job, host: Host, actor: Actor) -> bool:
    why = mention(host) + " had computed this pairing and is now blocked."
    try:
        reset_job(job=job, actor=actor, why=why)
    except IllegalTransition:  # the tournament was cancelled, so its jobs are not played again
        return False
    return True


def _locked(host: Host) -> Host:
    return Host.objects.select_for_update().get(pk=host.pk)


def _save(host: Host, **fields: bool | str) -> None:
    for name, value in fields.items():
        setattr(host, name, value)
    host.save(update_fields=list(fields))
