"""What an instructor can do to a tournament that has started.

Every function locks the tournament first and its jobs after it, as `database.locks` says.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from django.db import transaction
from django.db.models import F, Q, QuerySet
from django.utils import timezone

from tournament.accounts.models import User
from tournament.agents.services import publishing
from tournament.replays.services import draw_all
from tournament.standings.keeping import keep_totals
from tournament.tournaments.audit import record
from tournament.tournaments.models import Entry, Fault, Job, Match, Tournament
from tournament.tournaments.planning.specs import with_new_seeds
from tournament.tournaments.played_before import former
from tournament.tournaments.states import (
    OPEN_JOB_STATES,
    EntryState,
    JobState,
    TournamentState,
)
from tournament.tournaments.transitions import IllegalTransition, move, move_all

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
MAX_REASON = 200
NO_REASON = "an instructor decided so."
STOPPED = {"owner": "", "lease_until": None, "progress": 0.0}


def pause(*, tournament: Tournament, actor: Actor) -> None:
    """No new job starts; those that are being played are finished and count."""
    with _changing(tournament) as row:
        move(row, TournamentState.PAUSED)
        record(tournament=row, actor=actor, action="pause", sentence="Paused.")


def resume(*, tournament: Tournament, actor: Actor) -> None:
    with _changing(tournament) as row:
        if row.state != TournamentState.PAUSED:
            raise IllegalTransition(what=str(row), old=row.state, new=TournamentState.RUNNING)
        move(row, TournamentState.RUNNING)
        record(tournament=row, actor=actor, action="resume", sentence="Resumed.")


def cancel(*, tournament: Tournament, actor: Actor) -> None:
    """Ends it for ever: open jobs are dropped, done ones stay to be looked at."""
    with _changing(tournament) as row:
        move(row, TournamentState.CANCELLED, finished_at=timezone.now())
        dropped = _drop(row.jobs.all(), OPEN_JOB_STATES)
        sentence = f"Cancelled; {dropped} jobs were not played."
        record(tournament=row, actor=actor, action="cancel", sentence=sentence)


def publish(*, tournament: Tournament, actor: Actor, published: bool = True) -> None:
    """Gives everybody the sources of a finished tournament, or takes that back."""
    with transaction.atomic():
        row = Tournament.objects.select_for_update().get(pk=tournament.pk)
        if published and row.state != TournamentState.FINISHED:
            raise IllegalTransition(what=str(row), old=row.state, new="published")
        agents = list(row.entries.filter(team__is_baseline=False).values_list("agent", flat=True))
        publishing.publish(agents=agents, published=published)
        sentence = "Published the sources." if published else "Made the sources private again."
        record(tournament=row, actor=actor, action="publish", sentence=sentence)


def requeue(*, job: Job, actor: Actor, why: str = "", new_seeds: bool = False) -> None:
    """Plays a job again from its spec: what it had is forgotten, a finished tournament reopens.

    In the sandbox that gives the same result, unless with `new_seeds`; then it also counts again if
    it was annulled. `why` is a sentence for the list of events.
    """
    with _changing(job.tournament) as row:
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
        _reopen(row)
        seeds = " with new seeds" if new_seeds else ""
        sentence = f"Put {locked.key} back into the queue{seeds} (it was: {was}). {why}".rstrip()
        record(tournament=row, actor=actor, action="requeue", sentence=sentence, job=locked)


def play_afresh(*, job: Job, actor: Actor, why: str) -> None:
    """Like `requeue`, for a job that may be waiting: nothing computed for it so far is its result.

    A workunit of a master that is gone would otherwise be met again by the next one.
    """
    with _changing(job.tournament) as row:
        locked = Job.objects.select_for_update().get(pk=job.pk)
        if locked.state != JobState.WAITING:
            return requeue(job=locked, actor=actor, why=why)
        locked.generation += 1
        locked.save(update_fields=["generation"])
        sentence = f"{locked.key} begins again. {why}"
        record(tournament=row, actor=actor, action="requeue", sentence=sentence, job=locked)


def drop(*, job: Job, actor: Actor, reason: str = "") -> None:
    """Decides that a job counts for nobody, whether it was played or no machine could do that.

    `reason` is for both teams.
    """
    reason = reason.strip()[:MAX_REASON] or NO_REASON
    with _changing(job.tournament) as row:
        locked = Job.objects.select_for_update().get(pk=job.pk)
        if locked.state != JobState.DONE:
            if locked.state != JobState.UNDECIDED:
                raise IllegalTransition(what=str(locked), old=locked.state, new=JobState.CANCELLED)
            move(locked, JobState.CANCELLED, annulled=reason)
        else:
            _refuse_after_cancel(row)
            locked.annulled = reason
            locked.save(update_fields=["annulled"])
        sentence = f"Decided that {locked.key} counts for nobody: {reason}"
        record(tournament=row, actor=actor, action="drop", sentence=sentence, job=locked)


def count_again(*, job: Job, actor: Actor) -> None:
    """Takes it back that a played job counts for nobody."""
    with _changing(job.tournament) as row:
        _refuse_after_cancel(row)
        locked = Job.objects.select_for_update().get(pk=job.pk)
        if locked.state != JobState.DONE or not locked.annulled:
            raise IllegalTransition(what=str(locked), old=locked.state, new="counted again")
        locked.annulled = ""
        locked.save(update_fields=["annulled"])
        sentence = f"Decided that {locked.key} counts again."
        record(tournament=row, actor=actor, action="count", sentence=sentence, job=locked)


def take_out(*, entry: Entry, state: EntryState, reason: str, actor: Actor) -> None:
    """Withdraws or disqualifies a team: none of its jobs count any more, open ones are dropped."""
    with _changing(entry.tournament) as row:
        _refuse_after_cancel(row)
        locked = Entry.objects.select_related("team").get(pk=entry.pk)
        _drop(_jobs_of(locked), (*OPEN_JOB_STATES, JobState.UNDECIDED))
        move(locked, state, reason=reason[:MAX_REASON])
        word = EntryState(state).label.lower()
        sentence = f"{locked.team.name} was {word}" + (f": {reason}" if reason else ".")
        record(tournament=row, actor=actor, action=state, sentence=sentence)


def reinstate(*, entry: Entry, actor: Actor) -> None:
    """Takes a team back in: its done jobs count again, dropped ones are queued."""
    with _changing(entry.tournament) as row:
        _refuse_after_cancel(row)
        locked = Entry.objects.select_related("team").get(pk=entry.pk)
        queued = _queue_again(locked)
        move(locked, EntryState.ACTIVE, reason="")
        if queued:
            _reopen(row)
        sentence = f"{locked.team.name} was taken back in; {queued} jobs were queued."
        record(tournament=row, actor=actor, action="reinstate", sentence=sentence)


def finish_if_complete(*, tournament: Tournament) -> bool:
    """Finishes a started tournament that has no open jobs; calling it again changes nothing."""
    with _changing(tournament) as row:
        if not row.is_live or row.jobs.filter(state__in=OPEN_JOB_STATES).exists():
            return False
        move(row, TournamentState.FINISHED, finished_at=timezone.now())
        left = row.jobs.filter(state=JobState.UNDECIDED).count()
        sentence = f"Finished; {left} jobs need a decision." if left else "Finished."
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
def _changing(tournament: Tournament) -> Iterator[Tournament]:
    """A transaction with the tournament locked; at its end, what it comes to is kept anew."""
    with transaction.atomic():
        row = Tournament.objects.select_for_update().get(pk=tournament.pk)
        yield row
        keep_totals(row)


def _refuse_after_cancel(tournament: Tournament) -> None:
    if tournament.state == TournamentState.CANCELLED:
        raise IllegalTransition(what=str(tournament), old="cancelled", new="changed")


def _jobs_of(entry: Entry) -> QuerySet[Job]:
    return Job.objects.filter(Q(first=entry) | Q(second=entry), tournament=entry.tournament_id)


def _drop(jobs: QuerySet[Job], states: tuple[JobState, ...]) -> int:
    return move_all(jobs, states, JobState.CANCELLED, **STOPPED)


def _reopen(tournament: Tournament) -> None:
    if tournament.state == TournamentState.FINISHED:
        move(tournament, TournamentState.RUNNING, finished_at=None)
