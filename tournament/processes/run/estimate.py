"""The estimate of a full run's duration that `--check-only` prints."""

from __future__ import annotations

from collections.abc import Sequence
from statistics import fmean

from pacman_engine.job.documents import MATCHES_PER_JOB
from pacman_engine.state import AGENTS
from tournament.core.plurals import counted
from tournament.domain.agents.models import Agent
from tournament.domain.tournaments import time_estimates
from tournament.domain.tournaments.formats import Schedule
from tournament.domain.tournaments.labels import format_estimate


def estimate_line(agents: Sequence[Agent], schedule: Schedule, length: int, workers: int) -> str:
    """Return the number of pairings and their duration, from the times measured in the checks."""
    baselines = sum(agent.team.is_baseline for agent in agents)
    jobs = schedule.jobs(len(agents) - baselines, baselines)
    mean = MATCHES_PER_JOB * fmean(_match_seconds(one, length) for one in agents)
    estimate = time_estimates.estimate_jobs(
        jobs=jobs, mean=mean, deviation=mean / 2, measured=0, side_by_side=workers
    )
    return (
        f"A full run has {counted(jobs, 'pairing')}. With {counted(workers, 'worker')} and no "
        f"earlier results, it takes {format_estimate(estimate)}."
    )


def _match_seconds(agent: Agent, length: int) -> float:
    """Return the duration of a full-length match between two copies of the team."""
    times = agent.check_row.report.get("time") or {}
    move = fmean([seconds for _, seconds in times.get("moves", ())] or [0.0])
    startup = fmean(list(times.get("startup", {}).values()) or [0.0])
    return AGENTS * startup + length * (move + time_estimates.DEFAULT_SECONDS_PER_MOVE)
