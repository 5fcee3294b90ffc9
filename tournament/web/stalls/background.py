"""Detection of stalls in the background worker's queues, such as checks, GIFs and emails."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime, timedelta

from django.db.models import Count, Max, Min
from django.urls import reverse
from django.utils import timezone

from tournament.core.background import work
from tournament.core.background.backlog import Backlog, unfinished
from tournament.core.background.mail import Mail
from tournament.core.background.work import WorkState
from tournament.core.plurals import counted
from tournament.domain.tournaments.models import QueueSweep

from .stall import INSTRUCTOR_CAN_FIX_HINT, START_WORKER, Stall, age, elapsed, latest

PICKUP_TIMEOUT = timedelta(minutes=1)
"""The longest time that due work may wait while no worker is active at all."""
FINISH_TIMEOUT = timedelta(minutes=15)
"""The longest time that a queue may go without a finished task while workers are busy."""


@dataclass(frozen=True)
class DueQueue:
    """The backlog of one kind of background task: how many tasks are due, and since when.

    `size` includes the `abandoned` tasks, which are marked as running but have no worker.
    """

    kind: work.Kind
    size: int
    since: datetime
    abandoned: int

    def __str__(self) -> str:
        return f"{self.kind.label}: {self.size}"


def record_sweep() -> None:
    """Record that a background worker is running, and which task queues have no due work.

    A task's wait for a worker is measured from no earlier than the last time its queue had no due
    work. The creation time alone would overstate the wait, because a task can become due much
    later. An example is an email whose delivery is retried after a delay.
    """
    now = timezone.now()
    empty = [kind.name for kind in work.kinds() if _queue(kind) is None]
    known = set(QueueSweep.objects.values_list("kind", flat=True))
    new = [QueueSweep(kind=kind.name) for kind in work.kinds() if kind.name not in known]
    QueueSweep.objects.bulk_create(new, ignore_conflicts=True)
    QueueSweep.objects.update(swept_at=now)
    QueueSweep.objects.filter(kind__in=empty).update(empty_at=now)


def last_sweep() -> datetime | None:
    """Return the time of the latest heartbeat of any background worker, or None. One query."""
    last: datetime | None = QueueSweep.objects.aggregate(last=Max("swept_at"))["last"]
    return last


def is_worker_running(swept_at: datetime | None) -> bool:
    """Return True if `swept_at`, the result of `last_sweep`, is recent."""
    return swept_at is not None and age(swept_at) < PICKUP_TIMEOUT


def due_queues(backlogs: list[Backlog]) -> list[DueQueue]:
    """Return the queues among `backlogs` that have due tasks."""
    empty_at = dict(QueueSweep.objects.values_list("kind", "empty_at"))
    names = {backlog.kind for backlog in backlogs}
    queues = (_queue(kind, empty_at.get(kind.name)) for kind in work.kinds() if kind.name in names)
    return [queue for queue in queues if queue]


def stalls(backlogs: list[Backlog] | None = None) -> list[Stall]:
    """Return a `Stall` for each background queue that is making no progress.

    `backlogs` is the result of `unfinished`, if the caller already has it. Nothing else is queried
    if all queues are empty.
    """
    backlogs = unfinished() if backlogs is None else backlogs
    if not backlogs:
        return []
    blocked = {backlog.kind: _blocked(backlog) for backlog in backlogs if backlog.reason}
    overdue = [queue for queue in due_queues(backlogs) if age(queue.since) > PICKUP_TIMEOUT]
    if not overdue:
        return [*blocked.values()]
    since = latest(min(queue.since for queue in overdue), *map(_last_activity, work.kinds()))
    if age(since) > PICKUP_TIMEOUT:
        is_running = is_worker_running(last_sweep())
        return [_not_picked_up(overdue, since, worker_is_running=is_running), *blocked.values()]
    slow = (_not_finished(queue) for queue in overdue if queue.kind.name not in blocked)
    return [*filter(None, slow), *blocked.values()]


def failures() -> list[Stall]:
    """Return a `Stall` for each kind of background work with failed tasks for an instructor to
    retry.
    """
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


def _queue(kind: work.Kind, empty_at: datetime | None = None) -> DueQueue | None:
    """Return the backlog of one kind of background task, or None if the backlog is empty.

    The backlog consists of:

    - queued tasks that are ready to run
    - tasks marked as running whose worker has died or has not renewed its lease in time

    The result's `since` is the creation time of the oldest of these tasks, or `empty_at` if that is
    later. `empty_at` is the last time that the backlog was seen empty.
    """
    due = kind.due(kind.model._default_manager.filter(state=WorkState.QUEUED))
    found = due.aggregate(size=Count("pk"), oldest=Min("created_at"))
    abandoned = work.abandoned_rows(kind.model)
    created = [*filter(None, [found["oldest"]]), *(row.created_at for row in abandoned)]
    if not created:
        return None
    since = latest(min(created), empty_at)
    return DueQueue(kind, found["size"] + len(abandoned), since, len(abandoned))


def _last_activity(kind: work.Kind) -> datetime | None:
    """Return the time at which a worker last started or finished a background task of this kind.

    Return the current time if a task is running. A task that started more than `work.LEASE` ago
    does not count as running, unless its kind is long-running. That duration exceeds Celery's time
    limit, so the task cannot still occupy a worker process.
    """
    rows = kind.model._default_manager
    running = rows.filter(state=WorkState.RUNNING).only("state", "owner", "lease_until")
    if not kind.is_long_running:
        running = running.filter(started_at__gt=timezone.now() - work.LEASE)
    if not all(map(work.is_abandoned, running)):
        return timezone.now()
    times = rows.aggregate(started=Max("started_at"), finished=Max("finished_at"))
    return max(filter(None, times.values()), default=None)


def _not_picked_up(queues: list[DueQueue], since: datetime, *, worker_is_running: bool) -> Stall:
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


def _not_finished(queue: DueQueue) -> Stall | None:
    if age(queue.since) <= FINISH_TIMEOUT:
        return None
    rows = queue.kind.model._default_manager
    # An email that the mail server defers does not finish, so an attempt counts as progress.
    progress = "started_at" if issubclass(queue.kind.model, Mail) else "finished_at"
    since = latest(queue.since, rows.aggregate(last=Max(progress))["last"])
    if age(since) <= FINISH_TIMEOUT:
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
