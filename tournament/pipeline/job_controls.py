"""Requeuing, annulling and deleting the jobs of a started tournament."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from django.db.models import QuerySet

from tournament.domain.files.references import release
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.models import (
    ANNULMENT_FIELDS,
    MAX_REASON,
    AuditEvent,
    Failure,
    Fault,
    Job,
    Match,
)
from tournament.domain.tournaments.previous_result import result_summary
from tournament.domain.tournaments.states import (
    JobState,
    TournamentState,
)
from tournament.domain.tournaments.transitions import IllegalTransition, move
from tournament.pipeline.controls import Actor, locked_tournament, reject_if_cancelled, reopen
from tournament.pipeline.job_specs import with_new_seeds
from tournament.results.notices.result_notifications import notify_job_change
from tournament.results.replays.models import Gif

# Field values that reset a job to its unplayed state.
UNPLAYED_FIELDS: dict[str, Any] = {
    "owner": "",
    "lease_until": None,
    "started_at": None,
    "finished_at": None,
    "seconds": None,
    "progress": 0.0,
    "failures": 0,
    "reason": "",
    "outcome": "",
    "first_wins": 0,
    "second_wins": 0,
    "annulled_matches": 0,
    "score": 0,
    "representative": None,
    "hosts": [],
    "first_logs": "",
    "second_logs": "",
    "pruned_after_days": None,
    "revealed_at": None,
}
NO_REASON = "no reason was given."


def requeue(*, job: Job, actor: Actor, why: str = "", new_seeds: bool = False) -> None:
    """Discard a job's result and queue the job again, reopening its tournament if necessary.

    Sandboxed jobs are deterministic, so they repeat their result unless `new_seeds` is true. That
    option picks new random seeds, and also reverses any annulment of the job. `why` is appended to
    the message in the activity log.
    """
    with locked_tournament(job.tournament) as row:
        if row.state == TournamentState.CANCELLED:
            raise IllegalTransition(what=str(row), old=row.state, new=TournamentState.RUNNING)
        locked = Job.objects.select_for_update().get(pk=job.pk)
        before = result_summary(locked)
        discard_matches([locked])
        was = locked.get_state_display().lower()
        generation = locked.generation + 1
        changes: dict[str, Any] = {"generation": generation, "former": before}
        if new_seeds:
            changes["spec"] = with_new_seeds(locked.spec, row, f"{locked.key}#{generation}")
        if new_seeds or locked.state == JobState.CANCELLED:
            changes |= dict.fromkeys(ANNULMENT_FIELDS, "")
        move(locked, JobState.WAITING, **UNPLAYED_FIELDS, **changes)
        reopen(row)
        seeds = " with new seeds" if new_seeds else ""
        message = f"Requeued pairing {locked.key}{seeds} (previous status: {was})."
        message += why and " " + why
        record(tournament=row, actor=actor, action=Action.REQUEUE, sentence=message, job=locked)


def reset_job(*, job: Job, actor: Actor, why: str) -> None:
    """Requeue a job under a new task key, so that no earlier computation can become its result.

    Unlike `requeue`, this also accepts a waiting job, which may have a BOINC workunit from an
    earlier master process. The next master would find that workunit by the old key and reuse it.
    """
    with locked_tournament(job.tournament) as row:
        locked = Job.objects.select_for_update().get(pk=job.pk)
        if locked.state != JobState.WAITING:
            return requeue(job=locked, actor=actor, why=why)
        locked.generation += 1
        locked.save(update_fields=["generation"])
        message = f"Restarted pairing {locked.key}. " + why
        record(tournament=row, actor=actor, action=Action.REQUEUE, sentence=message, job=locked)


def annul_job(*, job: Job, actor: Actor, reason: str = "") -> None:
    """Annul a job, so that it counts for neither team.

    The job may have been played, or be undecided because no machine could play it. Both teams are
    notified of the `reason`.
    """
    reason = reason.strip()[:MAX_REASON] or NO_REASON
    with locked_tournament(job.tournament) as row:
        locked = Job.objects.select_for_update().get(pk=job.pk)
        if locked.state != JobState.DONE:
            if locked.state != JobState.UNDECIDED:
                raise IllegalTransition(what=str(locked), old=locked.state, new=JobState.CANCELLED)
            move(locked, JobState.CANCELLED, annulled=reason, annulment_cause="")
        else:
            reject_if_cancelled(row)
            locked.annulled, locked.annulment_cause = reason, ""
            locked.save(update_fields=ANNULMENT_FIELDS)
        message = f"Annulled pairing {locked.key}: {reason}"
        record(tournament=row, actor=actor, action=Action.ANNUL, sentence=message, job=locked)
        notify_job_change(locked, f"The pairing was annulled and does not count: {reason}")


def restore_job(*, job: Job, actor: Actor) -> None:
    """Undo the annulment of a played job, so that its result counts again."""
    with locked_tournament(job.tournament) as row:
        reject_if_cancelled(row)
        locked = Job.objects.select_for_update().get(pk=job.pk)
        if locked.state != JobState.DONE or not locked.annulled:
            raise IllegalTransition(what=str(locked), old=locked.state, new="restored")
        locked.annulled = locked.annulment_cause = ""
        locked.save(update_fields=ANNULMENT_FIELDS)
        message = f"Restored pairing {locked.key}."
        record(tournament=row, actor=actor, action=Action.RESTORE, sentence=message, job=locked)
        notify_job_change(locked, "The pairing was restored and counts again.")


def delete_jobs(jobs: QuerySet[Job]) -> None:
    """Delete jobs with their matches. Call this inside `locked_tournament`."""
    locked = list(jobs.select_for_update())
    # Change the tables one at a time, to keep the lock order.
    Failure.objects.filter(job__in=locked).delete()
    AuditEvent.objects.filter(job__in=locked).update(job=None)
    discard_matches(locked)
    jobs.delete()


def discard_matches(locked: Sequence[Job]) -> None:
    """Delete the matches, faults and GIFs of locked jobs, and release all of the jobs' files."""
    matches = Match.objects.filter(job__in=locked)
    release(Job.objects.filter(pk__in=[job.pk for job in locked]))
    release(Gif.objects.filter(match__job__in=locked))
    release(matches)
    Fault.objects.filter(match__job__in=locked).delete()
    matches.delete()
