"""Trust in hosts: an instructor's word, and what follows when a host is believed no more."""

from __future__ import annotations

from collections.abc import Iterable

from django.db.models import Q

from pymw_bridge.boinc.rows import Workunit
from tournament.core.database.locks import hold
from tournament.core.database.transactions import atomically
from tournament.core.plurals import counted
from tournament.domain.accounts.models import User
from tournament.domain.tournaments.models import Job, Tournament
from tournament.domain.tournaments.states import OPEN_JOB_STATES, JobState
from tournament.domain.tournaments.transitions import IllegalTransition
from tournament.pipeline.controls import play_afresh
from tournament.volunteers.boinc_store import DjangoStore
from tournament.volunteers.events import record
from tournament.volunteers.models import Host
from tournament.volunteers.states import Reach

from .abandon import give_up_results

Actor = User | None
ON_THE_WAY = (*OPEN_JOB_STATES, JobState.DONE)


class CannotTrust(Exception):
    """This host cannot be trusted as it is; `str()` says what to do first."""


def trust(*, host: Host, actor: Actor) -> None:
    """From now on one result of this host can be enough. Raises CannotTrust."""

    def change() -> None:
        row = _locked(host)
        if row.distrusted:
            raise CannotTrust(f"{row} is blocked. Restore it first.")
        if not row.trusted:
            _save(row, trusted=True)
            record(action="trust", sentence=f"Marked {row} as trusted.", actor=actor, host=row)

    atomically(change)


def untrust(*, host: Host, actor: Actor) -> None:
    """From now on results of this host need others that agree; what it gave stays."""

    def change() -> None:
        row = _locked(host)
        if row.trusted and not row.is_server:
            _save(row, trusted=False)
            # It may not have the former any more, and its word would not settle the latter.
            give_up_results(Q(reach=Reach.TRUSTED) | Q(for_trusted=True), host=row.pk)
            sentence = f"Revoked trust in {row}."
            record(action="untrust", sentence=sentence, actor=actor, host=row)

    atomically(change)


def distrust(*, host: Host, reason: str, actor: Actor) -> int:
    """Nothing of this host counts any more; returns how many jobs are played again.

    These are the jobs that too few others confirm. Raises CannotTrust for this server.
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
    """Gives up what a distrusted host is computing, plays the jobs of these workunits again and
    writes it down; returns how many."""
    give_up_results(host=host.pk)
    jobs = _jobs({workunit.key for workunit in unconfirmed})
    again = [job for job in jobs if _play_again(job, host, actor)]
    sentence = f"Blocked {host}: {reason.rstrip('.')}. {describe_reruns(len(again))}"
    record(action="distrust", sentence=sentence, actor=actor, host=host)
    return len(again)


def describe_reruns(jobs: int) -> str:
    return f"{counted(jobs, 'job') if jobs else 'No jobs'} will be played again."


def restore(*, host: Host, actor: Actor) -> None:
    """Forgives a distrusted host: its results count again, if others agree with them."""

    def change() -> None:
        row = _locked(host)
        if row.distrusted:
            _save(row, distrusted="")
            record(action="restore", sentence=f"Restored {row}.", actor=actor, host=row)

    atomically(change)


def _jobs(task_keys: set[str]) -> list[Job]:
    """The jobs that these tasks were for, with their tournaments locked.

    Also those that are not done yet: what these workunits came to may be on its way to them.
    """
    keys = {key.rpartition("#")[0] for key in task_keys}
    jobs = Job.objects.filter(key__in=keys, state__in=ON_THE_WAY).select_related("tournament")
    found = [job for job in jobs.order_by("tournament", "pk") if job.task_key in task_keys]
    # All of them now: what the first comes to is kept before the second is changed.
    concerned = Tournament.objects.filter(pk__in={job.tournament_id for job in found})
    hold(concerned)
    return found


def _play_again(job: Job, host: Host, actor: Actor) -> bool:
    # privacy.deletion finds the host's name in stored events by the words "had computed" after it.
    why = f"{host} had computed this pairing and is now blocked."
    try:
        play_afresh(job=job, actor=actor, why=why)
    except IllegalTransition:  # its tournament was cancelled: nothing is played any more
        return False
    return True


def _locked(host: Host) -> Host:
    return Host.objects.select_for_update().get(pk=host.pk)


def _save(host: Host, **fields: bool | str) -> None:
    for name, value in fields.items():
        setattr(host, name, value)
    host.save(update_fields=list(fields))
