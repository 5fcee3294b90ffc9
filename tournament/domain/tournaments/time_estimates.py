"""Estimates of a tournament's running time, based on the durations of earlier jobs.

Each estimate has a margin of error, which combines two sources:

- Job durations vary independently. This part grows with the square root of the number of jobs.
- The mean job duration is itself uncertain, especially if few jobs have been timed.
"""

from __future__ import annotations

from dataclasses import dataclass
from datetime import timedelta
from math import sqrt
from typing import Any

from django.conf import settings
from django.db.models import Avg, Count, StdDev

from pacman_engine.job.documents import MATCHES_PER_JOB
from pacman_engine.teams.limits import TimeLimits
from tournament.core.cache import cached
from tournament.core.cpu_affinity import core_count
from tournament.domain.tournaments.models import Match, Tournament
from tournament.domain.tournaments.states import JobState

# Measured with our sample teams on one core; used until this site has matches of its own.
DEFAULT_SECONDS_PER_MOVE = 0.003
DEFAULT_SECONDS_PER_JOB = 3.0
RECENT_MATCHES = 300


@dataclass(frozen=True)
class Estimate:
    """A duration in seconds, as `seconds` ± `spread`."""

    seconds: float
    spread: float


def longest_match(length: int, limits: dict[str, Any]) -> timedelta:
    """Return the duration of a match in which each of `length` moves takes the `warning` limit."""
    return timedelta(seconds=length * TimeLimits.parse(limits).warning)


def parallel_jobs() -> int:
    """Return the master process's number of workers, or its default if no master is running."""
    from tournament.domain.tournaments.master_lease import current_master

    master = current_master()
    return int((master.workers if master else 0) or settings.MATCH_WORKERS or core_count())


def estimate_jobs(
    *, jobs: int, mean: float, deviation: float, measured: int, side_by_side: int
) -> Estimate:
    """Estimate the time needed for `jobs` more jobs, running `side_by_side` at a time.

    Each job takes `mean` ± `deviation` seconds, according to a sample of `measured` jobs.
    """
    if jobs <= 0:
        return Estimate(0.0, 0.0)
    lanes = max(1, min(side_by_side, jobs))
    unknown = deviation * sqrt(jobs + jobs * jobs / max(1, measured))
    return Estimate(jobs * mean / lanes, unknown / lanes)


def estimate_duration(*, jobs: int, length: int) -> Estimate:
    """Estimate the duration of a tournament that has not started, from recent times per move.

    Most matches end before the move limit `length`, so the estimate tends to be too high.
    """
    recent = Match.objects.order_by("-pk").values("seconds", "moves")[:RECENT_MATCHES]
    seen = list(recent)
    moves = sum(match["moves"] for match in seen)
    per_move = (
        sum(match["seconds"] for match in seen) / moves if moves else DEFAULT_SECONDS_PER_MOVE
    )
    mean = DEFAULT_SECONDS_PER_JOB / 10 + MATCHES_PER_JOB * length * per_move
    measured = len(seen) // MATCHES_PER_JOB
    return estimate_jobs(
        jobs=jobs, mean=mean, deviation=mean / 2, measured=measured, side_by_side=parallel_jobs()
    )


def estimate_remaining(tournament: Tournament, *, open_jobs: int, done: int) -> Estimate | None:
    """Estimate the time until the last open job is done. Return None if no job has been timed yet.

    `done` is the number of finished jobs. Their durations are cached until that number changes.
    """
    times = cached(f"times-{tournament.pk}", done, lambda: _times(tournament))
    if not times["measured"] or times["mean"] is None:
        return None
    return estimate_jobs(
        jobs=open_jobs,
        mean=times["mean"],
        deviation=times["deviation"] or 0.0,
        measured=times["measured"],
        side_by_side=parallel_jobs(),
    )


def _times(tournament: Tournament) -> dict[str, Any]:
    return tournament.jobs.filter(state=JobState.DONE).aggregate(
        mean=Avg("seconds"), deviation=StdDev("seconds"), measured=Count("pk")
    )
