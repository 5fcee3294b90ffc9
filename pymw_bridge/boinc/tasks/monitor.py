"""Monitoring of open workunits: their progress, missed deadlines, and whether hosts take them."""

from __future__ import annotations

import logging
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass

from pymw_bridge.boinc.rows import Result
from pymw_bridge.boinc.states import AssimilateState, Outcome, Reach, ServerState
from pymw_bridge.boinc.store import Store
from pymw_bridge.boinc.tasks.open_tasks import OpenTasks
from pymw_bridge.boinc.validation.transitioner import has_pending_trusted, request_trusted_result
from pymw_bridge.task import Task

__all__ = ["Monitor"]

_log = logging.getLogger(__name__)

_WORKUNITS_PER_STEP = 500
# results at the head of the queue; a result that stays there is being skipped by every host
_HEAD_SIZE = 50
_HEAD_CHECK_INTERVAL = 10.0
_WITHHELD_CHECK_INTERVAL = 5.0
_MAX_MISSED = 2
_MAX_CLOCK_SKEW = 60.0  # seconds by which a web server's clock may be ahead


@dataclass(frozen=True, slots=True)
class _Snapshot:
    """The state of a workunit at the time `at`, used to detect stalled tasks.

    `missed` counts the missed deadlines. `waiting` is an unsent result of the workunit, or None if
    there is no unsent result or another result is in progress. `is_from_future` means that the
    clock has been set back, so that the workunit's deadlines are too far away.
    """

    at: float
    missed: int
    waiting: Result | None
    is_from_future: bool = False


class Monitor:
    """Tracks the progress of workunits, a limited number per call, and detects stalled tasks.

    Only one thread may update the monitor, but any thread may call `stalled`.

    If `patience` is set, the server or a trusted host is asked to compute any workunit that has
    stalled for that many seconds, or that `withheld` selects (see `Resources`).
    """

    def __init__(
        self,
        store: Store,
        tasks: OpenTasks,
        patience: float | None = None,
        withheld: Callable[[Collection[int]], Collection[int]] | None = None,
    ) -> None:
        self._withheld = withheld
        self._next_withheld = 0.0
        self._store = store
        self._tasks = tasks
        self._patience = patience
        self._seen: dict[int, _Snapshot] = {}
        self._next = 0
        self._contact = {Reach.TRUSTED: 0.0, Reach.VOLUNTEERS: 0.0}
        # result ID -> time at which the result reached the head of the queue
        self._heads: dict[int, float] = {}
        self._next_heads = 0.0
        self._started = 0.0  # time of the first check; before that, the project may have been down
        self._checked = 0.0
        self._woken: set[int] = set()

    def check(self, now: float) -> None:
        """Update the progress of the next group of tasks, and record which are stalled."""
        if now < self._checked - _MAX_CLOCK_SKEW:
            self._started, self._next_heads, self._heads = 0.0, 0.0, {}
            self._next_withheld = 0.0
        self._started, self._checked = self._started or now, now
        numbers = self._tasks.workunits()
        if not numbers:
            self._seen, self._heads = {}, {}
            return
        self._next %= len(numbers)
        group = numbers[self._next : self._next + _WORKUNITS_PER_STEP]
        self._next += _WORKUNITS_PER_STEP
        # Update the contact times first, so that a concurrent `stalled` call does not compare new
        # snapshots with old contact times.
        for reach in self._contact:
            contact = self._store.last_contact(trusted=reach is Reach.TRUSTED)
            self._contact[reach] = contact if contact < now + _MAX_CLOCK_SKEW else 0.0
        results = self._store.results_of(group)
        known = self._tasks.known(group)
        for number, task in known.items():
            self._check_workunit(number, task, results.get(number, []), now)
        self._wake([n for n in known if _is_from_future(results.get(n, []), now)], now)
        self._renew({n: task for n, task in known.items() if _is_over(results.get(n, []))})
        if self._patience is not None:
            self._escalate_stalled(known, self._patience, now)
        if now >= self._next_heads:
            self._next_heads = now + _HEAD_CHECK_INTERVAL
            self._check_queue_head(now)
            open_ids = set(numbers)
            self._seen = {n: seen for n, seen in self._seen.items() if n in open_ids}
            self._woken &= open_ids

    def _wake(self, workunits: Sequence[int], now: float) -> None:
        """After the clock is set back, have the server re-examine each of these workunits once."""
        if new := [number for number in workunits if number not in self._woken]:
            self._store.atomically(lambda: self._store.wake(new, now=now))
            self._woken.update(new)

    def _renew(self, over: Mapping[int, Task]) -> None:
        """Requeue a task if another program has replaced its workunit or taken its result.

        This happens when two programs submit tasks with the same `Task.key`, because those tasks
        share a workunit. `over` maps the IDs of workunits whose results have all ended to their
        tasks.
        """
        keyed = {task.key: number for number, task in over.items() if task.key}
        latest = self._store.workunits_by_key(keyed) if keyed else {}
        for key, number in keyed.items():
            current = latest[key] if key in latest and latest[key].id == number else None
            if current is None or current.assimilate_state is AssimilateState.DONE:
                self._tasks.renew(over[number])

    def _escalate_stalled(self, known: Mapping[int, Task], patience: float, now: float) -> None:
        stalled = {n: why for n, task in known.items() if (why := self.stalled(task, patience))}
        stalled |= dict.fromkeys(self._find_withheld(now), "no host that is online may have it")
        if not stalled:
            return

        def write() -> list[Result]:
            locked = [self._store.lock_workunit(number) for number in sorted(stalled)]
            results = self._store.results_of(list(stalled))
            new = [
                result
                for each in locked
                if each is not None
                for result in request_trusted_result(each, results.get(each.id, ()), now=now)
            ]
            self._store.add_results(new)
            return new

        for result in self._store.atomically(write):
            _log.info("the server will also compute %s: %s", result.name, stalled[result.workunit])

    def _find_withheld(self, now: float) -> Collection[int]:
        """Return the withheld workunits among the oldest that wait, but only every few seconds."""
        if self._withheld is None or now < self._next_withheld:
            return ()
        waiting = sorted(number for number, seen in self._seen.items() if seen.waiting)
        if not waiting:
            return ()
        self._next_withheld = now + _WITHHELD_CHECK_INTERVAL
        return self._withheld(waiting[:_WORKUNITS_PER_STEP])

    def stalled(self, task: Task, patience: float) -> str:
        """Return why the task has made no progress for `patience` seconds, or "".

        The answer is based on the most recent `check` of the task's workunit.
        """
        seen = self._seen.get(self._tasks.workunit_of(task))
        if seen is None:
            return ""
        if seen.is_from_future:
            return "the server's clock has been set back"
        if seen.missed >= _MAX_MISSED:
            return f"hosts missed the deadline {seen.missed} times"
        waiting = seen.waiting
        if waiting is None:
            return ""
        if seen.at - max(waiting.created, self._contact[waiting.reach], self._started) >= patience:
            return f"no eligible host has requested work for {patience:g} seconds"
        if seen.at - self._heads.get(waiting.id, seen.at) >= patience:
            return "the task is first in the queue, but all hosts are busy or ineligible"
        return ""

    def _check_workunit(
        self, number: int, task: Task, results: Sequence[Result], now: float
    ) -> None:
        in_progress = [r for r in results if r.server_state == ServerState.IN_PROGRESS]
        unsent = [r for r in results if r.server_state == ServerState.UNSENT and not r.for_trusted]
        if in_progress:
            task.task_started()
            task.set_progress(max(result.progress for result in in_progress))
        if has_pending_trusted(results):
            self._seen.pop(number, None)
            return
        self._seen[number] = _Snapshot(
            at=now,
            missed=sum(result.outcome == Outcome.NO_REPLY for result in results),
            waiting=unsent[0] if unsent and not in_progress else None,
            is_from_future=_is_from_future(results, now),
        )

    def _check_queue_head(self, now: float) -> None:
        if not any(seen.waiting for seen in self._seen.values()):
            self._heads = {}
            return
        heads = self._store.atomically(self._queue_head)
        self._heads = {number: self._heads.get(number, now) for number in heads}

    def _queue_head(self) -> set[int]:
        return {
            assignment.result.id
            for trusted in (False, True)
            for assignment in self._store.unsent(trusted=trusted, limit=_HEAD_SIZE)
        }


def _is_from_future(results: Sequence[Result], now: float) -> bool:
    times = (max(result.created, result.sent, result.received) for result in results)
    return max(times, default=0.0) > now + _MAX_CLOCK_SKEW


def _is_over(results: Sequence[Result]) -> bool:
    return all(result.server_state == ServerState.OVER for result in results)
