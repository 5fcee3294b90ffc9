"""The registered kinds of background work, and the code that wakes workers and runs their tasks.

For example:

    class Check(Work): ...
    work_queue.register("checks", Check, run_check)          # in AppConfig.ready()
    transaction.on_commit(lambda: work_queue.wake("checks", check.pk))
"""

from __future__ import annotations

import copy
import logging
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext, suppress
from dataclasses import dataclass
from typing import Any

from django.db import DatabaseError, InterfaceError, OperationalError, connections, models

from tournament.core.background import wakeups, work
from tournament.core.background.work import LeaseLost, W, Work, WorkState
from tournament.core.failures import outages
from tournament.core.failures.causes import cause_of

log = logging.getLogger(work.__name__)  # operators filter their logs by this name
RELEASE_INTERVAL = 5.0
"""Seconds between attempts to give a row back while the database is away."""
WAKEUPS_PER_SWEEP = 20
"""Maximum wake-up messages that one `sweep` sends for the queued tasks of each kind.

The limit keeps the broker's queue short.
"""


@dataclass(frozen=True)
class Kind:
    """A registered kind of background work.

    - `name` is also the name of the Celery queue.
    - `model` stores the tasks, and `runner` runs one claimed row. Without a `runner`, the master
      process claims the rows, and background workers ignore them.
    - `label` is a plural noun for display, such as "submission checks".
    - `due` filters the queued rows down to those that should start automatically.
    - `is_long_running` is for work that limits its own fuel or input, and may take any time
      on a busy server. Its lease is renewed automatically, and Celery's usual limit does not apply.
    """

    name: str
    model: type[Work]
    runner: Callable[..., None] | None
    label: str = ""
    due: Callable[[models.QuerySet[Any]], models.QuerySet[Any]] = lambda waiting: waiting
    is_long_running: bool = False


_kinds: dict[str, Kind] = {}


def register(
    name: str, model: type[W], runner: Callable[[W], None] | None, label: str = "", **more: Any
) -> None:
    """Register a kind of work under `name`, which is also its queue. Call from `ready()`."""
    _kinds[name] = Kind(name, model, runner, label or name, **more)
    if _kinds[name].is_long_running:
        wakeups.extend_time_limit(name)


def kinds() -> list[Kind]:
    return [_kinds[name] for name in sorted(_kinds)]


def worker_kinds() -> list[Kind]:
    return [kind for kind in kinds() if kind.runner]


def has_due_rows(kind: Kind) -> bool:
    """Return True if this kind of work has queued rows that are due, and is not backing off."""
    waiting = kind.model._default_manager.filter(state=WorkState.QUEUED)
    return kind.due(waiting).exists() and not work.is_backing_off(kind.model)


def wake(kind: str, pk: int) -> None:
    """Notify a worker of a queued task. Call after the commit. `sweep` resends lost messages."""
    wakeups.send(kind, pk)


def wake_next(kind: str) -> None:
    """Wake a worker for the oldest queued task of this kind that is due.

    Use this for work that is queued in bulk, and call it again at the end of each task. The batch
    then does not fill the broker with messages, so other work, such as checking uploads, can run
    between its tasks.
    """
    waiting = _kinds[kind].model._default_manager.filter(state=WorkState.QUEUED).order_by("pk")
    for pk in _kinds[kind].due(waiting).values_list("pk", flat=True)[:1]:
        wake(kind, pk)


def retry_all(kind: str) -> int:
    """Requeue the failed tasks of one kind, and return their number.

    Workers are notified of the first tasks at once, and of the rest by `sweep`. Raises KeyError for
    an unknown kind.
    """
    failed = _kinds[kind].model._default_manager.filter(state=WorkState.FAILED).order_by("pk")
    queued = [row.pk for row in failed.only("state", "attempt", "owner") if work.retry(row)]
    for pk in queued[:WAKEUPS_PER_SWEEP]:
        wake(kind, pk)
    return len(queued)


def run(kind: str, pk: int, **options: Any) -> None:
    """Claim the task `pk` and run it with `options`. Errors are stored in its row, not raised."""
    entry = _kinds[kind]
    if entry.runner is None or work.is_backing_off(entry.model):
        return
    if row := work.claim(entry.model, pk):
        with _renewing_lease(row) if entry.is_long_running else nullcontext():
            _run_claimed(kind, row, entry.runner, **options)


@contextmanager
def _renewing_lease(row: Work) -> Iterator[None]:
    """Renew the lease on `row` from another thread, until the block ends or the lease is lost."""
    own, is_over = copy.copy(row), threading.Event()

    def renew() -> None:
        while not is_over.wait(work.LEASE.total_seconds() / 6):
            try:
                work.renew_lease(own)
            except LeaseLost:
                return
            except DatabaseError as error:
                outages.report_error(_activity(own), error)
            finally:
                connections.close_all()

    threading.Thread(target=renew, name="lease", daemon=True).start()
    try:
        yield
    finally:
        is_over.set()


def continue_in_thread(row: W, runner: Callable[[W], None]) -> None:
    """Hand a claimed row to `runner` in a new thread. The calling runner must then return.

    This is for long waits, which would block a worker process and exceed Celery's time limit.
    `runner` must call `renew_lease` regularly. The thread does not outlive its process.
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
    pk, started = row.pk, time.monotonic()
    claimed = copy.copy(row)  # `row` says "done" even if the transaction is then rolled back.
    try:
        runner(row, **options)
        if row.state == WorkState.RUNNING and not row.is_continued:
            raise RuntimeError(f"the runner of {kind} did not finish its row")
        if row.is_over:
            log.info("Task %s %s finished in %.1f s", kind, pk, time.monotonic() - started)
            outages.clear(_activity(row))
    except LeaseLost:
        log.warning("Task %s %s was taken over by another worker", kind, pk)
    except Exception as error:
        try:
            record_error(claimed, error)
        except OperationalError, InterfaceError:
            threading.Thread(target=_release_later, args=(claimed,), daemon=True).start()


def _release_later(row: Work) -> None:
    """Requeue a row once the database is back, instead of leaving it until its lease expires."""
    while row.state == WorkState.RUNNING:
        time.sleep(RELEASE_INTERVAL)
        try:
            with suppress(OperationalError, InterfaceError):
                work.postpone(row)
        except LeaseLost:
            break
        finally:
            connections.close_all()
    outages.clear(_activity(row))


def record_error(row: Work, error: Exception) -> None:
    """Record an error and release the claimed task. A site outage does not use up an attempt."""
    try:
        if cause := cause_of(error):
            outages.report_error(_activity(row), error)
            work.back_off(row, cause.sentence)
        else:
            log.error("Task %s %s failed", row._meta.label, row.pk, exc_info=error)
            work.fail(row, f"{type(error).__name__}: {error}")
    except LeaseLost:
        log.warning("Task %s %s was taken over by another worker", row._meta.label, row.pk)


def _activity(row: Work) -> str:
    return f"running {row._meta.label} tasks"


def sweep(*, everything: bool = False) -> int:
    """Notify workers again of abandoned and queued tasks, and return the number of messages sent.

    A task is abandoned if its worker has died or its lease has expired. An abandoned task that has
    had `MAX_ATTEMPTS` attempts gets no message and is marked as failed.

    At most `WAKEUPS_PER_SWEEP` queued tasks of each kind get a message, oldest first.
    `everything=True` lifts that limit.
    """
    sent = 0
    for kind in kinds():
        for pk in _rows_to_wake(kind, None if everything else WAKEUPS_PER_SWEEP):
            wake(kind.name, pk)
            sent += 1
    return sent


def _rows_to_wake(kind: Kind, limit: int | None) -> list[int]:
    model = kind.model
    abandoned = work.abandoned_rows(model)
    for row in abandoned:
        work.fail_if_exhausted(row)
    if kind.runner is None or work.is_backing_off(model):
        return []
    waiting = kind.due(model._default_manager.filter(state=WorkState.QUEUED)).order_by("pk")
    return [row.pk for row in abandoned if row.state == WorkState.RUNNING] + list(
        waiting.values_list("pk", flat=True)[:limit]
    )
