"""What an instructor can do to a tournament that has started.

Every function locks the tournament first and its jobs after it, as `database.locks` says.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import datetime
from functools import partial
from typing import Any

from django.db import transaction
from django.db.models import F, Q, QuerySet
from django.utils import timezone

from tournament.core.errors import Refusal
from tournament.core.plurals import counted
from tournament.domain.accounts.models import User
from tournament.domain.agents import publishing
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.deadlines import active_extensions, earliest_open, format_moment
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import (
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
from tournament.domain.tournaments.previous_result import former
from tournament.domain.tournaments.states import (
    OPEN_JOB_STATES,
    EntryState,
    JobState,
    TournamentState,
)
from tournament.domain.tournaments.transitions import IllegalTransition, move, move_all
from tournament.pipeline.job_specs import with_new_seeds
from tournament.results.notices.results import tell_of_job, tell_places
from tournament.results.replays.services import draw_all
from tournament.results.totals import keep_totals

Actor = User | None

# The fields of a job that waits to be played for the first time (again).
FRESH: dict[str, Any] = {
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
    "score": 0,
    "representative": None,
    "hosts": [],
    "first_logs": "",
    "second_logs": "",
}
NO_REASON = "no reason was given."
STOPPED = {"owner": "", "lease_until": None, "progress": 0.0}


class ExtensionActive(Refusal, IllegalTransition):
    """Sources cannot be published, because a team could still copy them."""

    def __init__(self, sentence: str) -> None:
        Exception.__init__(self, sentence)


def pause(*, tournament: Tournament, actor: Actor) -> None:
    """No new job starts; those that are being played are finished and count."""
    with changing(tournament) as row:
        move(row, TournamentState.PAUSED)
        record(tournament=row, actor=actor, action="pause", sentence="Paused the tournament.")


def resume(*, tournament: Tournament, actor: Actor) -> None:
    with changing(tournament) as row:
        if row.state != TournamentState.PAUSED:
            raise IllegalTransition(what=str(row), old=row.state, new=TournamentState.RUNNING)
        move(row, TournamentState.RUNNING)
        record(tournament=row, actor=actor, action="resume", sentence="Resumed the tournament.")


def cancel(*, tournament: Tournament, actor: Actor, why: str = "") -> None:
    """Ends it for ever: open jobs are dropped, done ones stay to be looked at."""
    with changing(tournament) as row:
        move(row, TournamentState.CANCELLED, finished_at=timezone.now())
        dropped = _drop(row.jobs.all(), OPEN_JOB_STATES)
        detail = why or f"This left {counted(dropped, 'pairing')} unplayed."
        sentence = f"Cancelled the tournament. {detail}"
        record(tournament=row, actor=actor, action="cancel", sentence=sentence)


def show(
    *,
    tournament: Tournament,
    actor: Actor,
    shown_until: datetime | None = None,
    public_at: datetime | None = None,
) -> None:
    """Freezes the results from a moment on, or makes them HIDDEN; without one they are public."""
    with changing(tournament) as row:
        row.shown_until, row.public_at = shown_until, shown_until and public_at
        row.save(update_fields=["shown_until", "public_at"])
        clock = partial(format_moment, zone=row.course.zone)
        words = f"frozen from {clock(shown_until)}" if shown_until else "public"
        words = "hidden" if shown_until == HIDDEN else words
        until = f" until {clock(row.public_at)}" if row.public_at else ""
        record(
            tournament=row, actor=actor, action="show", sentence=f"Results are now {words}{until}."
        )


def publish(*, tournament: Tournament, actor: Actor, published: bool = True) -> None:
    """Gives everybody the sources of a finished tournament, or takes that back."""
    with transaction.atomic():
        row = Tournament.objects.select_for_update().get(pk=tournament.pk)
        if published and row.state != TournamentState.FINISHED:
            raise IllegalTransition(what=str(row), old=row.state, new="published")
        if published:
            refuse_during_extension(Tournament.objects.filter(pk=row.pk))
        agents = list(row.entries.filter(team__is_baseline=False).values_list("agent", flat=True))
        publishing.publish(agents=agents, published=published)
        sentence = "Published the source code." if published else "Made the source code private."
        record(tournament=row, actor=actor, action="publish", sentence=sentence)


def refuse_during_extension(tournaments: QuerySet[Tournament]) -> None:
    """Raise ExtensionActive if a team can still submit to one of these tournaments."""
    running = active_extensions().filter(
        tournament__in=tournaments.exclude(state=TournamentState.CANCELLED),
        until__gte=earliest_open(),
    )
    if last := running.order_by("until").last():
        ends = format_moment(last.until, last.tournament.course.zone)
        raise ExtensionActive(
            f"Nothing was published: {last.team} can submit to {last.tournament} until {ends} and"
            " could copy the code. Wait until the team's extension ends, or revoke it."
        )


def requeue(*, job: Job, actor: Actor, why: str = "", new_seeds: bool = False) -> None:
    """Plays a job again from its spec: what it had is forgotten, a finished tournament reopens.

    In the sandbox that gives the same result, unless with `new_seeds`; then it also counts again if
    it was annulled. `why` is a sentence for the list of events.
    """
    with changing(job.tournament) as row:
        if row.state == TournamentState.CANCELLED:
            raise IllegalTransition(what=str(row), old=row.state, new=TournamentState.RUNNING)
        locked = Job.objects.select_for_update().get(pk=job.pk)
        before = former(locked)
        Fault.objects.filter(match__job=locked).delete()
        Match.objects.filter(job=locked).delete()
        was = locked.get_state_display().lower()
        again = locked.generation + 1
        changes: dict[str, Any] = {"generation": again, "former": before}
        if new_seeds:
            changes["spec"] = with_new_seeds(locked.spec, row, f"{locked.key}#{again}")
        if new_seeds or locked.state == JobState.CANCELLED:
            changes["annulled"] = ""
        move(locked, JobState.WAITING, **FRESH, **changes)
        reopen(row)
        seeds = " with new seeds" if new_seeds else ""
        sentence = f"Requeued pairing {locked.key}{seeds} (previous status: {was}). {why}".rstrip()
        record(tournament=row, actor=actor, action="requeue", sentence=sentence, job=locked)


def requeue_all(entry: Entry, spec_of: Callable[[Job], dict[str, Any]]) -> None:
    """Gives all jobs of a team other specs, and forgets what they came to. Inside `changing`."""
    locked = list(_jobs_of(entry).select_for_update())
    for job in locked:
        job.spec = spec_of(job)
        job.save(update_fields=["spec"])
    Fault.objects.filter(match__job__in=locked).delete()
    Match.objects.filter(job__in=locked).delete()
    jobs = Job.objects.filter(pk__in=[job.pk for job in locked])
    move_all(jobs, set(JobState) - {JobState.WAITING}, JobState.WAITING, **FRESH)
    jobs.update(generation=F("generation") + 1, former=None, annulled="")
    out = list(entry.tournament.entries.exclude(state=EntryState.ACTIVE))
    _drop(jobs.filter(Q(first__in=out) | Q(second__in=out)), OPEN_JOB_STATES)


def unpair(entry: Entry) -> None:
    """Removes the jobs of a team of Swiss rounds; its opponents get byes. Inside `changing`."""
    locked = list(_jobs_of(entry).select_for_update())
    for job in locked:
        other = job.second if job.first_id == entry.pk else job.first
        if not (other.team.is_baseline or (job.one_sided and other.pk == job.second_id)):
            other.add_bye(job.round)
            other.save(update_fields=["byes"])
    entry.byes = []
    # One after the other, for the order of locks.
    Failure.objects.filter(job__in=locked).delete()
    AuditEvent.objects.filter(job__in=locked).update(job=None)
    Fault.objects.filter(match__job__in=locked).delete()
    Match.objects.filter(job__in=locked).delete()
    _jobs_of(entry).delete()


def play_afresh(*, job: Job, actor: Actor, why: str) -> None:
    """Like `requeue`, for a job that may be waiting: nothing computed for it so far is its result.

    A workunit of a master that is gone would otherwise be met again by the next one.
    """
    with changing(job.tournament) as row:
        locked = Job.objects.select_for_update().get(pk=job.pk)
        if locked.state != JobState.WAITING:
            return requeue(job=locked, actor=actor, why=why)
        locked.generation += 1
        locked.save(update_fields=["generation"])
        sentence = f"Restarted pairing {locked.key}. {why}"
        record(tournament=row, actor=actor, action="requeue", sentence=sentence, job=locked)


def drop(*, job: Job, actor: Actor, reason: str = "") -> None:
    """Decides that a job counts for nobody, whether it was played or no machine could do that.

    `reason` is for both teams.
    """
    reason = reason.strip()[:MAX_REASON] or NO_REASON
    with changing(job.tournament) as row:
        locked = Job.objects.select_for_update().get(pk=job.pk)
        if locked.state != JobState.DONE:
            if locked.state != JobState.UNDECIDED:
                raise IllegalTransition(what=str(locked), old=locked.state, new=JobState.CANCELLED)
            move(locked, JobState.CANCELLED, annulled=reason)
        else:
            refuse_after_cancel(row)
            locked.annulled = reason
            locked.save(update_fields=["annulled"])
        sentence = f"Annulled pairing {locked.key}: {reason}"
        record(tournament=row, actor=actor, action="drop", sentence=sentence, job=locked)
        tell_of_job(locked, f"The pairing was annulled and does not count: {reason}")


def count_again(*, job: Job, actor: Actor) -> None:
    """Takes it back that a played job counts for nobody."""
    with changing(job.tournament) as row:
        refuse_after_cancel(row)
        locked = Job.objects.select_for_update().get(pk=job.pk)
        if locked.state != JobState.DONE or not locked.annulled:
            raise IllegalTransition(what=str(locked), old=locked.state, new="restored")
        locked.annulled = ""
        locked.save(update_fields=["annulled"])
        sentence = f"Restored pairing {locked.key}."
        record(tournament=row, actor=actor, action="count", sentence=sentence, job=locked)
        tell_of_job(locked, "The pairing was restored and counts again.")


def take_out(*, entry: Entry, state: EntryState, reason: str, actor: Actor) -> None:
    """Withdraws or disqualifies a team: none of its jobs count any more, open ones are dropped."""
    with changing(entry.tournament) as row:
        refuse_after_cancel(row)
        locked = Entry.objects.select_related("team").get(pk=entry.pk)
        _drop(_jobs_of(locked), (*OPEN_JOB_STATES, JobState.UNDECIDED))
        move(locked, state, reason=reason[:MAX_REASON])
        word = EntryState(state).label.lower()
        sentence = f"{locked.team.name} was {word}" + (f": {reason}" if reason else ".")
        record(tournament=row, actor=actor, action=state, sentence=sentence)


def reinstate(*, entry: Entry, actor: Actor) -> None:
    """Takes a team back in: its done jobs count again, dropped ones are queued."""
    with changing(entry.tournament) as row:
        refuse_after_cancel(row)
        locked = Entry.objects.select_related("team").get(pk=entry.pk)
        queued = _queue_again(locked)
        move(locked, EntryState.ACTIVE, reason="")
        missed_rounds = row.system == System.SWISS
        if queued or missed_rounds:
            reopen(row, pair=missed_rounds)
        sentence = f"{locked.team.name} was reinstated, with {counted(queued, 'pairing')} to play."
        record(tournament=row, actor=actor, action="reinstate", sentence=sentence)


def finish_if_complete(*, tournament: Tournament) -> bool:
    """Finishes a started tournament that has no open jobs; calling it again changes nothing."""
    with changing(tournament) as row:
        if not row.is_live or row.unpaired or row.jobs.filter(state__in=OPEN_JOB_STATES).exists():
            return False
        move(row, TournamentState.FINISHED, finished_at=timezone.now())
        left = row.jobs.filter(state=JobState.UNDECIDED).count()
        undecided = f", with {counted(left, 'pairing')} awaiting a decision" if left else ""
        sentence = f"The tournament finished{undecided}."
        record(tournament=row, action="finish", sentence=sentence)
        draw_all(tournament=row)
    return True


def _queue_again(entry: Entry) -> int:
    """Queues the dropped jobs of a team that comes back, against teams that are still in."""
    still_in = entry.tournament.entries.filter(state=EntryState.ACTIVE)
    against = Q(first=entry, second__in=still_in) | Q(second=entry, first__in=still_in)
    jobs = Job.objects.filter(against, annulled="")
    anew = {**FRESH, "generation": F("generation") + 1}
    return move_all(jobs, [JobState.CANCELLED], JobState.WAITING, **anew)


@contextmanager
def changing(tournament: Tournament) -> Iterator[Tournament]:
    """A transaction with the tournament locked; at its end, what it comes to is kept and told."""
    with transaction.atomic():
        row = Tournament.objects.select_for_update().get(pk=tournament.pk)
        yield row
        keep_totals(row)
        tell_places(row)


def refuse_after_cancel(tournament: Tournament) -> None:
    if tournament.state == TournamentState.CANCELLED:
        raise IllegalTransition(what=str(tournament), old="cancelled", new="changed")


def _jobs_of(entry: Entry) -> QuerySet[Job]:
    return Job.objects.filter(Q(first=entry) | Q(second=entry), tournament=entry.tournament_id)


def _drop(jobs: QuerySet[Job], states: tuple[JobState, ...]) -> int:
    return move_all(jobs, states, JobState.CANCELLED, **STOPPED)


def reopen(tournament: Tournament, *, pair: bool = False) -> None:
    """A finished one runs again; with `pair` it looks for jobs that it lacks. Inside `changing`."""
    if pair:
        tournament.unpaired += 1
        tournament.save(update_fields=["unpaired"])
    if tournament.state == TournamentState.FINISHED:
        move(tournament, TournamentState.RUNNING, finished_at=None)
