"""What instructors decide about workunits that are under way."""

from __future__ import annotations

import time
from dataclasses import replace

from django.template.defaultfilters import pluralize

from pymw_bridge.boinc import rows
from pymw_bridge.boinc.states import ErrorMask
from tournament.domain.accounts.models import User
from tournament.domain.tournaments.models import Job
from tournament.domain.tournaments.states import OPEN_JOB_STATES
from tournament.volunteers.boinc_store import DjangoStore
from tournament.volunteers.events import record
from tournament.volunteers.models import Workunit

from .abandon import give_up_results


class NotUnderWay(Exception):
    """The workunit has ended; `str()` is a sentence."""


def abort(*, workunit: Workunit, actor: User) -> None:
    """Cancels a workunit: hosts that compute it are told to stop. Raises NotUnderWay.

    To the task it is a failure, as when hosts fail it too often.
    """
    store = DjangoStore()

    def cancel() -> None:
        row = _under_way(store, workunit)
        mask = row.error_mask | ErrorMask.CANCELLED
        store.save_workunits([replace(row, error_mask=mask, transition_time=time.time())])
        sentence = f"Aborted {row.name} ({row.key})."
        record(action="abort", sentence=sentence, actor=actor, workunit=workunit)

    store.atomically(cancel)


def reissue(*, workunit: Workunit, actor: User) -> int:
    """Gives up the results in progress, so that other hosts get them. Raises NotUnderWay.

    Returns how many were given up.
    """
    store = DjangoStore()

    def give_up() -> int:
        row = _under_way(store, workunit)
        given_up = give_up_results(workunit=row.id)
        abandoned = f"{given_up} unfinished result{pluralize(given_up)}"
        sentence = f"Reissued {row.name} ({row.key}) and abandoned {abandoned}."
        record(action="reissue", sentence=sentence, actor=actor, workunit=workunit)
        return given_up

    return store.atomically(give_up)


def cancel_unwanted() -> int:
    """Cancels the workunits of jobs that were cancelled, or put back, while no master ran.

    No task will ever stand for them. Returns how many they were.
    """
    jobs = Job.objects.filter(state__in=OPEN_JOB_STATES).only("key", "generation")
    wanted = {job.task_key for job in jobs.iterator()}
    going_on = Workunit.objects.filter(canonical=0, error_mask=0)
    found = going_on.order_by().values_list("pk", "key")
    unwanted = [number for number, key in found if key not in wanted]
    return going_on.filter(pk__in=unwanted).update(
        error_mask=ErrorMask.CANCELLED, transition_time=time.time()
    )


def _under_way(store: DjangoStore, workunit: Workunit) -> rows.Workunit:
    row = store.lock_workunit(workunit.pk)
    if row is None or row.canonical or row.error_mask:
        raise NotUnderWay(f"{workunit} has already ended.")
    return row
