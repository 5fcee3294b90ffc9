"""Changes to a team's entry in a started tournament, and to all of that team's jobs."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from django.db.models import F, Q, QuerySet

from tournament.core.plurals import counted
from tournament.core.sentences import (
    mention,
    private_reason,
)
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import (
    MAX_REASON,
    Entry,
    Job,
)
from tournament.domain.tournaments.states import (
    OPEN_JOB_STATES,
    EntryState,
    JobState,
)
from tournament.domain.tournaments.transitions import IllegalTransition, move, move_all
from tournament.pipeline.controls import (
    Actor,
    cancel_jobs,
    locked_tournament,
    reject_if_cancelled,
    reopen,
)
from tournament.pipeline.job_controls import UNPLAYED_FIELDS, delete_jobs, discard_matches


def remove_entry(*, entry: Entry, state: EntryState, reason: str, actor: Actor) -> None:
    """Withdraw or disqualify a team. Its results stop counting and its open jobs are cancelled."""
    with locked_tournament(entry.tournament) as row:
        reject_if_cancelled(row)
        locked = Entry.objects.select_related("team").get(pk=entry.pk)
        cancel_jobs(jobs_of(locked), (*OPEN_JOB_STATES, JobState.UNDECIDED))
        move(locked, state, reason=reason[:MAX_REASON])
        word = EntryState(state).label.lower()
        message = mention(locked.team) + f" was {word}."
        message += private_reason(reason and f" Reason: {reason}", locked.team)
        record(tournament=row, actor=actor, action=Action(state), sentence=message)


def reinstate(*, entry: Entry, actor: Actor) -> None:
    """Reinstate a removed team. Its results count again and its cancelled jobs are requeued."""
    with locked_tournament(entry.tournament) as row:
        reject_if_cancelled(row)
        locked = Entry.objects.select_related("team").get(pk=entry.pk)
        if locked.state == EntryState.UNRANKED:  # It has no jobs. `late_entry.admit` adds them.
            raise IllegalTransition(what=str(locked), old=locked.state, new=EntryState.ACTIVE)
        queued = _requeue_cancelled(locked)
        move(locked, EntryState.ACTIVE, reason="", is_out_of_series=False)
        missed_rounds = row.system == System.SWISS
        if queued or missed_rounds:
            reopen(row, pair=missed_rounds)
        message = (
            mention(locked.team) + f" was reinstated, with {counted(queued, 'pairing')} to play."
        )
        record(tournament=row, actor=actor, action=Action.REINSTATE, sentence=message)


def _requeue_cancelled(entry: Entry) -> int:
    """Requeue a reinstated team's cancelled jobs against active teams, and return their number."""
    still_in = entry.tournament.entries.filter(state=EntryState.ACTIVE)
    against = Q(first=entry, second__in=still_in) | Q(second=entry, first__in=still_in)
    jobs = Job.objects.filter(against, annulled="")
    reset_fields = {**UNPLAYED_FIELDS, "generation": F("generation") + 1}
    return move_all(jobs, [JobState.CANCELLED], JobState.WAITING, **reset_fields)


def requeue_all(entry: Entry, spec_of: Callable[[Job], dict[str, Any]]) -> None:
    """Requeue each of a team's jobs with the new spec `spec_of(job)`, and discard its result.

    Call this inside `locked_tournament`.
    """
    locked = list(jobs_of(entry).select_for_update())
    for job in locked:
        job.spec = spec_of(job)
        job.save(update_fields=["spec"])
    discard_matches(locked)
    jobs = Job.objects.filter(pk__in=[job.pk for job in locked])
    move_all(jobs, set(JobState) - {JobState.WAITING}, JobState.WAITING, **UNPLAYED_FIELDS)
    jobs.update(generation=F("generation") + 1, former=None, annulled="", annulment_cause="")
    out = list(entry.tournament.entries.exclude(state=EntryState.ACTIVE))
    cancel_jobs(jobs.filter(Q(first__in=out) | Q(second__in=out)), OPEN_JOB_STATES)


def unpair(entry: Entry) -> None:
    """Delete a team's jobs in a Swiss tournament and give its opponents byes instead.

    Call this inside `locked_tournament`.
    """
    for job in jobs_of(entry).select_for_update():
        other = job.opponent_of(entry.pk)
        if job.counts_for(other.pk) and not other.team.is_baseline:
            other.add_bye(job.round)
            other.save(update_fields=["byes"])
    entry.byes = []
    delete_jobs(jobs_of(entry))


def jobs_of(entry: Entry) -> QuerySet[Job]:
    return Job.objects.filter(Q(first=entry) | Q(second=entry), tournament=entry.tournament_id)
