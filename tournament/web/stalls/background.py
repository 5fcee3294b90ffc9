"""Detection of stalls in the background worker's queues, such as checks, GIFs and emails."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime, timedelta

from django.db.models import Max
from django.urls import reverse
from django.utils import timezone

from tournament.classroom.queues import BackgroundQueue, background_queues, last_worker_activity
from tournament.core.background import work_queue
from tournament.core.background.backlog import Backlog, unfinished
from tournament.core.plurals import counted
from tournament.core.times import age, latest
from tournament.domain.tournaments.models import QueueSweep

from .stall import INSTRUCTOR_CAN_FIX_HINT, START_WORKER, Stall, elapsed

PICKUP_TIMEOUT = timedelta(minutes=1)
"""The longest time that due work may wait while no worker is active at all."""
FINISH_TIMEOUT = timedelta(minutes=15)
"""The longest time that a queue may go without a finished task while workers are busy."""


def record_sweep() -> None:
    """Record that a background worker is running, and which task queues have no due work.

    A task's wait counts from no earlier than the last time that its queue had no due work. Its
    creation time would overstate the wait of, for example, an email that is retried after a delay.
    """
    now = timezone.now()
    due = {queue.name for queue in background_queues(unfinished()) if queue.waiting}
    empty = [kind.name for kind in work_queue.kinds() if kind.name not in due]
    known = set(QueueSweep.objects.values_list("kind", flat=True))
    new = [QueueSweep(kind=kind.name) for kind in work_queue.kinds() if kind.name not in known]
    QueueSweep.objects.bulk_create(new, ignore_conflicts=True)
    QueueSweep.objects.update(swept_at=now)
    QueueSweep.objects.filter(kind__in=empty).update(empty_at=now)


def last_sweep() -> datetime | None:
    """Return the time of the latest heartbeat of any background worker, or None."""
    last: datetime | None = QueueSweep.objects.aggregate(last=Max("swept_at"))["last"]
    return last


def is_worker_running(swept_at: datetime | None) -> bool:
    return swept_at is not None and age(swept_at) < PICKUP_TIMEOUT


def stalls(backlogs: list[Backlog] | None = None) -> list[Stall]:
    """Return a `Stall` for each background queue that is making no progress.

    `backlogs` is the result of `unfinished`, if the caller already has it.
    """
    backlogs = unfinished() if backlogs is None else backlogs
    if not backlogs:
        return []
    blocked = {backlog.kind: _blocked(backlog) for backlog in backlogs if backlog.reason}
    queues = (queue for queue in background_queues(backlogs) if queue.kind.runner)
    waits = {queue: queue.since for queue in queues if queue.since}
    overdue = {queue: since for queue, since in waits.items() if age(since) > PICKUP_TIMEOUT}
    if not overdue:
        return [*blocked.values()]
    since = latest(min(overdue.values()), last_worker_activity())
    if age(since) > PICKUP_TIMEOUT:
        is_running = is_worker_running(last_sweep())
        return [_not_picked_up(overdue, since, worker_is_running=is_running), *blocked.values()]
    slow = (
        _not_finished(queue)
        for queue, since in overdue.items()
        if age(since) > FINISH_TIMEOUT and queue.name not in blocked
    )
    return [*filter(None, slow), *blocked.values()]


def failures() -> list[Stall]:
    """Return a `Stall` for each kind of work with failed tasks for an instructor to retry."""
    return [
        Stall(
            f"{counted(backlog.failed, 'background task')} failed ({backlog.label}).",
            reverse("agents:instructor"),
            hint=INSTRUCTOR_CAN_FIX_HINT,
            is_error=False,
        )
        for backlog in unfinished()
        if backlog.failed and not backlog.is_email
    ]


def _not_picked_up(
    queues: Iterable[BackgroundQueue], since: datetime, *, worker_is_running: bool
) -> Stall:
    waiting = ", ".join(map(str, queues))
    summary = f"Background work has made no progress for {elapsed(since)} ({waiting})."
    if worker_is_running:
        return Stall(
            f"{summary} The background worker is running but is not picking up tasks.",
            advice="Ask the site's operator to check the message broker and restart the worker.",
            hint="Check that the broker is running and that the worker's log shows no errors, "
            "then restart the worker: manage.py worker",
        )
    return Stall(
        f"{summary} The background worker is not running.",
        advice="Ask the site's operator to start the background worker. The work will then resume "
        "automatically.",
        hint=START_WORKER,
    )


def _not_finished(queue: BackgroundQueue) -> Stall | None:
    since = queue.idle_since()
    if since is None or age(since) <= FINISH_TIMEOUT:
        return None
    return Stall(
        f"The background worker is busy, but one queue has made no progress for {elapsed(since)} "
        f"({queue}).",
        advice="Ask the site's operator to check the background worker and restart it.",
        hint="Look for errors in the background worker's log, and check whether this report shows"
        " a problem with numpy. Then restart the worker: manage.py worker",
    )


def _blocked(backlog: Backlog) -> Stall:
    tasks = counted(backlog.waiting, "background task")
    return Stall(
        f"{tasks} delayed ({backlog.label}): {backlog.reason}",
        advice="The site retries automatically. If the delay continues, tell the site's operator.",
        hint="The background worker keeps retrying. Its log has the full error.",
        is_error=False,
    )
