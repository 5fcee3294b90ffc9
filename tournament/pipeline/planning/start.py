"""Starting a tournament, which fixes everything that determines its results.

A start waits for the checks of submissions that arrived on time, and for what `start_guard` finds.
The master process periodically looks whether the wait is over, so the wait survives restarts.
"""

from __future__ import annotations

import logging
from collections.abc import Callable
from contextlib import suppress
from dataclasses import asdict
from datetime import timedelta
from functools import partial
from typing import NamedTuple

from django.db import transaction
from django.db.models import QuerySet
from django.utils import timezone

from pymw_bridge.interpreter.errors import InterpreterError
from tournament.core.database.transactions import retried
from tournament.core.failures.causes import cause_of
from tournament.core.http.arrival_time import arrival_time
from tournament.core.obstacles import Confirmed, Obstacle, Unconfirmed, require_confirmed
from tournament.core.plurals import counted
from tournament.core.sentences import (
    mention,
)
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent
from tournament.domain.games.selectors import game_of
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.entrants import (
    Entrant,
    awaited_agents,
    has_check_error,
    removals_from_series,
)
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.domain.tournaments.transitions import IllegalTransition, check_transition, move
from tournament.pipeline import controls, waits
from tournament.pipeline.errors import AWAITING_TEAMS, CannotStart, ConcurrentChange
from tournament.pipeline.job_specs import layouts_of
from tournament.pipeline.planning import accommodations
from tournament.pipeline.planning.entries import create_entries, record_participants
from tournament.pipeline.planning.extra_hours import follow_deadline, recalculate_extensions
from tournament.pipeline.planning.job_creation import add_jobs
from tournament.pipeline.planning.pairing import assign_groups
from tournament.pipeline.planning.pinned_versions import Pins, pins_for
from tournament.pipeline.planning.start_guard import OPEN_DEADLINE, clock_obstacles, start_obstacles
from tournament.pipeline.planning.start_plan import Plan, plan_of
from tournament.pipeline.submissions.uploads_during_start import stored_count

log = logging.getLogger(__name__)

Actor = User | None
# The fields that a start plan depends on. They must be unchanged when the start is committed.
PLANNED_FIELDS = ("state", "all_ready", "rules", "limits", "backend", "layouts", "length", "rounds",
            "submissions_close_at", "start_asked_at", "secret", "system", "group_size",
            "finalists", "baselines", "seeded_from", "top", "third_place",
            "late_until", "library")  # fmt: skip
MAX_ATTEMPTS = 5
"""Maximum number of attempts to start a tournament.

A concurrently stored submission forces a new attempt.
"""
SUPERSEDED = "This extra time had no effect, because the tournament's deadline was later."
_NOT_WAITING = {"waits_for": None, "confirmed": None}
AUTO_START_TIMEOUT = timedelta(hours=1)
"""Maximum time that the automatic start of an ungraded tournament waits for upload checks."""


def start_tournament(
    *, tournament: Tournament, actor: Actor, wait: bool = True, confirmed: Confirmed = False
) -> Tournament:
    """Start a tournament by fixing one submission per team and creating the jobs.

    If an on-time submission is still being checked, or other work of the site is pending, the
    tournament waits and starts automatically afterwards. With `wait=False` it starts without that.
    If job creation is interrupted, the master process completes it.

    Raise CannotStart if the tournament cannot start, Unconfirmed for obstacles that are not
    `confirmed`, or IllegalTransition if it has already started or was cancelled.
    """
    return _start(tournament, _Request(actor, wait, confirmed))


class _Request(NamedTuple):
    """`wait` is None for the master process, which may give up on an upload's check."""

    actor: Actor = None
    wait: bool | None = None
    confirmed: Confirmed = False


class _OutdatedPlan(Exception):
    """An on-time submission arrived or a team left the series after the plan chose the entrants."""


def _start(tournament: Tournament, request: _Request) -> Tournament:
    check_transition(tournament, TournamentState.RUNNING)
    for _ in range(MAX_ATTEMPTS):
        with suppress(_OutdatedPlan):
            return _try_to_start(tournament, request)
    raise ConcurrentChange


def _try_to_start(tournament: Tournament, request: _Request) -> Tournament:
    until = deadlines.cutoff(tournament) or timezone.now()
    count = partial(stored_count, tournament.course_id, until)
    seen = count()
    plan = plan_of(tournament)
    unchecked = [entrant.other for entrant in plan.awaited if entrant.other]
    is_clock = request.wait is None
    must_wait = _must_wait(tournament, unchecked) if is_clock else request.wait and unchecked
    if problem := plan.problem if must_wait else plan.problem_now:
        raise CannotStart(problem)
    obstacles = start_obstacles(tournament, plan)
    doubts = [one for one in obstacles if is_clock or not one.is_pending]
    require_confirmed(doubts, request.confirmed)
    library = _library(tournament)
    pins = _pins(tournament, plan, library)
    layouts_of(tournament)
    if must_wait or (request.wait and doubts != obstacles):
        return _wait_for_checks(tournament, plan, request.actor, [one.key for one in doubts])
    started = _commit_start(
        tournament,
        plan,
        {"library": library, **asdict(pins)},
        request.actor,
        overruled=doubts,
        is_current=lambda: count() == seen,
    )
    retried(partial(add_jobs, started))
    started.refresh_from_db()
    return started


def drafts_due_to_start() -> QuerySet[Tournament]:
    """Return the drafts that are set to start automatically and whose deadline has passed."""
    drafts = Tournament.objects.filter(state=TournamentState.DRAFT, starts_itself=True)
    return drafts.filter(submissions_close_at__lt=deadlines.earliest_open() - deadlines.GRACE)


@transaction.atomic
def request_auto_start(tournament: Tournament) -> None:
    """Mark a draft as starting if it is due. `start_ready_tournaments` completes the start."""
    for draft in drafts_due_to_start().select_for_update().filter(pk=tournament.pk):
        move(
            draft, TournamentState.STARTING, start_asked_at=timezone.now(), library=_library(draft)
        )
        record(tournament=draft, action=Action.WAIT, sentence="The submission deadline passed.")


def revert_to_draft(*, tournament: Tournament, actor: Actor, why: str = "") -> None:
    """Turn a tournament that is waiting to start back into a draft.

    If the start failed, pass the reason as `why`, for the activity log.
    """
    with transaction.atomic():
        row = Tournament.objects.select_for_update().get(pk=tournament.pk)
        if row.state != TournamentState.STARTING:
            raise IllegalTransition(what=str(row), old=row.state, new=TournamentState.DRAFT)
        fields = {"start_asked_at": None, "starts_itself": False, "library": ""}
        move(row, TournamentState.DRAFT, **fields, **_NOT_WAITING)
        message = "The tournament could not start. " + why if why else "Reverted to draft."
        action = Action.START_FAILED if why else Action.REVERT_TO_DRAFT
        event = record(tournament=row, actor=actor, action=action, sentence=message)
        follow_deadline(row)
        if why:
            waits.tell_staff(row, f"failed-{event.pk}", event.sentence, needs_them=True)


def ready_to_start() -> list[Tournament]:
    """Return the starting tournaments that wait for no check and no obstacle, oldest first."""
    waiting = _starting().filter(waits_for__isnull=True)
    return [
        tournament
        for tournament in waiting.order_by("pk")
        if not _must_wait(tournament, awaited_agents(tournament))
    ]


def held_back() -> QuerySet[Tournament]:
    """Return the starting tournaments that wait for obstacles."""
    return _starting().filter(waits_for__isnull=False).order_by("pk")


def review_wait(tournament: Tournament) -> None:
    """Update what a starting tournament waits for. Without obstacles, it is ready to start."""
    waits.wait_for(tournament, clock_obstacles(tournament, plan_of(tournament)))


def _starting() -> QuerySet[Tournament]:
    return Tournament.objects.filter(state=TournamentState.STARTING)


def _must_wait(tournament: Tournament, agents: list[Agent]) -> bool:
    if not tournament.starts_itself:
        return bool(agents)
    return _is_within_timeout(tournament) and not all(map(has_check_error, agents))


def _is_within_timeout(tournament: Tournament) -> bool:
    asked = tournament.start_asked_at
    return (
        tournament.starts_itself
        and asked is not None
        and timezone.now() < asked + AUTO_START_TIMEOUT
    )


def start_ready_tournaments() -> None:
    """Start every tournament that has finished waiting for upload checks.

    Safe to call at any time, even from several processes at once. A tournament keeps waiting while
    `start_guard` has an obstacle. One that cannot start without an edit reverts to a draft, or is
    cancelled if it is a run with too few teams. Either way, staff are told why. An error of the
    site, such as a full disk, is raised instead, and the tournament keeps waiting.
    """
    for tournament in ready_to_start():
        try:
            _start(tournament, _Request(confirmed=tournament.confirmed or False))
        except ConcurrentChange, IllegalTransition:
            log.info("%s changed while it was starting; retrying", tournament)
        except Unconfirmed as refusal:
            waits.wait_for(tournament, refusal.obstacles)
        except CannotStart as problem:
            if obstacles := clock_obstacles(tournament, plan_of(tournament)):
                waits.wait_for(tournament, obstacles)
            else:
                _abandon_start(tournament, str(problem))
        except Exception as error:
            if cause_of(error):
                raise
            log.exception("Could not start %s", tournament)
            _abandon_start(
                tournament,
                f"A server error occurred ({type(error).__name__}). The site's operator can find"
                " the details in the master process's log.",
            )


def _abandon_start(tournament: Tournament, why: str) -> None:
    with suppress(IllegalTransition):  # somebody else has already changed its state
        if tournament.night and why in AWAITING_TEAMS:
            with transaction.atomic():
                controls.cancel(tournament=tournament, actor=None, why=why)
                text = f"The run was cancelled. {why}"
                waits.tell_staff(tournament, "cancelled", text, needs_them=False)
        else:
            revert_to_draft(tournament=tournament, actor=None, why=why)


def has_pending_start() -> bool:
    """Return True if a tournament is waiting for upload checks and will start by itself."""
    waiting = _starting().filter(waits_for__isnull=True)
    return any(
        tournament.starts_itself or not any(map(has_check_error, awaited_agents(tournament)))
        for tournament in waiting
    )


def _library(tournament: Tournament) -> str:
    """Return the hash of the tournament's library if it is starting, or else of the course's."""
    is_fixed = tournament.state == TournamentState.STARTING
    return tournament.library if is_fixed else game_of(tournament.course_id).library


def _pins(tournament: Tournament, plan: Plan, library: str) -> Pins:
    try:
        return pins_for(tournament.backend, plan.agents, library)
    except InterpreterError as error:
        raise CannotStart(str(error)) from error


def _wait_for_checks(
    tournament: Tournament, plan: Plan, actor: Actor, confirmed: list[str]
) -> Tournament:
    with transaction.atomic():
        row = _lock_if_unchanged(tournament)
        if row.state == TournamentState.STARTING:
            row.confirmed, row.waits_for = confirmed, None
            row.save(update_fields=["confirmed", "waits_for"])
            return row
        fields = {"start_asked_at": arrival_time(), "library": _library(row)}
        move(row, TournamentState.STARTING, confirmed=confirmed, **fields)
        message = "Asked to start the tournament."
        for entrant in plan.awaited:
            message += " Waiting for the checks of " if entrant is plan.awaited[0] else ", "
            message += mention(entrant.team) + f" v{entrant.other and entrant.other.version}"
        message += "." * bool(plan.awaited)
        record(tournament=row, actor=actor, action=Action.WAIT, sentence=message)
    return row


def _commit_start(
    tournament: Tournament,
    plan: Plan,
    pinned: dict[str, str],
    actor: Actor,
    *,
    overruled: list[Obstacle],
    is_current: Callable[[], bool],
) -> Tournament:
    groups = assign_groups(tournament, [agent.team for agent in plan.agents])
    with transaction.atomic():
        draft = _lock_if_unchanged(tournament)
        removed = removals_from_series(draft).filter(team__in=[one.team for one in plan.agents])
        if not is_current() or removed.exists():
            raise _OutdatedPlan
        if draft.submissions_close_at:
            accommodations.apply(draft)
        fields = {"started_at": timezone.now(), "unpaired": plan.jobs, **pinned, **_NOT_WAITING}
        move(draft, TournamentState.RUNNING, **fields)
        if draft.submissions_close_at is None:
            recalculate_extensions(draft)
        _close_superseded_extensions(draft)
        entries = create_entries(draft, plan, groups)
        for entrant in plan.entrants:
            if entrant.other is not None:
                record(
                    tournament=draft,
                    action=Action.SKIPPED_SUBMISSION,
                    sentence=_skipped_submission_message(entrant),
                )
        doubts = (one.cause for one in overruled if one.key != OPEN_DEADLINE)
        for warning in (*plan.seeding.warnings, *doubts):
            record(tournament=draft, action=Action.SEEDING, sentence=warning)
        message = f"Started with {len(plan.agents)} teams and {counted(plan.jobs, 'pairing')}."
        record(tournament=draft, actor=actor, action=Action.START, sentence=message)
        record_participants(entries)
    return draft


def _close_superseded_extensions(tournament: Tournament) -> None:
    """Close the extensions that end before the tournament's common deadline.

    If left open, they could replace a team's on-time submission with an older one.
    """
    earlier = tournament.extensions.filter(until__lt=deadlines.common_deadline(tournament))
    earlier.update(outcome=SUPERSEDED)


def _lock_if_unchanged(tournament: Tournament) -> Tournament:
    """Lock the row. Raises ConcurrentChange if it has changed since the start was planned."""
    row = Tournament.objects.select_for_update().get(pk=tournament.pk)
    if any(getattr(row, name) != getattr(tournament, name) for name in PLANNED_FIELDS):
        raise ConcurrentChange
    return row


def _skipped_submission_message(entrant: Entrant) -> str:
    plays = f"entered with v{entrant.agent.version}" if entrant.agent else "was left out"
    return mention(entrant.team) + f" {plays}: {entrant.explanation}."
