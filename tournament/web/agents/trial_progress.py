"""Display data for the trial matches that a submission plays after passing its check."""

from __future__ import annotations

import shlex
from dataclasses import dataclass
from typing import Any

from django.urls import reverse

from pacman_engine.faults import Side
from pacman_engine.trial_text import describe_outcome, match_title, ordinal, rerun_arguments
from tournament.core.background.work import WorkState
from tournament.domain.agents.models import Agent, Trial
from tournament.pipeline.submissions.trials import (
    higher_priority_work,
    is_superseded,
    running_tournament_name,
)

LOCAL_TEAM_FOLDER = "myteam"  # the name that the guide uses for a team's folder


@dataclass(frozen=True)
class TrialProgress:
    """Template data for the trial matches that a submission plays after its upload.

    - `steps` has one item per match, for the template `components/report_steps.html`.
    - `faults` lists the distinct agent errors.
    - `waiting_for` describes any higher-priority work, such as a tournament, that keeps the matches
      queued. It is "" if they are not queued.
    - `live` is True if the page should poll for updates. It is False once the matches are over, and
      while they are queued behind a tournament.
    """

    steps: list[dict[str, Any]]
    faults: list[dict[str, Any]]
    state: str
    over: bool
    played: int
    replaced: bool
    waiting_for: str
    live: bool

    @property
    def total(self) -> int:
        return len(self.steps)

    @property
    def warnings(self) -> list[str]:
        """The warnings of all matches, without duplicates."""
        found = [warning for step in self.steps for warning in step["warnings"]]
        return list(dict.fromkeys(found))


def trial_progress(agent: Agent) -> TrialProgress | None:
    """Return the progress of the submission's trial matches, or None if it has no trial.

    This takes at most eight queries, plus one if `agent.trial` was not preloaded.
    """
    trial: Trial | None = getattr(agent, "trial", None)
    if trial is None:
        return None
    matches = trial.report.get("matches", [])
    played = sum(match["state"] == "played" for match in matches)
    is_queued = trial.state == WorkState.QUEUED
    return TrialProgress(
        steps=_steps(trial, matches),
        faults=_faults(trial, matches),
        state=trial.state,
        over=trial.is_over,
        played=played,
        replaced=played < len(matches) and is_superseded(agent),
        waiting_for=higher_priority_work() if is_queued else "",
        live=not trial.is_over and not (is_queued and running_tournament_name()),
    )


def _steps(trial: Trial, matches: list[dict[str, Any]]) -> list[dict[str, Any]]:
    waiting = [index for index, match in enumerate(matches) if match["state"] == "waiting"]
    running_index = waiting[0] if waiting and trial.state == WorkState.RUNNING else None
    return [
        {
            **_step(
                match,
                "skipped" if trial.is_over else "running" if n == running_index else "waiting",
            ),
            "url": _url(trial, n + 1) if "replay" in match else "",
            "debug_url": _debug_url(trial, n + 1, match),
        }
        for n, match in enumerate(matches)
    ]


def _url(trial: Trial, number: int) -> str:
    return reverse("agents:match", args=[trial.agent_id, number])


def _debug_url(trial: Trial, number: int, match: dict[str, Any]) -> str:
    """Return the URL that opens a trial match in the editor, or "" if it has no replay."""
    if "replay" not in match:
        return ""
    is_self_play_fault = match["fault"] and match["opponent"] == "self"
    side = Side.of(match["fault"]["agent"]) if is_self_play_fault else match["side"]
    return reverse("agents:match_debug", args=[trial.agent_id, number, side])


def _step(match: dict[str, Any], unplayed: str) -> dict[str, Any]:
    played = match["state"] == "played"
    return {
        "title": match_title(match),
        "state": ("warned" if match["warnings"] else "passed") if played else unplayed,
        "seconds": match["seconds"],
        "detail": describe_outcome(match) if played else "",
        "warnings": match["warnings"],
    }


def _faults(trial: Trial, matches: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """Return the first occurrence of each distinct agent error, with a command that
    reproduces it.
    """
    found: dict[str, dict[str, Any]] = {}
    for number, match in enumerate(matches, 1):
        if match["fault"] and match["warnings"][0] not in found:
            fault = match["fault"]
            command = shlex.join(["pacman-engine", *rerun_arguments(match, LOCAL_TEAM_FOLDER)])
            move = ordinal(fault["own_move"]) if fault["own_move"] else ""
            found[match["warnings"][0]] = {
                **fault,
                "own_move": move,
                "again": command,
                "debug_url": _debug_url(trial, number, match),
            }
    return list(found.values())
