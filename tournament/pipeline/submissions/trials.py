"""Full-length trial matches for a new submission, run as low-priority background work.

A worker plays one match at a time, stores the result in the `Trial` row, and then checks again for
higher-priority work, such as checking an upload. Only one trial runs at a time across the site, so
trials never keep more than one worker from that work.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

from django.conf import settings
from django.db import transaction
from django.db.models import QuerySet

from pacman_engine.faults import Side
from pacman_engine.match_log import LogDoc
from pacman_engine.replay import Replay
from pacman_engine.teams.upload.archive import read_archive
from tournament.core.background import work
from tournament.core.files import store
from tournament.core.sandbox_backends import disallowed_reason, image_for_team
from tournament.core.sanitize import plain_document
from tournament.domain.agents.models import Agent, Trial
from tournament.domain.agents.states import AgentState
from tournament.domain.layouts.selectors import upcoming_layouts
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import TournamentState

KIND = "trials"
SEARCH_KIND = "timeouts"
"""The only kind of work with a lower priority (see `pipeline.timeout_searches`)."""
NICE = 10


class Preempted(Exception):
    """Low-priority work was interrupted by other work and will be restarted later."""


def queue(*, agent: Agent) -> None:
    """Queue the trial matches. Call this in the transaction that marks the submission ready."""
    from pacman_engine.trial_matches import new_trial

    trial = Trial.objects.create(
        agent=agent, report=new_trial(upcoming_layouts(agent.team.course_id))
    )
    transaction.on_commit(lambda: work.wake(KIND, trial.pk))


def startable_trials(waiting: QuerySet[Trial]) -> QuerySet[Trial]:
    """Return the `waiting` trials, or none while a trial or higher-priority work is active."""
    return waiting.none() if higher_priority_work() or _running() else waiting


def higher_priority_work() -> str:
    """Return a label for any current work that has priority over trial matches, or ""."""
    if name := running_tournament_name():
        return f"the tournament {name}"
    others = (kind for kind in work.kinds() if kind.name not in (KIND, SEARCH_KIND))
    return next((kind.label for kind in others if work.has_due_rows(kind)), "")


def running_tournament_name() -> str:
    running = Tournament.objects.filter(state=TournamentState.RUNNING).order_by("pk")
    return running.values_list("name", flat=True).first() or ""


def is_superseded(agent: Agent) -> bool:
    """Return True if the team has a newer ready submission, so that `agent` needs no trial."""
    newer = Agent.objects.filter(team=agent.team_id, version__gt=agent.version)
    return newer.filter(state=AgentState.READY).exists()


def run_trial(trial: Trial) -> None:
    """Play the next trial match, then requeue the trial or mark it as finished."""
    # Imported late, because every process loads this module but only workers need the game engine.
    from pacman_engine.trial_matches import unplayed_indices

    remaining = unplayed_indices(trial.report)
    if not remaining or is_superseded(trial.agent) or disallowed_reason(_backend(trial)):
        work.finish(trial)
        return
    if higher_priority_work() or any(work.started_before(other, trial) for other in _running()):
        work.postpone(trial)
        return
    try:
        report = _play_match(trial, remaining[0])
    except Preempted:
        work.postpone(trial)
        return
    if remaining[1:]:
        work.postpone(trial, report=report)
        work.wake(KIND, trial.pk)
    else:
        work.finish(trial, report=report)


def _play_match(trial: Trial, index: int) -> dict[str, object]:
    """Play one match of the trial and return the updated report. Raise Preempted if interrupted."""
    from pacman_engine.trial_matches import play

    def watch(share: float) -> None:
        if higher_priority_work() or is_superseded(trial.agent):
            raise Preempted

    matches, backend = list(trial.report["matches"]), _backend(trial)
    archive = read_archive(store.path(trial.agent.sha256))
    played = play(
        matches[index],
        archive,
        backend=backend,
        image=image_for_team(archive) if backend == "wasm" else None,
        nice=NICE,
        watch=watch,
        keep=_store_match_files,
    )
    matches[index] = plain_document(played)
    return {**trial.report, "matches": matches}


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
