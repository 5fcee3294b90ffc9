"""Background work as rows: each piece ends exactly once, whatever is killed on the way.

The row is the truth; the broker only wakes a worker. A runner gets a claimed row, does the work
outside of any transaction, and then, inside `transaction.atomic()`, writes its results and calls
`finish(row)`: a worker that lost its lease meanwhile gets LeaseLost there and writes nothing.

    class Check(Work): ...
    work.register("checks", Check, run_check)          # in AppConfig.ready()
    transaction.on_commit(lambda: work.wake("checks", check.pk))
"""

from __future__ import annotations

import copy
import logging
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any, ClassVar, TypeVar

from django.db import connections, models
from django.utils import timezone

from tournament.core.background import lease_owner, wakeups
from tournament.core.background.transient_errors import trouble

log = logging.getLogger(__name__)

LEASE = timedelta(seconds=180)
"""How long a claim holds. Longer than Celery's time limit for one task."""
MAX_FAILURES = 3
"""A runner that raised on its third attempt or later leaves the row failed."""
MAX_ATTEMPTS = 10
"""A row whose worker was lost this often is given up."""
PAUSE = timedelta(seconds=30)
"""How long a kind of work rests after the surroundings were at fault, before it is tried again."""
_SKEW = timedelta(seconds=30)
"""How far the clock of another machine may be ahead."""
WAKES_PER_SWEEP = 20
"""Re-sent wakes of rows that still wait, oldest first; bounded so that a long queue stays short."""


class WorkState(models.TextChoices):
    QUEUED = "queued", "Waiting"
    RUNNING = "running", "Running"
    DONE = "done", "Done"
    FAILED = "failed", "Failed"


TRANSITIONS: dict[WorkState, frozenset[WorkState]] = {
    WorkState.QUEUED: frozenset({WorkState.RUNNING}),
    WorkState.RUNNING: frozenset(
        {WorkState.RUNNING, WorkState.QUEUED, WorkState.DONE, WorkState.FAILED}
    ),
    WorkState.DONE: frozenset(),
    WorkState.FAILED: frozenset({WorkState.QUEUED}),
}
"""From each state the states that may follow; running to running is a take-over of a lost lease."""


class LeaseLost(Exception):
    """Another worker took this row over; write nothing."""


class Work(models.Model):
    """A piece of background work. Only the functions of this module change these fields."""

    state = models.CharField(max_length=10, choices=WorkState, default=WorkState.QUEUED)
    attempt = models.PositiveIntegerField(default=0)
    owner = models.CharField(
        max_length=lease_owner.MAX_LENGTH, blank=True, default="", editable=False
    )
    lease_until = models.DateTimeField(null=True, blank=True)
    error = models.TextField(blank=True, default="", editable=False)
    # Set while the row waits because the surroundings were at fault; `error` says what it was.
    rests_until = models.DateTimeField(null=True, default=None, editable=False)
    created_at = models.DateTimeField(auto_now_add=True)
    started_at = models.DateTimeField(null=True, blank=True)
    finished_at = models.DateTimeField(null=True, blank=True)

    RESET_ON_RETRY: ClassVar[dict[str, Any]] = {}
    """Values of a subclass's own fields that `retry` restores."""
    is_continued = False  # set on the instance by `continue_in_thread`; not stored

    class Meta:
        abstract = True
        indexes = [models.Index(fields=["state", "id"], name="%(class)s_state")]

    @property
    def is_over(self) -> bool:
        """True in the states that background work does not leave by itself."""
        return self.state in (WorkState.DONE, WorkState.FAILED)

    @property
    def is_due(self) -> bool:
        """False while a waiting row must not be claimed, even if a wake-up message names it."""
        return True


W = TypeVar("W", bound=Work)


def claim(model: type[W], pk: int) -> W | None:
    """Take the row for this process if it waits or its owner is lost; else None."""
    row = model._default_manager.filter(pk=pk).first()
    if row is None or not ((row.state == WorkState.QUEUED and row.is_due) or is_lost(row)):
        return None
    now = timezone.now()
    taken = _change(
        row,
        WorkState.RUNNING,
        attempt=row.attempt + 1,
        owner=lease_owner.new_owner(),
        lease_until=now + LEASE,
        started_at=now,
        finished_at=None,
        error="",
        rests_until=None,
    )
    return row if taken else None


def keep(row: Work, **fields: Any) -> None:
    """Hold a claimed row for another LEASE, and set `fields` with that; raises LeaseLost."""
    kept = _change(row, WorkState.RUNNING, lease_until=timezone.now() + LEASE, **fields)
    _require(kept, row)


def finish(row: Work, **fields: Any) -> None:
    """Mark a claimed row done and set `fields` with it; raises LeaseLost.

    Call it in the transaction that writes the results, so that they count exactly once.
    """
    done = _change(row, WorkState.DONE, finished_at=timezone.now(), lease_until=None, **fields)
    _require(done, row)


def fail(row: Work, error: str, *, for_good: bool = False, **fields: Any) -> None:
    """Give a claimed row back after an error of ours: it waits again, or is failed at last."""
    fields |= {"lease_until": None, "error": error}
    if for_good or row.attempt >= MAX_FAILURES:
        _require(_change(row, WorkState.FAILED, finished_at=timezone.now(), **fields), row)
    else:
        _require(_change(row, WorkState.QUEUED, owner="", **fields), row)


def rest(row: Work, reason: str) -> None:
    """Give a claimed row back, with this attempt, after a fault of the surroundings.

    Its whole kind rests for PAUSE, then a few rows try whether it is well again.
    """
    postpone(row, error=reason, rests_until=timezone.now() + PAUSE)


def postpone(row: Work, **fields: Any) -> None:
    """Give a claimed row back, with this attempt: the sweeper wakes it again in some seconds."""
    fields = {"owner": "", "lease_until": None, **fields}
    _require(_change(row, WorkState.QUEUED, attempt=row.attempt - 1, **fields), row)


def rests(model: type[Work]) -> bool:
    """True while a kind of work waits for its surroundings."""
    waiting = model._default_manager.filter(state=WorkState.QUEUED)
    now = timezone.now()
    return waiting.filter(rests_until__gt=now, rests_until__lte=now + PAUSE + _SKEW).exists()


def retry(row: Work) -> bool:
    """Queue a failed row again, with all its attempts; False if it is not failed (any more)."""
    if row.state != WorkState.FAILED:
        return False
    return _change(
        row, WorkState.QUEUED, attempt=0, owner="", finished_at=None, **row.RESET_ON_RETRY
    )


def retry_all(kind: str) -> int:
    """Queue every failed row of a kind again; returns how many. KeyError for an unknown kind.

    The first ones are woken, the sweeper wakes the others.
    """
    failed = _kinds[kind].model._default_manager.filter(state=WorkState.FAILED).order_by("pk")
    queued = [row.pk for row in failed.only("state", "attempt", "owner") if retry(row)]
    for pk in queued[:WAKES_PER_SWEEP]:
        wake(kind, pk)
    return len(queued)


def is_lost(row: Work) -> bool:
    """True if the row is running and its owner is dead or let the lease run out."""
    if row.state != WorkState.RUNNING:
        return False
    return not lasts(row.lease_until, LEASE) or lease_owner.is_dead(row.owner)


def goes_before(other: Work, row: Work) -> bool:
    """For work of which one runs at a time: whether a living worker has begun `other` first."""
    is_running = other.state == WorkState.RUNNING and not is_lost(other)
    return is_running and (other.started_at, other.pk) < (row.started_at, row.pk)


def lasts(until: datetime | None, length: timedelta) -> bool:
    """Whether a lease holds. Not if it ends later than it can: the clock was set back."""
    return until is not None and timedelta(0) < until - timezone.now() <= length + _SKEW


def expired(model: type[W]) -> list[W]:
    """The running rows whose owner is lost, oldest first."""
    running = model._default_manager.filter(state=WorkState.RUNNING).order_by("pk")
    return [row for row in running if is_lost(row)]


def _change(row: Work, target: WorkState, **fields: Any) -> bool:
    """The one place that changes states: compare and swap on state, attempt and owner."""
    if target not in TRANSITIONS[WorkState(row.state)]:
        raise ValueError(f"work cannot go from {row.state} to {target}")
    fields["state"] = target
    same = type(row)._default_manager.filter(
        pk=row.pk, state=row.state, attempt=row.attempt, owner=row.owner
    )
    if same.update(**fields) == 0:
        return False
    for name, value in fields.items():
        setattr(row, name, value)
    return True


def _require(changed: bool, row: Work) -> None:
    if not changed:
        raise LeaseLost(f"{row._meta.label} {row.pk} was taken over")


# --- Kinds of work ----------------------------------------------------------------------------


@dataclass(frozen=True)
class Kind:
    """A kind of work: its queue name, the model of its rows, what runs one claimed row, what people
    call many of them, and which of the waiting ones are to be begun by themselves."""

    name: str
    model: type[Work]
    runner: Callable[..., None]
    words: str = ""
    due: Callable[[models.QuerySet[Any]], models.QuerySet[Any]] = lambda waiting: waiting


_kinds: dict[str, Kind] = {}


def register(
    name: str, model: type[W], runner: Callable[[W], None], words: str = "", **more: Any
) -> None:
    """Make a kind of work known (from AppConfig.ready()); its name is its queue's name too."""
    _kinds[name] = Kind(name, model, runner, words or name, **more)


def kinds() -> list[Kind]:
    """All registered kinds, by name."""
    return [_kinds[name] for name in sorted(_kinds)]


def waits(kind: Kind) -> bool:
    """True if rows of a kind wait that are to be begun by themselves, and nothing hinders that."""
    waiting = kind.model._default_manager.filter(state=WorkState.QUEUED)
    return kind.due(waiting).exists() and not rests(kind.model)


def wake(kind: str, pk: int) -> None:
    """Tell a worker that the row waits. Call it after the commit; a lost wake is sent again."""
    wakeups.send(kind, pk)


def wake_next(kind: str) -> None:
    """For work that comes by the hundred: if each wakes the next, checks get their turn between."""
    waiting = _kinds[kind].model._default_manager.filter(state=WorkState.QUEUED).order_by("pk")
    for pk in _kinds[kind].due(waiting).values_list("pk", flat=True)[:1]:
        wake(kind, pk)


def run(kind: str, pk: int, **options: Any) -> None:
    """Claim a row and call its runner with `options`. Errors are stored in the row, not raised."""
    entry = _kinds[kind]
    row = None if rests(entry.model) else claim(entry.model, pk)
    if row is not None:
        _run_claimed(kind, row, entry.runner, **options)


def continue_in_thread(row: W, runner: Callable[[W], None]) -> None:
    """Hand a claimed row to `runner` in a new thread; the calling runner must then return.

    This is for long waits, which would block a worker process and exceed Celery's time limit.
    `runner` must renew the lease with `keep`. The thread does not outlive its process.
    """
    own = copy.copy(row)

    def finish_row() -> None:
        try:
            _run_claimed(own._meta.label, own, runner)
        finally:
            connections.close_all()

    threading.Thread(target=finish_row, name="continued-work", daemon=True).start()
    row.is_continued = True


def _run_claimed(kind: str, row: Work, runner: Callable[..., None], **options: Any) -> None:
    pk, begun = row.pk, time.monotonic()
    try:
        runner(row, **options)
        if row.state == WorkState.RUNNING and not row.is_continued:
            raise RuntimeError(f"the runner of {kind} did not finish its row")
        if row.is_over:
            log.info("Task %s %s finished in %.1f s", kind, pk, time.monotonic() - begun)
    except LeaseLost:
        log.warning("Task %s %s was taken over by another worker", kind, pk)
    except Exception as error:
        _give_back(row, error)


def _give_back(row: Work, error: Exception) -> None:
    surroundings = trouble(error)
    try:
        if surroundings:
            log.warning(
                "Task %s %s postponed: %s", row._meta.label, row.pk, surroundings, exc_info=error
            )
            rest(row, surroundings)
        else:
            log.error("Task %s %s failed", row._meta.label, row.pk, exc_info=error)
            fail(row, f"{type(error).__name__}: {error}")
    except LeaseLost:
        log.warning("Task %s %s was taken over by another worker", row._meta.label, row.pk)


def sweep(*, everything: bool = False) -> int:
    """Re-send wakes for lost and waiting rows (all of these with `everything`); return how many.

    A row whose worker was lost MAX_ATTEMPTS times is failed instead.
    """
    sent = 0
    for kind in kinds():
        for pk in _due(kind, None if everything else WAKES_PER_SWEEP):
            wake(kind.name, pk)
            sent += 1
    return sent


def _due(kind: Kind, limit: int | None) -> list[int]:
    model = kind.model
    lost = expired(model)
    for row in lost:
        if row.attempt >= MAX_ATTEMPTS:
            _change(
                row,
                WorkState.FAILED,
                finished_at=timezone.now(),
                error=f"Gave up after {row.attempt} attempts because the background worker kept "
                "stopping.",
            )
    if rests(model):
        return []
    waiting = kind.due(model._default_manager.filter(state=WorkState.QUEUED)).order_by("pk")
    return [row.pk for row in lost if row.state == WorkState.RUNNING] + list(
        waiting.values_list("pk", flat=True)[:limit]
    )
