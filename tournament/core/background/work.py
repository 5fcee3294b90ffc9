"""The states and leases of background tasks, which are stored as database rows.

Each task completes exactly once, even if processes are killed. A task's row holds all of its state.
Celery messages only notify workers that a row is queued.

A worker claims a row by taking a lease on it. If the lease expires, another worker may take over.
The worker passes the row to a registered runner function, which does the work outside any
transaction. The runner then writes its results and calls `finish(row)`, both in one
`transaction.atomic()` block. If the lease has been lost, `finish` raises LeaseLost and the results
are rolled back.
"""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import Any, ClassVar, TypeVar

from django.db import models
from django.utils import timezone

from tournament.core.background import lease_owner

LEASE = timedelta(seconds=180)
"""Duration of a worker's claim on a row.

It must exceed Celery's time limit for one task, unless the task's kind is long-running.
"""
MAX_FAILURES = 3
"""Number of attempts after which a task that raises an exception is marked as failed."""
MAX_ATTEMPTS = 10
"""Number of attempts after which a task whose worker dies is marked as failed."""
BACKOFF = timedelta(seconds=30)
"""Time for which all work of one kind is paused after a transient error."""
_MAX_CLOCK_SKEW = timedelta(seconds=30)
"""Maximum time by which another machine's clock may be ahead."""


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
"""Allowed next states for each state. RUNNING to RUNNING renews or takes over a lease."""


class LeaseLost(Exception):
    """Another worker has taken over the task, so this worker must not write any results."""


class Preempted(Exception):
    """Low-priority work was interrupted by other work and will be restarted later."""


class Work(models.Model):
    """Abstract model for a background task. Only this module's functions may change its fields."""

    state = models.CharField(max_length=10, choices=WorkState, default=WorkState.QUEUED)
    attempt = models.PositiveIntegerField(default=0)
    owner = models.CharField(
        max_length=lease_owner.MAX_LENGTH, blank=True, default="", editable=False
    )
    lease_until = models.DateTimeField(null=True, blank=True)
    error = models.TextField(blank=True, default="", editable=False)
    # Set while the row is backing off after a transient error, which is described in `error`.
    rests_until = models.DateTimeField(null=True, default=None, editable=False)
    created_at = models.DateTimeField(auto_now_add=True)
    started_at = models.DateTimeField(null=True, blank=True)
    finished_at = models.DateTimeField(null=True, blank=True)

    RESET_ON_RETRY: ClassVar[dict[str, Any]] = {}
    """Values to which `retry` resets the fields that a subclass adds."""
    is_continued = False  # set on the instance by `continue_in_thread`; not stored

    class Meta:
        abstract = True
        indexes = [models.Index(fields=["state", "id"], name="%(class)s_state")]

    @property
    def is_over(self) -> bool:
        """True if the task is done or has failed, so that it will not run again automatically."""
        return self.state in (WorkState.DONE, WorkState.FAILED)

    @property
    def is_due(self) -> bool:
        """True if this queued task may start now. A wake-up message does not override this.

        A subclass can return False to delay the task, for example until an email's retry time.
        """
        return True


W = TypeVar("W", bound=Work)


def claim(model: type[W], pk: int) -> W | None:
    """Claim a row for this process and return it, or return None if it is not available.

    A row is available if it is queued and due, or if its previous worker has abandoned it.
    """
    row = model._default_manager.filter(pk=pk).first()
    if row is None or not ((row.state == WorkState.QUEUED and row.is_due) or is_abandoned(row)):
        return None
    now = timezone.now()
    taken = _transition(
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


def renew_lease(row: Work, **fields: Any) -> None:
    """Extend this worker's claim on a task until `LEASE` from now, and save `fields` in its row.

    Raises LeaseLost if this worker no longer holds the claim.
    """
    renewed = _transition(row, WorkState.RUNNING, lease_until=timezone.now() + LEASE, **fields)
    _require_lease(renewed, row)


def finish(row: Work, **fields: Any) -> None:
    """Mark a task that this worker has claimed as done, and save `fields` in its row.

    Call this in the transaction that writes the task's results, so that they are stored exactly
    once. Raises LeaseLost if this worker no longer holds the claim.
    """
    done = _transition(row, WorkState.DONE, finished_at=timezone.now(), lease_until=None, **fields)
    _require_lease(done, row)


def fail(row: Work, error: str, *, permanent: bool = False, **fields: Any) -> None:
    """Record an error on a claimed row and requeue the row.

    The row is marked as failed instead if `permanent` is true or it has had `MAX_FAILURES`
    attempts.
    """
    fields |= {"lease_until": None, "error": error}
    if permanent or row.attempt >= MAX_FAILURES:
        _require_lease(
            _transition(row, WorkState.FAILED, finished_at=timezone.now(), **fields), row
        )
    else:
        _require_lease(_transition(row, WorkState.QUEUED, owner="", **fields), row)


def back_off(row: Work, reason: str) -> None:
    """Requeue a claimed task after a transient error, without counting the attempt.

    All work of the same kind pauses for `BACKOFF`. After the pause, `sweep` restarts the queued
    tasks a few at a time.
    """
    postpone(row, error=reason, rests_until=timezone.now() + BACKOFF)


def postpone(row: Work, **fields: Any) -> None:
    """Requeue a claimed task without counting the attempt. It waits for the next `sweep`."""
    fields = {"owner": "", "lease_until": None, **fields}
    _require_lease(_transition(row, WorkState.QUEUED, attempt=row.attempt - 1, **fields), row)


def is_backing_off(model: type[Work]) -> bool:
    """Return True while `back_off` has paused all tasks of `model` after a transient error."""
    waiting = model._default_manager.filter(state=WorkState.QUEUED)
    now = timezone.now()
    return waiting.filter(
        rests_until__gt=now, rests_until__lte=now + BACKOFF + _MAX_CLOCK_SKEW
    ).exists()


def retry(row: Work) -> bool:
    """Requeue a failed row and reset its attempt count. Return False if the row is not failed."""
    if row.state != WorkState.FAILED:
        return False
    return _transition(
        row, WorkState.QUEUED, attempt=0, owner="", finished_at=None, **row.RESET_ON_RETRY
    )


def is_abandoned(row: Work) -> bool:
    """Return True if the row is running but its worker has died or its lease has expired."""
    if row.state != WorkState.RUNNING:
        return False
    return not is_lease_valid(row.lease_until, LEASE) or lease_owner.is_dead(row.owner)


def started_before(other: Work, row: Work) -> bool:
    """Return True if the task `other` is still running and was started before the task `row`.

    To run tasks one at a time, a runner can postpone its own `row` if this is true for any other
    task.
    """
    is_running = other.state == WorkState.RUNNING and not is_abandoned(other)
    return is_running and (other.started_at, other.pk) < (row.started_at, row.pk)


def is_lease_valid(until: datetime | None, length: timedelta) -> bool:
    """Return True if a lease of the given `length` that expires at `until` is still valid.

    An expiry more than `length` ahead is invalid, because the clock must have been set back.
    """
    return until is not None and timedelta(0) < until - timezone.now() <= length + _MAX_CLOCK_SKEW


def abandoned_rows(model: type[W]) -> list[W]:
    """Return the running rows whose worker has died or whose lease has expired, oldest first."""
    running = model._default_manager.filter(state=WorkState.RUNNING).order_by("pk")
    return [row for row in running if is_abandoned(row)]


def fail_if_exhausted(row: Work) -> None:
    """Mark an abandoned row as failed if it has had `MAX_ATTEMPTS` attempts."""
    if row.attempt >= MAX_ATTEMPTS:
        error = f"Gave up after {row.attempt} attempts because the background worker kept stopping."
        _transition(row, WorkState.FAILED, finished_at=timezone.now(), error=error)


def _transition(row: Work, target: WorkState, **fields: Any) -> bool:
    """Move `row` to `target` and save `fields`. Return False if another worker has changed it.

    Every state change uses this compare-and-swap on state, attempt and owner.
    """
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


def _require_lease(changed: bool, row: Work) -> None:
    if not changed:
        raise LeaseLost(f"{row._meta.label} {row.pk} was taken over")
