"""The assimilator, which delivers each finished workunit's outcome to its task exactly once."""

from __future__ import annotations

import logging
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path

from pymw_bridge.boinc.rows import Result, Workunit
from pymw_bridge.boinc.store import Store
from pymw_bridge.boinc.tasks.open_tasks import OpenTasks
from pymw_bridge.boinc.tasks.outcome import outcome_of_workunit, when_final
from pymw_bridge.boinc.validation.transitioner import assimilated, cancelled
from pymw_bridge.task import Task

__all__ = ["Assimilator"]

_log = logging.getLogger(__name__)

_WORKUNITS_PER_STEP = 200


class Assimilator:
    """Completes the tasks whose workunits have ended, and cancels the workunits of unwanted tasks.

    A workunit is marked as assimilated (delivered) only after its task's result is final. If the
    master records results in a journal on disk, a result is final once it is recorded. A master
    that restarts before that point can still collect the outcome from the workunit.

    A workunit may end while no task in this process is waiting for it. Its outcome is kept for
    `retention` seconds, because another program or a restarted master may need it.
    """

    def __init__(
        self, store: Store, tasks: OpenTasks, output: Callable[[str], Path], retention: float
    ) -> None:
        self._store = store
        self._tasks = tasks
        self._output = output
        self._retention = retention
        self._delivered: list[int] = []
        self._unclaimed: dict[int, float] = {}

    def end_dropped(self, now: float) -> bool:
        """Cancel a limited number of unwanted workunits. Return True if there were any."""
        dropped = self._tasks.dropped(_WORKUNITS_PER_STEP)
        self._rewrite(dropped, now, lambda each: cancelled(each, now=now))
        self._tasks.ended(dropped)
        return bool(dropped)

    def settle(self, now: float) -> bool:
        """Pass the value or error of each finished workunit to the task that is waiting for it.

        One call handles a limited number of workunits. Return True if any workunit was passed to a
        task or marked as assimilated.
        """
        settled = self._settle_ended(now)
        # Mark all of them, so that a retried task does not reattach to the workunit that failed.
        while self._mark_delivered(now):
            settled += 1
        return bool(settled)

    def flush(self, now: float) -> None:
        """Save all pending cancellations and deliveries. Call this before shutting down."""
        while self.end_dropped(now) or self._mark_delivered(now):
            pass

    def _settle_ended(self, now: float) -> int:
        ready = self._store.to_assimilate(limit=_WORKUNITS_PER_STEP + len(self._unclaimed))
        ours = self._tasks.known([workunit.id for workunit in ready])
        results = self._store.results_of(list(ours)) if ours else {}
        for workunit in ready:
            if workunit.id in ours:
                self._hand_over(ours[workunit.id], workunit, results.get(workunit.id, ()))
        self._expire_unclaimed([each for each in ready if each.id not in ours], now)
        return len(ours)

    def _hand_over(self, task: Task, workunit: Workunit, results: Sequence[Result]) -> None:
        outcome = outcome_of_workunit(workunit, results, self._output)
        if self._tasks.settle(task):
            outcome.apply_to(task, self._tasks.fail)
            when_final(task, partial(self._deliver, workunit.id))

    def _deliver(self, workunit: int) -> None:
        self._delivered.append(workunit)
        self._tasks.work_available.set()

    def _expire_unclaimed(self, unclaimed: Sequence[Workunit], now: float) -> None:
        self._unclaimed = {each.id: self._unclaimed.get(each.id, now) for each in unclaimed}
        for workunit in unclaimed:
            if now - self._unclaimed[workunit.id] > self._retention:
                _log.info(
                    "no task is waiting for workunit %s any more; discarding its result",
                    workunit.name,
                )
                self._delivered.append(workunit.id)

    def _mark_delivered(self, now: float) -> int:
        delivered = self._delivered[:_WORKUNITS_PER_STEP]
        self._rewrite(delivered, now, lambda each: each)
        del self._delivered[: len(delivered)]
        return len(delivered)

    def _rewrite(
        self, workunits: Sequence[int], now: float, change: Callable[[Workunit], Workunit]
    ) -> None:
        """Apply `change` to the workunits and mark them as assimilated, in one transaction."""
        if not workunits:
            return

        def write() -> None:
            locked = [self._store.lock_workunit(number) for number in sorted(set(workunits))]
            self._store.save_workunits(
                [assimilated(change(each), now=now) for each in locked if each is not None]
            )

        self._store.atomically(write)
