"""Display data for the trial matches that a submission plays after passing its check."""

from __future__ import annotations

import shlex
from dataclasses import dataclass
from typing import Any

from django.urls import reverse

from pacman_engine.trial_text import describe_outcome, match_title, ordinal, rerun_arguments
from tournament.classroom.practice.selectors import trial_arguments
from tournament.core.background.work import WorkState
from tournament.domain.agents.models import Agent, Trial
from tournament.pipeline.submissions.trials import (
    higher_priority_work,
    is_superseded,
    running_tournament_name,
)
from tournament.results.fault_groups import LoggedFault, cause_of_log, group_by_cause
from tournament.results.forfeits import trial_debug_url

LOCAL_TEAM_FOLDER = "myteam"  # the name that the guide uses for a team's folder


@dataclass(frozen=True)
class TrialProgress:
    """Template data for the trial matches that a submission plays after its upload.

    - `steps` has one item per match, for the template `components/report_steps.html`.
    - `faults` lists the agent errors, one for each cause.
    - `warnings` has the warnings of all matches, including those about errors, without duplicates.
    - `waiting_for` describes any higher-priority work, such as a tournament, that keeps the matches
      queued. It is "" if they are not queued.
    - `live` is True if the page should poll for updates. It is False once the matches are over, and
      while they are queued behind a tournament.
    """

    steps: list[dict[str, Any]]
    faults: list[dict[str, Any]]
    warnings: list[str]
    state: str
    over: bool
    played: int
    replaced: bool
    waiting_for: str
    live: bool

    @property
    def total(self) -> int:
        return len(self.steps)

    def reports(self, fault: LoggedFault) -> bool:
        """Return True if `faults` has an error with the same cause as `fault`."""
        return cause_of_log(fault) in map(cause_of_log, self.faults)


def trial_progress(agent: Agent) -> TrialProgress | None:
    """Return the progress of the submission's trial matches, or None if it has no trial."""
    trial: Trial | None = getattr(agent, "trial", None)
    if trial is None:
        return None
    matches = trial.report.get("matches", [])
    played = sum(match["state"] == "played" for match in matches)
    is_queued = trial.state == WorkState.QUEUED
    return TrialProgress(
        steps=_steps(trial, matches),
        faults=_faults(trial, matches),
        warnings=list(dict.fromkeys(text for match in matches for text in match["warnings"])),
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
            "debug_url": trial_debug_url(trial.agent_id, n + 1, match),
        }
        for n, match in enumerate(matches)
    ]


def _url(trial: Trial, number: int) -> str:
    return reverse("agents:match", args=[trial.agent_id, number])


def _step(match: dict[str, Any], unplayed: str) -> dict[str, Any]:
    played = match["state"] == "played"
    return {
        "title": match_title(match),
        "state": ("warned" if match["warnings"] else "passed") if played else unplayed,
        "seconds": match["seconds"],
        "detail": describe_outcome(match) if played else "",
        # The only warning of a forfeited match describes the error, which `_faults` reports.
        "warnings": [] if match["fault"] else match["warnings"],
    }


def _faults(trial: Trial, matches: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """Return one agent error per cause, the most frequent first."""
    forfeited = [(number, match) for number, match in enumerate(matches, 1) if match["fault"]]
    groups = group_by_cause(forfeited, lambda found: cause_of_log(found[1]["fault"]))
    options = trial_arguments(trial.agent.team.course_id) if forfeited else []
    return [_fault(trial, group, options) for group in groups]


def _fault(
    trial: Trial, group: list[tuple[int, dict[str, Any]]], options: list[str]
) -> dict[str, Any]:
    """Describe the first error in a group of numbered matches, and how to reproduce it."""
    number, match = group[0]
    fault = match["fault"]
    return {
        **fault,
        "own_move": ordinal(fault["own_move"]) if fault["own_move"] else "",
        "match_title": match_title(match),
        "other_matches": len(group) - 1,
        "again": shlex.join(
            ["pacman-engine", *rerun_arguments(match, LOCAL_TEAM_FOLDER), *options]
        ),
        "debug_url": trial_debug_url(trial.agent_id, number, match),
    }
