"""Aborting, reissuing and cancelling BOINC workunits that are in progress."""

from __future__ import annotations

import time
from collections.abc import Collection
from dataclasses import replace

from pymw_bridge.boinc import rows
from pymw_bridge.boinc.states import ErrorMask
from tournament.core.plurals import counted
from tournament.domain.accounts.models import User
from tournament.domain.tournaments.models import Job
from tournament.domain.tournaments.states import OPEN_JOB_STATES
from tournament.volunteers.boinc_store import DjangoStore
from tournament.volunteers.events import record
from tournament.volunteers.models import Result, Workunit
from tournament.volunteers.states import FileDeleteState, Outcome, ValidateState

from .abandoned_results import abandon_results


class WorkunitEnded(Exception):
    """The workunit has already ended. `str()` is a message for the user."""


def abort(*, workunit: Workunit, actor: User) -> None:
    """Cancel a workunit, so that the hosts computing it are instructed to stop.

    The workunit's PyMW task fails, just as it does after too many host errors. Raise WorkunitEnded
    if the workunit has already ended.
    """
    store = DjangoStore()

    def cancel() -> None:
        row = _lock_unfinished(store, workunit)
        mask = row.error_mask | ErrorMask.CANCELLED
        store.save_workunits([replace(row, error_mask=mask, transition_time=time.time())])
        message = f"Aborted {row.name} ({row.key})."
        record(action="abort", sentence=message, actor=actor, workunit=workunit)

    store.atomically(cancel)


def reissue(*, workunit: Workunit, actor: User) -> int:
    """Abandon a workunit's results in progress, so that other hosts get the work.

    Return the number of abandoned results. Raise WorkunitEnded if the workunit has already ended.
    """
    store = DjangoStore()

    def abandon() -> int:
        row = _lock_unfinished(store, workunit)
        given_up = abandon_results(workunit=row.id)
        abandoned = counted(given_up, "unfinished result")
        message = f"Reissued {row.name} ({row.key}) and abandoned {abandoned}."
        record(action="reissue", sentence=message, actor=actor, workunit=workunit)
        return given_up

    return store.atomically(abandon)


def cancel_orphaned_workunits() -> int:
    """Cancel the workunits of jobs that were cancelled or requeued while no master was running.

    No task will ever reattach to these workunits. Return the number cancelled.
    """
    jobs = Job.objects.filter(state__in=OPEN_JOB_STATES).only("key", "generation")
    wanted = {job.task_key for job in jobs.iterator()}
    in_progress = Workunit.objects.filter(canonical=0, error_mask=0)
    found = in_progress.order_by().values_list("pk", "key")
    unwanted = [number for number, key in found if key not in wanted]
    return in_progress.filter(pk__in=unwanted).update(
        error_mask=ErrorMask.CANCELLED, transition_time=time.time()
    )


def cancel_batches(batches: Collection[str]) -> None:
    """Cancel the workunits of tournaments that are being deleted, given the tournaments' slugs.

    Otherwise their outputs would fail validation for lack of a job, and the hosts would be blamed.
    Workunits whose files are gone are skipped, because they accept no outputs.
    """
    found = Workunit.objects.filter(batch__in=batches, file_delete_state=FileDeleteState.INIT)
    found.filter(error_mask=0).update(error_mask=ErrorMask.CANCELLED, transition_time=time.time())
    Result.objects.filter(
        workunit__in=found,
        outcome=Outcome.SUCCESS,
        validate_state__in=(ValidateState.INIT, ValidateState.INCONCLUSIVE),
    ).update(validate_state=ValidateState.NO_CHECK)


def _lock_unfinished(store: DjangoStore, workunit: Workunit) -> rows.Workunit:
    row = store.lock_workunit(workunit.pk)
    if row is None or row.canonical or row.error_mask:
        raise WorkunitEnded(f"{workunit} has already ended.")
    return row
