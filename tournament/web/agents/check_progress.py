"""Display data for a submission's automatic check: queue position, waiting time and steps."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import timedelta
from heapq import heapify, heapreplace
from statistics import median
from typing import Any

from django.utils import timezone

from tournament.core.background.work import WorkState
from tournament.domain.agents.models import Check
from tournament.pipeline.submissions.checks import WAITS_FOR_NUMPY

SAMPLE_SIZE = 20
"""The number of recently finished checks from which a check's duration is estimated."""
WORKER_TIMEOUT = timedelta(seconds=30)
"""The age at which a submission's queued check stops showing a queue position.

The limit applies only while no check is running, because the background worker may be down then.
"""


@dataclass(frozen=True)
class QueuePosition:
    """A check's position in the queue and its estimated start.

    `number` counts from 1. `starts` is a text such as "in about 20 s", or "" if there is no
    estimate.
    """

    number: int
    starts: str


def queue_position(check: Check) -> QueuePosition | None:
    """Return the check's queue position and estimated start.

    Return None if the check is not waiting for a worker, or if no worker seems to be running.
    """
    if check.state != WorkState.QUEUED or WAITS_FOR_NUMPY in check.report or check.rests_until:
        return None
    queued = Check.objects.filter(state=WorkState.QUEUED, pk__lt=check.pk)
    ahead = queued.exclude(report__has_key=WAITS_FOR_NUMPY).count()
    now = timezone.now()
    start_times = Check.objects.filter(state=WorkState.RUNNING).values_list("started_at", flat=True)
    running = [(now - at).total_seconds() for at in start_times if at]
    if not running and now - check.created_at > WORKER_TIMEOUT:
        return None
    ended = Check.objects.filter(state=WorkState.DONE).order_by("-pk")
    durations = [
        (finished - started).total_seconds()
        for started, finished in ended.values_list("started_at", "finished_at")[:SAMPLE_SIZE]
        if started and finished
    ]
    return QueuePosition(
        ahead + 1, format_wait(seconds_until_start(running, ahead, durations)) if durations else ""
    )


def seconds_until_start(running: Iterable[float], ahead: int, durations: Sequence[float]) -> float:
    """Estimate the seconds until a check starts, if `ahead` checks are queued before it.

    `running` has the elapsed seconds of each check in progress. `durations` has the total seconds
    of recently finished checks.
    """
    free = [_remaining_seconds(age, durations) for age in running] or [0.0]
    heapify(free)
    for _ in range(ahead):
        heapreplace(free, free[0] + median(durations))
    return free[0]


def _remaining_seconds(age: float, durations: Sequence[float]) -> float:
    """Estimate the remaining seconds of a check that has been running for `age` seconds.

    The check is assumed to take the median of the `durations` above `age`, or else twice `age`.
    """
    longer = [seconds for seconds in durations if seconds > age]
    return median(longer) - age if longer else age


def format_wait(seconds: float) -> str:
    """Format a waiting time as a rounded phrase, such as "in about 20 s"."""
    if seconds < 5:
        return "in a moment"
    if seconds < 60:
        return f"in about {5 * round(seconds / 5)} s"
    return f"in about {round(seconds / 60)} min"


STEP_TITLES = {
    "load": "Load your files",
    "create_team": "Create the team",
    "moves": "Play the first moves",
    "self": "Play against itself",
    "baseline": "Play against the baseline",
}


def fault_of(check: Check) -> Any:
    """Return the agent error in a check's report, or None. An accepted submission can have one."""
    return check.report.get("layout_fault") or check.report.get("fault")


def steps_of(check: Check) -> list[dict[str, Any]]:
    """Return the five steps of a submission's automatic check, for display."""
    known = {step.get("name"): step for step in check.report.get("steps", [])}
    stopped = check.state == WorkState.FAILED
    return [_step(name, known.get(name, {}), stopped) for name in STEP_TITLES]


def _step(name: str, reported: dict[str, Any], stopped: bool) -> dict[str, Any]:
    state = reported.get("state", "waiting")
    if stopped and state in ("waiting", "running"):
        state = "skipped"
    return {
        "name": name,
        "title": STEP_TITLES[name],
        "state": state,
        "seconds": reported.get("seconds"),
        "detail": reported.get("detail", ""),
        "score": reported.get("score"),
    }
