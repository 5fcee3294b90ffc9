"""Instructor actions on a started tournament, such as pausing it or requeuing its jobs.

Every function locks the tournament before its jobs, as required by `core.database.locks`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from datetime import datetime
from functools import partial
from typing import Any

from django.db import transaction
from django.db.models import F, Q, QuerySet
from django.utils import timezone

from tournament.core.errors import Refusal
from tournament.core.plurals import counted
from tournament.core.sentences import (
    mention,
    private_reason,
)
from tournament.domain.accounts.models import User
from tournament.domain.agents import publishing
from tournament.domain.files.references import release
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.deadlines import format_moment
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.late_code import late_code_in
from tournament.domain.tournaments.models import (
    ANNULMENT_FIELDS,
    HIDDEN,
    MAX_REASON,
    AuditEvent,
    Entry,
    Failure,
    Fault,
    Job,
    Match,
    Tournament,
)
from tournament.domain.tournaments.previous_result import result_summary
from tournament.domain.tournaments.states import (
    OPEN_JOB_STATES,
    STARTED_STATES,
    EntryState,
    JobState,
    TournamentState,
)
from tournament.domain.tournaments.transitions import IllegalTransition, move, move_all
from tournament.pipeline import blockers, timeout_searches
from tournament.pipeline.job_specs import with_new_seeds
from tournament.pipeline.knockout_work import knockout_work
from tournament.results.notices.result_notifications import notify_job_change, notify_ranks
from tournament.results.replays.gif_rendering import render_all
from tournament.results.replays.models import Gif
from tournament.results.totals import update_totals

Actor = User | None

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
STOPPED_FIELDS = {"owner": "", "lease_until": None, "progress": 0.0}


class ExtensionActive(Refusal, IllegalTransition):
    """Source code cannot be published, because a team with an extension could still copy it."""

    def __init__(self, message: str) -> None:
        Exception.__init__(self, message)


def pause(*, tournament: Tournament, actor: Actor) -> None:
    """Pause the tournament so that no new job starts. Running jobs still finish and count."""
    with locked_tournament(tournament) as row:
        move(row, TournamentState.PAUSED)
        record(tournament=row, actor=actor, action=Action.PAUSE, sentence="Paused the tournament.")


def resume(*, tournament: Tournament, actor: Actor) -> None:
    with locked_tournament(tournament) as row:
        if row.state != TournamentState.PAUSED:
            raise IllegalTransition(what=str(row), old=row.state, new=TournamentState.RUNNING)
        move(row, TournamentState.RUNNING)
        record(
            tournament=row, actor=actor, action=Action.RESUME, sentence="Resumed the tournament."
        )


def cancel(*, tournament: Tournament, actor: Actor, why: str = "") -> None:
    """Cancel the tournament and its unfinished jobs permanently. Results remain available."""
    with locked_tournament(tournament) as row:
        move(row, TournamentState.CANCELLED, finished_at=timezone.now())
        dropped = _cancel_jobs(row.jobs.all(), OPEN_JOB_STATES)
        detail = why or f"This left {counted(dropped, 'pairing')} unplayed."
        message = f"Cancelled the tournament. {detail}"
        record(tournament=row, actor=actor, action=Action.CANCEL, sentence=message)


def set_visibility(
    *,
    tournament: Tournament,
    actor: Actor,
    shown_until: datetime | None = None,
    public_at: datetime | None = None,
) -> None:
    """Set which of the tournament's results the public can see.

    `shown_until` is one of:

    - None: all results are public.
    - A time: results after that time are hidden, which is called freezing the results.
    - The constant `HIDDEN`: all results are hidden.

    If the time `public_at` is given, hidden results become public then.
    """
    with locked_tournament(tournament) as row:
        row.shown_until, row.public_at = shown_until, shown_until and public_at
        row.save(update_fields=["shown_until", "public_at"])
        if row.is_knockout and not row.withholds:  # so that hiding it again hides everything
            row.jobs.update(revealed_at=None)
        clock = partial(format_moment, zone=row.course.zone)
        visibility = f"frozen from {clock(shown_until)}" if shown_until else "public"
        visibility = "hidden" if shown_until == HIDDEN else visibility
        until = f" until {clock(row.public_at)}" if row.public_at else ""
        record(
            tournament=row,
            actor=actor,
            action=Action.VISIBILITY_CHANGED,
            sentence=f"Results are now {visibility}{until}.",
        )


def publish(*, tournament: Tournament, actor: Actor, published: bool = True) -> None:
    """Publish the source code of a finished tournament's submissions, or make it private again."""
    with transaction.atomic():
        row = Tournament.objects.select_for_update().get(pk=tournament.pk)
        if published and row.state != TournamentState.FINISHED:
            raise IllegalTransition(what=str(row), old=row.state, new="published")
        if published:
            reject_during_extension(Tournament.objects.filter(pk=row.pk))
        entries = row.entries.filter(team__is_baseline=False)
        played = entries.values_list("agent", "replaced__agent")
        agents = sorted({key for pair in played for key in pair if key})
        publishing.publish(agents=agents, published=published)
        message = "Published the source code." if published else "Made the source code private."
        record(tournament=row, actor=actor, action=Action.PUBLISH_CODE, sentence=message)


def reject_during_extension(tournaments: QuerySet[Tournament]) -> None:
    """Raise ExtensionActive if a team can still submit to one of these tournaments."""
    for run, late in late_code_in(tournaments).items():
        if late.window_until:
            raise ExtensionActive(
                f"Nothing was published: teams can still submit late to {run} and could copy the"
                " code. Wait until its late window ends."
            )
        if last := max(late.submitting, key=lambda one: one.until, default=None):
            raise ExtensionActive(
                f"Nothing was published: {last.team_name} can submit to {run} until"
                f" {format_moment(last.until, run.course.zone)} and could copy the code. Wait until"
                " the team's extra time ends, or revoke it."
            )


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


def requeue_all(entry: Entry, spec_of: Callable[[Job], dict[str, Any]]) -> None:
    """Requeue all of a team's jobs with new specs from `spec_of`, and discard their results.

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
    _cancel_jobs(jobs.filter(Q(first__in=out) | Q(second__in=out)), OPEN_JOB_STATES)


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


def delete_jobs(jobs: QuerySet[Job]) -> None:
    """Delete jobs with their matches. Call this inside `locked_tournament`."""
    locked = list(jobs.select_for_update())
    # Change the tables one at a time, to keep the lock order.
    Failure.objects.filter(job__in=locked).delete()
    AuditEvent.objects.filter(job__in=locked).update(job=None)
    discard_matches(locked)
    jobs.delete()


def reset_job(*, job: Job, actor: Actor, why: str) -> None:
    """Requeue a job so that nothing computed for it so far can become its result.

    Unlike `requeue`, this also accepts a waiting job. A waiting job may still have a BOINC workunit
    from an earlier master process, and the next master would find that workunit by the job's task
    key and reuse it. To prevent that, this function changes the key by incrementing
    `Job.generation`.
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


def remove_entry(*, entry: Entry, state: EntryState, reason: str, actor: Actor) -> None:
    """Withdraw or disqualify a team. Its results stop counting and its open jobs are cancelled."""
    with locked_tournament(entry.tournament) as row:
        reject_if_cancelled(row)
        locked = Entry.objects.select_related("team").get(pk=entry.pk)
        _cancel_jobs(jobs_of(locked), (*OPEN_JOB_STATES, JobState.UNDECIDED))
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
        queued = _requeue_cancelled(locked)
        move(locked, EntryState.ACTIVE, reason="", is_out_of_series=False)
        missed_rounds = row.system == System.SWISS
        if queued or missed_rounds:
            reopen(row, pair=missed_rounds)
        message = (
            mention(locked.team) + f" was reinstated, with {counted(queued, 'pairing')} to play."
        )
        record(tournament=row, actor=actor, action=Action.REINSTATE, sentence=message)


def finish_if_complete(*, tournament: Tournament) -> bool:
    """Finish a started tournament if no job is left to pair or play.

    Return True if this call finished the tournament. Repeated calls change nothing. If every job
    has failed, there is nothing to rank, grade or release, so the tournament is paused instead.
    """
    with locked_tournament(tournament) as row:
        if not row.is_live or row.unpaired or row.jobs.filter(state__in=OPEN_JOB_STATES).exists():
            return False
        if _bracket_needs_work(row):
            return False
        left = row.jobs.filter(state=JobState.UNDECIDED).count()
        if left and not row.jobs.filter(state=JobState.DONE).exists():
            failed = row.jobs.filter(state=JobState.UNDECIDED).values_list("reason", flat=True)
            blockers.pause(row.pk, f"No pairing could be played. {failed[0]}")
            return False
        move(row, TournamentState.FINISHED, finished_at=timezone.now())
        undecided = f", with {counted(left, 'pairing')} awaiting a decision" if left else ""
        message = f"The tournament finished{undecided}."
        record(tournament=row, action=Action.FINISH, sentence=message)
        render_all(tournament=row)
        timeout_searches.queue(tournament=row)
    return True


def _requeue_cancelled(entry: Entry) -> int:
    """Requeue a reinstated team's cancelled jobs against active teams, and return their number."""
    still_in = entry.tournament.entries.filter(state=EntryState.ACTIVE)
    against = Q(first=entry, second__in=still_in) | Q(second=entry, first__in=still_in)
    jobs = Job.objects.filter(against, annulled="")
    reset_fields = {**UNPLAYED_FIELDS, "generation": F("generation") + 1}
    return move_all(jobs, [JobState.CANCELLED], JobState.WAITING, **reset_fields)


@contextmanager
def locked_tournament(tournament: Tournament) -> Iterator[Tournament]:
    """Lock the tournament in a transaction, yield its row, and update derived data on exit.

    When the block exits without an exception, the same transaction updates the tournament's stored
    totals, queues any rating update that is due, and notifies students of their final ranks once
    those are public. A knockout goes on if the change has affected its bracket.
    """
    with transaction.atomic():
        row = Tournament.objects.select_for_update().get(pk=tournament.pk)
        yield row
        if row.is_knockout:
            row.refresh_from_db()  # a nested block may have reopened it
            if _bracket_needs_work(row):
                reopen(row, pair=True)
        update_totals(row)
        notify_ranks(row)


def _bracket_needs_work(tournament: Tournament) -> bool:
    is_paired = tournament.state in STARTED_STATES and not tournament.unpaired
    return tournament.is_knockout and is_paired and knockout_work(tournament).is_due


def reject_if_cancelled(tournament: Tournament) -> None:
    if tournament.state == TournamentState.CANCELLED:
        raise IllegalTransition(what=str(tournament), old="cancelled", new="changed")


def jobs_of(entry: Entry) -> QuerySet[Job]:
    return Job.objects.filter(Q(first=entry) | Q(second=entry), tournament=entry.tournament_id)


def _cancel_jobs(jobs: QuerySet[Job], states: tuple[JobState, ...]) -> int:
    return move_all(jobs, states, JobState.CANCELLED, **STOPPED_FIELDS)


def reopen(tournament: Tournament, *, pair: bool = False) -> None:
    """Set the tournament back to running if it has finished.

    Pass `pair=True` if new pairings are needed, for example for a late entrant. This flags the
    tournament so that the jobs for those pairings are created later. Call this function inside
    `locked_tournament`.
    """
    if pair:
        tournament.unpaired += 1
        tournament.save(update_fields=["unpaired"])
    if tournament.state == TournamentState.FINISHED:
        move(tournament, TournamentState.RUNNING, finished_at=None)


def discard_matches(locked: Sequence[Job]) -> None:
    """Delete the matches, faults and GIFs of locked jobs, and release all of the jobs' files."""
    matches = Match.objects.filter(job__in=locked)
    release(Job.objects.filter(pk__in=[job.pk for job in locked]))
    release(Gif.objects.filter(match__job__in=locked))
    release(matches)
    Fault.objects.filter(match__job__in=locked).delete()
    matches.delete()
