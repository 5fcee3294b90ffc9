"""The scheduling of trial matches, which give each accepted submission a level.

Only one trial match runs at a time across the site, so trials never keep more than one worker from
other work. They yield to checks, but not to tournaments. After each match, the trial that has used
the least time is next, so neither a long queue nor a slow team delays a first result for long.
An interrupted match starts again later.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from contextlib import suppress
from datetime import timedelta
from typing import Any

from django.conf import settings
from django.db.models import Case, Exists, F, OuterRef, Q, QuerySet, When
from django.utils import timezone

from pacman_engine.match.game import Game
from pacman_engine.match.log import LogDoc
from pacman_engine.match.replay import Replay
from pacman_engine.teams.diagnosis.native_only import imports, may_use
from pacman_engine.teams.faults import Side
from pacman_engine.teams.upload.archive import TeamArchive, read_archive
from pacman_engine.trials.plan import Document, game_document, next_match, with_result
from pymw_bridge.interpreter.timers import wall_timer
from tournament.core.background import work
from tournament.core.files import store
from tournament.core.sandbox_backends import current_image_or_none, disallowed_reason, request_numpy
from tournament.core.sanitize import plain_document
from tournament.domain.agents.models import Agent, Check, Trial
from tournament.domain.agents.states import AgentState
from tournament.domain.games.selectors import load_game
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import TournamentState

from .trial_ladder import next_trial

KIND = "trials"
NICE = 10
MAX_CHECK_WAIT = timedelta(seconds=2)
"""The time after which a queued check has clearly found no free worker, and interrupts a match."""
MAX_FIRST_MATCH_WAIT = timedelta(seconds=45)
"""The time for which a new trial waits for another trial's match, before it interrupts the match.

Each trial interrupts at most once, and never during another trial's `HEAD_START`. A team whose
matches take longer than that finishes them when no submission arrives.
"""
HEAD_START = 120.0
"""The seconds that do not count against a trial while it has no level yet.

They are limited, because a team that thinks for a second per move would hold up all other trials.
"""


class Preempted(Exception):
    """Low-priority work was interrupted by other work and will be restarted later."""


def queue(*, agent: Agent) -> None:
    """Queue the trial matches. Call `wake_next` after the transaction has committed."""
    Trial.objects.create(agent=agent, report=next_trial(agent.team))


def startable_trials(waiting: QuerySet[Trial]) -> QuerySet[Trial]:
    """Return the `waiting` trials that may play now, in the order of their turns."""
    return waiting.none() if _running() else _in_turn(waiting)


def wake_next() -> None:
    """Wake a worker for the trial whose turn it is, if one can start."""
    waiting = Trial.objects.filter(state=work.WorkState.QUEUED)
    for pk in startable_trials(waiting).values_list("pk", flat=True)[:1]:
        work.wake(KIND, pk)


def is_tournament_running() -> bool:
    return Tournament.objects.filter(state=TournamentState.RUNNING).exists()


def is_superseded(agent: Agent) -> bool:
    """Return True if the team has a newer accepted submission, whose trial has priority."""
    return _newer(agent.team_id, agent.version).exists()


def run_trial(trial: Trial) -> None:
    """Play the trial's next match if it is this trial's turn, and then pass the turn on."""
    match = next_match(trial.report)
    if match is None or disallowed_reason(_backend(trial)):
        work.finish(trial)
    elif _has_turn(trial):
        _take_turn(trial, match)
    else:
        work.postpone(trial)
    wake_next()


def _newer(team: int | OuterRef, version: int | OuterRef) -> QuerySet[Agent]:
    return Agent.objects.filter(team=team, version__gt=version, state=AgentState.READY)


def _in_turn(trials: QuerySet[Trial]) -> QuerySet[Trial]:
    """Order trials by priority. Those of replaced submissions are last, even after tournaments."""
    if is_check_waiting(timedelta(0)):
        return trials.none()
    seconds = F("worker_seconds") - Case(When(level__isnull=True, then=HEAD_START), default=0.0)
    ordered = trials.order_by(_is_replaced(), seconds, "pk")
    return ordered.exclude(_is_replaced()) if is_tournament_running() else ordered


def _is_replaced() -> Exists:
    return Exists(_newer(OuterRef("agent__team"), OuterRef("agent__version")))


def _has_turn(trial: Trial) -> bool:
    if any(work.started_before(other, trial) for other in _running()):
        return False
    candidates = Trial.objects.filter(Q(state=work.WorkState.QUEUED) | Q(pk=trial.pk))
    return _in_turn(candidates).values_list("pk", flat=True).first() == trial.pk


def is_check_waiting(at_least: timedelta) -> bool:
    """Return True if a check needs a worker. One that waits for numpy has been started before."""
    waiting = Check.objects.filter(
        state=work.WorkState.QUEUED, started_at=None, created_at__lte=timezone.now() - at_least
    )
    return waiting.exists() and not work.is_backing_off(Check)


def _is_new_trial_waiting(at_least: timedelta) -> bool:
    waiting = Trial.objects.filter(
        state=work.WorkState.QUEUED, worker_seconds=0, created_at__lte=timezone.now() - at_least
    )
    return waiting.exclude(_is_replaced()).exists()


def _take_turn(trial: Trial, match: Document) -> None:
    teams = [_archive(trial.agent)]
    if "submission" in match:
        teams.append(_archive(Agent.objects.get(pk=match["submission"])))
    game = load_game(game_document(trial.report))
    # After an upgrade, a team would forfeit until the image with numpy has been rebuilt.
    uses_numpy = _backend(trial) == "wasm" and any(
        imports(team, "numpy", game.library) for team in teams
    )
    if uses_numpy and request_numpy():
        work.back_off(trial, "The server is setting up numpy.")
        return
    report, elapsed = trial.report, wall_timer()
    with suppress(Preempted):
        report = with_result(report, plain_document(_play(trial, match, game, *teams)))
    release = work.postpone if next_match(report) else work.finish
    seconds = trial.worker_seconds + elapsed()
    release(trial, report=report, level=report.get("level"), worker_seconds=seconds)


def _play(
    trial: Trial,
    match: Document,
    game: Game,
    archive: TeamArchive,
    opponent: TeamArchive | None = None,
) -> Document:
    # Imported late, because every process loads this module but only workers need the game engine.
    from pacman_engine.trials.matches import play

    backend, started = _backend(trial), timezone.now()

    def watch(share: float) -> None:
        elapsed = timezone.now() - started
        is_ahead = not trial.level and trial.worker_seconds + elapsed.total_seconds() < HEAD_START
        is_long = elapsed >= MAX_FIRST_MATCH_WAIT and not is_ahead
        if is_check_waiting(MAX_CHECK_WAIT) or (
            is_long and _is_new_trial_waiting(MAX_FIRST_MATCH_WAIT)
        ):
            raise Preempted

    needs_numpy = any(may_use(team, "numpy", game.library) for team in (archive, opponent) if team)
    return play(
        match,
        archive,
        backend=backend,
        opponent=opponent,
        image=current_image_or_none(numpy=needs_numpy) if backend == "wasm" else None,
        game=game,
        nice=NICE,
        watch=watch,
        keep=_store_match_files,
    )


def _archive(agent: Agent) -> TeamArchive:
    return read_archive(store.path(agent.sha256))


def _store_match_files(replay: Replay, logs: Mapping[Side, LogDoc]) -> dict[str, Any]:
    """Store a match's replay and logs for the viewer, and return their SHA-256 digests."""

    def put(document: object) -> str:
        return store.put(json.dumps(document).encode(), compress=True)

    return {"replay": put(replay), "logs": {str(side): put([log]) for side, log in logs.items()}}


def _backend(trial: Trial) -> str:
    """Return the first backend that the check's report lists, or else the site's default."""
    return str((trial.agent.check_row.report.get("plays_in") or [settings.SANDBOX])[0])


def _running() -> list[Trial]:
    """Return the trials that a live background worker is playing."""
    running = Trial.objects.filter(state=work.WorkState.RUNNING).defer("report")
    return [trial for trial in running if not work.is_abandoned(trial)]
