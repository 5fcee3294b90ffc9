"""Measurement of the throughput and CPU cost of validating reported BOINC results."""

from __future__ import annotations

import math
import os
from time import monotonic
from typing import Any

from django.db.models import Count, Q

from benchmarks.load.process_usage import cpu_seconds
from pymw_bridge.boinc.validation.daemon import Daemon
from tests.tournament.factories import enter_teams, make_teams, make_tournament
from tournament.domain.tournaments.models import Job
from tournament.pipeline.dispatch.validation import Validator
from tournament.volunteers.jobs.interface import resources
from tournament.volunteers.jobs.validator import MatchJudge
from tournament.volunteers.models import Result, Workunit
from tournament.volunteers.states import Outcome, ValidateState

__all__ = ["measure"]

DAY = 86_400.0
QUORUM = 2
WARM_UP = 4


def measure(spec: dict[str, Any], number: int, *, now: float) -> dict[str, Any]:
    """Validate `number` BOINC workunits and return a dict of statistics.

    `results` is the number of valid results, `seconds` is the elapsed time, and `cpu` is the CPU
    seconds of the daemon and the validator process. Raises RuntimeError if too few workunits have
    both results, or if a workunit gets no canonical result.
    """
    first, chosen = _pick_workunits(WARM_UP + number, spec)
    checker = Validator()
    try:
        daemon = resources(MatchJudge(checker)).daemon()
        _confirm(daemon, first, now)  # warm-up: the first output starts the validator process
        began, used = monotonic(), cpu_seconds(os.getpid())
        _confirm(daemon, chosen, now)
        used = cpu_seconds(os.getpid()) - used
        seconds = monotonic() - began
    finally:
        checker.close()
    results = Result.objects.filter(workunit__in=chosen, validate_state=ValidateState.VALID)
    return {"results": results.count(), "seconds": seconds, "cpu": used}


def _pick_workunits(number: int, spec: dict[str, Any]) -> tuple[list[int], list[int]]:
    """Pick `number` workunits that have all their results, and create a job for each.

    Return two lists of primary keys: the workunits for the warm-up, and the rest.
    """
    came = Count("results", filter=Q(results__outcome=Outcome.SUCCESS))
    complete = Workunit.objects.annotate(came=came).filter(came=QUORUM)
    chosen = list(complete.values_list("pk", flat=True)[:number])
    if len(chosen) < number:
        raise RuntimeError(f"only {len(chosen)} workunits have both results")
    _make_jobs(chosen, spec)
    return chosen[:WARM_UP], chosen[WARM_UP:]


def _confirm(daemon: Daemon, chosen: list[int], now: float) -> None:
    """Run the daemon until the chosen workunits have canonical results. Postpone all others."""
    Workunit.objects.exclude(pk__in=chosen).update(transition_time=now + DAY)
    workunits = Workunit.objects.filter(pk__in=chosen)
    workunits.update(transition_time=now)
    for _ in chosen:
        daemon.step(now)
        if not workunits.filter(canonical=0).exists():
            return
    raise RuntimeError("the daemon does not come to an end")


def _make_jobs(chosen: list[int], spec: dict[str, Any]) -> None:
    """Create a tournament job with the given spec for each workunit, and link them by task key."""
    teams = make_teams(2 + math.isqrt(2 * len(chosen)))  # enough for one pairing per workunit
    jobs = enter_teams(make_tournament("Load", state="running"), teams)
    Job.objects.update(spec=spec)
    keys = dict(zip(chosen, (job.task_key for job in jobs), strict=False))
    workunits = list(Workunit.objects.filter(pk__in=chosen))
    for workunit in workunits:
        workunit.key = keys[workunit.pk]
    Workunit.objects.bulk_update(workunits, ["key"])
