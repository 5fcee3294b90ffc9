"""The assimilator: hands the outcomes of workunits to their tasks, each once."""

from __future__ import annotations

import logging
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path

from pymw_bridge.boinc.rows import Result, Workunit
from pymw_bridge.boinc.store import Store
from pymw_bridge.boinc.tasks.open_tasks import OpenTasks
from pymw_bridge.boinc.tasks.outcome import ending, when_known
from pymw_bridge.boinc.validation.transitioner import assimilated, cancelled
from pymw_bridge.task import Task

__all__ = ["Assimilator"]

_log = logging.getLogger(__name__)

_AT_ONCE = 200


class Assimilator:
    """Settles tasks whose workunits have ended, and ends workunits whose tasks were dropped.

    A workunit counts as assimilated only when its task's result is known for good (in the journal,
    if there is one); until then the next master meets it again. Outcomes that no task here waits
    for may be another program's, or a later master's: they are kept for `patience` seconds.
    """

    def __init__(
        self, store: Store, tasks: OpenTasks, output: Callable[[str], Path], patience: float
    ) -> None:
        self._store = store
        self._tasks = tasks
        self._output = output
        self._patience = patience
        self._delivered: list[int] = []
        self._unclaimed: dict[int, float] = {}

    def end_dropped(self, now: float) -> bool:
        """Cancel the workunits of some of the tasks that were dropped; whether there were any."""
        dropped = self._tasks.dropped(_AT_ONCE)
        self._rewrite(dropped, now, lambda each: cancelled(each, now=now))
        self._tasks.ended(dropped)
        return bool(dropped)

    def settle(self, now: float) -> bool:
        """Settle a bounded number of tasks; whether there was anything to do."""
        settled = self._settle_ended(now)
        while self._mark_delivered(now):  # all: a retry must not meet the workunit that failed
            settled += 1
        return bool(settled)

    def write_down(self, now: float) -> None:
        """Before the end: all that was dropped, and all that was delivered."""
        while self.end_dropped(now) or self._mark_delivered(now):
            pass

    def _settle_ended(self, now: float) -> int:
        ready = self._store.to_assimilate(limit=_AT_ONCE + len(self._unclaimed))
        ours = self._tasks.known([workunit.id for workunit in ready])
        results = self._store.results_of(list(ours)) if ours else {}
        for workunit in ready:
            if workunit.id in ours:
                self._hand_over(ours[workunit.id], workunit, results.get(workunit.id, ()))
        self._look_after([each for each in ready if each.id not in ours], now)
        return len(ours)

    def _hand_over(self, task: Task, workunit: Workunit, results: Sequence[Result]) -> None:
        told = ending(workunit, results, self._output)
        if self._tasks.settle(task):
            told.tell(task, self._tasks.fail)
            when_known(task, partial(self._deliver, workunit.id))

    def _deliver(self, workunit: int) -> None:
        self._delivered.append(workunit)
        self._tasks.news.set()

    def _look_after(self, unclaimed: Sequence[Workunit], now: float) -> None:
        self._unclaimed = {each.id: self._unclaimed.get(each.id, now) for each in unclaimed}
        for workunit in unclaimed:
            if now - self._unclaimed[workunit.id] > self._patience:
                _log.info(
                    "no task is waiting for workunit %s any more; discarding its result",
                    workunit.name,
                )
                self._delivered.append(workunit.id)

    def _mark_delivered(self, now: float) -> int:
        delivered = self._delivered[:_AT_ONCE]
        self._rewrite(delivered, now, lambda each: each)
        del self._delivered[: len(delivered)]
        return len(delivered)

    def _rewrite(
        self, workunits: Sequence[int], now: float, change: Callable[[Workunit], Workunit]
    ) -> None:
        """Change these workunits, in one transaction, and let nobody wait for them any more."""
        if not workunits:
            return

        def write() -> None:
            locked = [self._store.lock_workunit(number) for number in sorted(set(workunits))]
            self._store.save_workunits(
                [assimilated(change(each), now=now) for each in locked if each is not None]
            )

        self._store.atomically(write)
