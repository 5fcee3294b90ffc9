"""Where a waiting check stands in the queue, and when it will start, from how long others took.

The steps of a check as the page shows them, also before the worker has said anything.
"""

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

RECENT = 20
"""So many checks say how long one takes."""
PATIENCE = timedelta(seconds=30)
"""Who is next for so long with no check running waits for a worker that may not be there."""


@dataclass(frozen=True)
class QueuePlace:
    """``number`` counts from 1; ``starts`` is "in about 20 s", or "" if nothing says when."""

    number: int
    starts: str


def place_of(check: Check) -> QueuePlace | None:
    """The place of a check; None if it does not wait for a worker. Three queries."""
    if check.state != WorkState.QUEUED or WAITS_FOR_NUMPY in check.report or check.rests_until:
        return None
    queued = Check.objects.filter(state=WorkState.QUEUED, pk__lt=check.pk)
    ahead = queued.exclude(report__has_key=WAITS_FOR_NUMPY).count()
    now = timezone.now()
    begun = Check.objects.filter(state=WorkState.RUNNING).values_list("started_at", flat=True)
    running = [(now - at).total_seconds() for at in begun if at]
    if not running and now - check.created_at > PATIENCE:
        return None
    ended = Check.objects.filter(state=WorkState.DONE).order_by("-pk")
    taken = [
        (finished - started).total_seconds()
        for started, finished in ended.values_list("started_at", "finished_at")[:RECENT]
        if started and finished
    ]
    return QueuePlace(ahead + 1, about(starts_in(running, ahead, taken)) if taken else "")


def starts_in(running: Iterable[float], ahead: int, taken: Sequence[float]) -> float:
    """Seconds until a check starts that has `ahead` others before it.

    `running` are the ages of the checks that workers make now; each takes the next one when it is
    done. `taken` is what others took.
    """
    free = [_left(age, taken) for age in running] or [0.0]
    heapify(free)
    for _ in range(ahead):
        heapreplace(free, free[0] + median(taken))
    return free[0]


def _left(age: float, taken: Sequence[float]) -> float:
    """What is left of a check: as much as of others of that age, or else as long again."""
    longer = [seconds for seconds in taken if seconds > age]
    return median(longer) - age if longer else age


def about(seconds: float) -> str:
    """A time to wait in words, no finer than it is known."""
    if seconds < 5:
        return "in a moment"
    if seconds < 60:
        return f"in about {5 * round(seconds / 5)} s"
    return f"in about {round(seconds / 60)} min"


TITLES = {
    "load": "Load your files",
    "create_team": "Create the team",
    "moves": "Play eight moves",
    "self": "Play against itself",
    "baseline": "Play against the baseline",
}
SHORT = {
    "load": "load files",
    "create_team": "create team",
    "moves": "8 moves",
    "self": "vs itself",
    "baseline": "vs baseline",
}


def steps_of(check: Check) -> list[dict[str, Any]]:
    """All five steps with title, state, seconds, detail and score."""
    known = {step.get("name"): step for step in check.report.get("steps", [])}
    stopped = check.state == WorkState.FAILED
    return [_step(name, known.get(name, {}), stopped) for name in TITLES]


def _step(name: str, said: dict[str, Any], stopped: bool) -> dict[str, Any]:
    state = said.get("state", "waiting")
    if stopped and state in ("waiting", "running"):
        state = "skipped"
    return {
        "name": name,
        "title": TITLES[name],
        "short": SHORT[name],
        "state": state,
        "seconds": said.get("seconds"),
        "detail": said.get("detail", ""),
        "score": said.get("score"),
    }
