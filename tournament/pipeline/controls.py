"""Changes to a started tournament as a whole, such as pausing or finishing it.

`job_controls` and `entry_controls` change its jobs and entries. All three lock the tournament
first, as `core.database.locks` requires.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime
from functools import partial

from django.db import transaction
from django.db.models import QuerySet
from django.utils import timezone

from tournament.core.errors import Refusal
from tournament.core.obstacles import Confirmed, require_confirmed
from tournament.core.plurals import counted
from tournament.domain.accounts.models import User
from tournament.domain.agents import publishing
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.deadlines import format_moment
from tournament.domain.tournaments.late_code import late_code_in
from tournament.domain.tournaments.models import (
    HIDDEN,
    Job,
    Tournament,
)
from tournament.domain.tournaments.states import (
    ENTERED,
    OPEN_JOB_STATES,
    STARTED_STATES,
    JobState,
    TournamentState,
)
from tournament.domain.tournaments.transitions import IllegalTransition, move, move_all
from tournament.pipeline import blockers, timeout_searches
from tournament.pipeline.knockout_work import knockout_work
from tournament.pipeline.release_guard import release_obstacles
from tournament.results.notices.result_notifications import notify_ranks
from tournament.results.replays.gif_rendering import render_all
from tournament.results.totals import update_totals

Actor = User | None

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
        move(row, TournamentState.CANCELLED, finished_at=timezone.now(), waits_for=None)
        dropped = cancel_jobs(row.jobs.all(), OPEN_JOB_STATES)
        detail = why or f"This left {counted(dropped, 'pairing')} unplayed."
        message = f"Cancelled the tournament. {detail}"
        record(tournament=row, actor=actor, action=Action.CANCEL, sentence=message)


def set_visibility(
    *,
    tournament: Tournament,
    actor: Actor,
    shown_until: datetime | None = None,
    public_at: datetime | None = None,
    confirmed: Confirmed = False,
) -> None:
    """Set which of the tournament's results the public can see.

    Results after `shown_until` are hidden, which is called freezing. None shows all results, and
    `HIDDEN` hides all. Hidden results become public at `public_at`, if it is given.

    Raises Unconfirmed if this would show hidden results despite `release_obstacles`.
    """
    with locked_tournament(tournament) as row:
        if row.visibility.would_show_more(shown_until):
            require_confirmed(release_obstacles([row]), confirmed)
        row.shown_until, row.public_at = shown_until, shown_until and public_at
        row.waits_for = None if row.started_at else row.waits_for
        row.hides_if_graded = False
        row.save(update_fields=["shown_until", "public_at", "waits_for", "hides_if_graded"])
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
        entries = row.entries.filter(ENTERED, team__is_baseline=False)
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


@contextmanager
def locked_tournament(tournament: Tournament) -> Iterator[Tournament]:
    """Lock the tournament in a transaction, yield its row, and update derived data on exit.

    Unless the block raises, the transaction then updates the totals, queues any rating update,
    notifies students of their public final ranks, and resumes a knockout whose bracket changed.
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


def cancel_jobs(jobs: QuerySet[Job], states: tuple[JobState, ...]) -> int:
    return move_all(jobs, states, JobState.CANCELLED, **STOPPED_FIELDS)


def reopen(tournament: Tournament, *, pair: bool = False) -> None:
    """Set a finished tournament back to running. Call this inside `locked_tournament`.

    Pass `pair=True` to have new pairings created later, for example for a late entrant.
    """
    if pair:
        tournament.unpaired += 1
        tournament.save(update_fields=["unpaired"])
    if tournament.state == TournamentState.FINISHED:
        move(tournament, TournamentState.RUNNING, finished_at=None)
