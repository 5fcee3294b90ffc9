"""The whole matches of a new version as background work that gives way to everything else.

A worker plays one match at a time and then asks again whether anything goes first; what has been
played stays in the row. Only one trial of the site runs at a time, so that a check never waits for
two of them.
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
from tournament.core.sandbox_backends import image_for_team, not_allowed
from tournament.core.sanitize import plain_document
from tournament.domain.agents.models import Agent, Trial
from tournament.domain.agents.states import AgentState
from tournament.domain.layouts.selectors import layouts_ahead
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import TournamentState

KIND = "trials"
NICE = 10


class GivesWay(Exception):
    """Something else goes first; a match that had begun is played again later."""


def queue(*, agent: Agent) -> None:
    """Has the whole matches of a version played; call it in the transaction that makes it ready."""
    from pacman_engine.trial import new_trial

    trial = Trial.objects.create(agent=agent, report=new_trial(layouts_ahead(agent.team.course_id)))
    transaction.on_commit(lambda: work.wake(KIND, trial.pk))


def due(waiting: QuerySet[Trial]) -> QuerySet[Trial]:
    """The trials that may begin now."""
    return waiting.none() if goes_first() or _running() else waiting


def goes_first() -> str:
    """What whole matches wait for now, in words; "" if for nothing."""
    if name := tournament_now():
        return f"the tournament {name}"
    others = (kind for kind in work.kinds() if kind.name != KIND)
    return next((kind.words for kind in others if work.waits(kind)), "")


def tournament_now() -> str:
    """The name of a tournament that is being played; "" if there is none."""
    running = Tournament.objects.filter(state=TournamentState.RUNNING).order_by("pk")
    return running.values_list("name", flat=True).first() or ""


def replaced(agent: Agent) -> bool:
    """True if a newer version of the team can play: nobody waits for matches of this one."""
    newer = Agent.objects.filter(team=agent.team_id, version__gt=agent.version)
    return newer.filter(state=AgentState.READY).exists()


def run_trial(trial: Trial) -> None:
    """The runner: plays the next match and puts the row back, or ends it after the last one."""
    # Only workers need the game in memory, every process imports this module.
    from pacman_engine.trial import waiting

    left = waiting(trial.report)
    if not left or replaced(trial.agent) or not_allowed(_backend(trial)):
        work.finish(trial)
        return
    if goes_first() or any(work.goes_before(other, trial) for other in _running()):
        work.postpone(trial)
        return
    try:
        report = _with_match(trial, left[0])
    except GivesWay:
        work.postpone(trial)
        return
    if left[1:]:
        work.postpone(trial, report=report)
        work.wake(KIND, trial.pk)
    else:
        work.finish(trial, report=report)


def _with_match(trial: Trial, place: int) -> dict[str, object]:
    """The report with one more match played. Raises GivesWay."""
    from pacman_engine.trial import play

    def watch(share: float) -> None:
        if goes_first() or replaced(trial.agent):
            raise GivesWay

    matches, backend = list(trial.report["matches"]), _backend(trial)
    archive = read_archive(store.path(trial.agent.sha256))
    played = play(
        matches[place],
        archive,
        backend=backend,
        image=image_for_team(archive) if backend == "wasm" else None,
        nice=NICE,
        watch=watch,
        keep=_keep,
    )
    matches[place] = plain_document(played)
    return {**trial.report, "matches": matches}


def _keep(replay: Replay, logs: Mapping[Side, LogDoc]) -> dict[str, Any]:
    """Puts what the viewer shows of a match into the store; returns under which names."""
    kept = {str(side): store.put(json.dumps([log]).encode()) for side, log in logs.items()}
    return {"replay": store.put(json.dumps(replay).encode()), "logs": kept}


def _backend(trial: Trial) -> str:
    """Where the check of the version found that it can play."""
    return str((trial.agent.check_row.report.get("plays_in") or [settings.SANDBOX])[0])


def _running() -> list[Trial]:
    """The trials that a living worker plays."""
    running = Trial.objects.filter(state=work.WorkState.RUNNING).defer("report")
    return [trial for trial in running if not work.is_lost(trial)]
