"""The whole matches of a version as its pages show them, also before and after they are played."""

from __future__ import annotations

import shlex
from dataclasses import dataclass
from typing import Any

from django.urls import reverse

from pacman_engine.trial_text import again, ordinal, outcome, title
from tournament.core.background.work import WorkState
from tournament.domain.agents.models import Agent, Trial
from tournament.pipeline.submissions.trials import goes_first, replaced, tournament_now

AT_HOME = "myteam"  # what the guide calls the folder of a team


@dataclass(frozen=True)
class WholeMatches:
    """``steps`` are for the piece `report_steps`, ``faults`` for that of the page's faults.

    ``first`` is what goes first while they wait. They are ``live`` unless that takes long.
    """

    steps: list[dict[str, Any]]
    faults: list[dict[str, Any]]
    state: str
    over: bool
    played: int
    replaced: bool
    first: str
    live: bool

    @property
    def total(self) -> int:
        return len(self.steps)

    @property
    def warnings(self) -> list[str]:
        """Every warning once."""
        found = [warning for step in self.steps for warning in step["warnings"]]
        return list(dict.fromkeys(found))


def whole_matches(agent: Agent) -> WholeMatches | None:
    """What is known of a version's whole matches; None for one that has none.

    At most eight queries, and one if `agent` came without its trial.
    """
    trial: Trial | None = getattr(agent, "trial", None)
    if trial is None:
        return None
    matches = trial.report.get("matches", [])
    played = sum(match["state"] == "played" for match in matches)
    waits = trial.state == WorkState.QUEUED
    return WholeMatches(
        steps=_steps(trial, matches),
        faults=_faults(matches),
        state=trial.state,
        over=trial.is_over,
        played=played,
        replaced=played < len(matches) and replaced(agent),
        first=goes_first() if waits else "",
        live=not trial.is_over and not (waits and tournament_now()),
    )


def _steps(trial: Trial, matches: list[dict[str, Any]]) -> list[dict[str, Any]]:
    waiting = [place for place, match in enumerate(matches) if match["state"] == "waiting"]
    now = waiting[0] if waiting and trial.state == WorkState.RUNNING else None
    return [
        {
            **_step(match, "skipped" if trial.is_over else "running" if n == now else "waiting"),
            "url": _url(trial, n + 1) if "replay" in match else "",
        }
        for n, match in enumerate(matches)
    ]


def _url(trial: Trial, number: int) -> str:
    return reverse("agents:match", args=[trial.agent_id, number])


def _step(match: dict[str, Any], unplayed: str) -> dict[str, Any]:
    played = match["state"] == "played"
    return {
        "title": title(match),
        "state": ("warned" if match["warnings"] else "passed") if played else unplayed,
        "seconds": match["seconds"],
        "detail": outcome(match) if played else "",
        "warnings": match["warnings"],
    }


def _faults(matches: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """Each different fault once, with its first match and the command that plays that again."""
    found: dict[str, dict[str, Any]] = {}
    for match in matches:
        if match["fault"] and match["warnings"][0] not in found:
            fault = match["fault"]
            words = shlex.join(["pacman-engine", *again(match, AT_HOME)])
            move = ordinal(fault["own_move"]) if fault["own_move"] else ""
            found[match["warnings"][0]] = {**fault, "own_move": move, "again": words}
    return list(found.values())
