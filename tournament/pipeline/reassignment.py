"""Changing which machines may compute a tournament's jobs, before or after its start."""

from __future__ import annotations

from django.db import transaction
from django.db.models import F

from tournament.core.database.locks import lock_rows
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.labels import computed_by_alternatives
from tournament.domain.tournaments.models import ComputedBy, Tournament
from tournament.domain.tournaments.states import OPEN_JOB_STATES, JobState
from tournament.domain.tournaments.transitions import move_all
from tournament.pipeline.controls import STOPPED_FIELDS, Actor


class CannotReassign(Exception):
    """The requested choice of machines is not possible. `str()` is a message for the user."""


@transaction.atomic
def reassign(*, tournament: Tournament, actor: Actor, computed_by: ComputedBy) -> None:
    """Change which machines may compute the tournament's unfinished jobs.

    Each job gets a new `generation`, and so a new workunit, as a workunit's host restrictions are
    fixed. Raise CannotReassign if `computed_by` is already selected or is not available.
    """
    row = Tournament.objects.select_for_update().get(pk=tournament.pk)
    if computed_by not in computed_by_alternatives(row):
        raise CannotReassign(
            f"“{computed_by.label}” is already selected or is not available on this site."
        )
    row.computed_by = computed_by
    row.save(update_fields=["computed_by"])
    jobs = row.jobs.filter(state__in=OPEN_JOB_STATES)
    lock_rows(jobs)
    move_all(jobs, [JobState.RUNNING], JobState.WAITING, **STOPPED_FIELDS)
    jobs.update(generation=F("generation") + 1)
    message = f"Changed where matches may run to “{computed_by.label}”."
    record(tournament=row, actor=actor, action=Action.REASSIGNED, sentence=message)
