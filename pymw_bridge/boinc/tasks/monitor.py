"""How workunits of open tasks get on: progress, missed deadlines, and whether hosts take them."""

from __future__ import annotations

import logging
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from pymw_bridge.boinc.rows import Result
from pymw_bridge.boinc.states import AssimilateState, Outcome, Reach, ServerState
from pymw_bridge.boinc.store import Store
from pymw_bridge.boinc.tasks.open_tasks import OpenTasks
from pymw_bridge.boinc.validation.transitioner import called_for, is_called
from pymw_bridge.task import Task

__all__ = ["Watch"]

_log = logging.getLogger(__name__)

_AT_ONCE = 500
_HEAD = 50  # results that come next; whoever stays among them is passed over by every host
_HEAD_EVERY = 10.0
_MOST_MISSED = 2


@dataclass(frozen=True, slots=True)
class _Seen:
    """A workunit as of the look `at` a moment. `waiting`: an unsent result while none is under
    way."""

    at: float
    missed: int
    waiting: Result | None


class Watch:
    """Looks at a bounded number of workunits at a time; one thread looks, any thread asks.

    With `patience`, what is `stalled` for so long becomes a result for trusted hosts too.
    """

    def __init__(self, store: Store, tasks: OpenTasks, patience: float | None = None) -> None:
        self._store = store
        self._tasks = tasks
        self._patience = patience
        self._seen: dict[int, _Seen] = {}
        self._next = 0
        self._contact = {Reach.TRUSTED: 0.0, Reach.VOLUNTEERS: 0.0}
        self._heads: dict[int, float] = {}  # result -> since when it has been among the next ones
        self._next_heads = 0.0
        self._began = 0.0  # before that hosts may have had nobody to ask

    def look(self, now: float) -> None:
        """Tell some of the tasks how far they are, and note what else there is to know."""
        self._began = self._began or now
        numbers = self._tasks.workunits()
        if not numbers:
            self._seen, self._heads = {}, {}
            return
        self._next %= len(numbers)
        some = numbers[self._next : self._next + _AT_ONCE]
        self._next += _AT_ONCE
        # First of all: whoever asks meanwhile must not measure this look by a contact of the last.
        self._contact[Reach.VOLUNTEERS] = self._store.last_contact()
        self._contact[Reach.TRUSTED] = self._store.last_contact(trusted=True)
        results = self._store.results_of(some)
        known = self._tasks.known(some)
        for number, task in known.items():
            self._look_at(number, task, results.get(number, []), now)
        self._renew({n: task for n, task in known.items() if _is_over(results.get(n, []))})
        if self._patience is not None:
            self._call_the_server(known, self._patience, now)
        if now >= self._next_heads:
            self._next_heads = now + _HEAD_EVERY
            self._look_at_heads(now)
            open_ones = set(numbers)
            self._seen = {n: seen for n, seen in self._seen.items() if n in open_ones}

    def _renew(self, over: Mapping[int, Task]) -> None:
        """Enlist tasks again whose outcome another program with their key has taken already, or
        whose workunit it has replaced."""
        keyed = {task.key: number for number, task in over.items() if task.key}
        latest = self._store.workunits_by_key(keyed) if keyed else {}
        for key, number in keyed.items():
            mine = latest[key] if key in latest and latest[key].id == number else None
            if mine is None or mine.assimilate_state is AssimilateState.DONE:
                self._tasks.renew(over[number])

    def _call_the_server(self, known: Mapping[int, Task], patience: float, now: float) -> None:
        stalled = {n: why for n, task in known.items() if (why := self.stalled(task, patience))}
        if not stalled:
            return

        def write() -> list[Result]:
            locked = [self._store.lock_workunit(number) for number in sorted(stalled)]
            results = self._store.results_of(list(stalled))
            new = [
                result
                for each in locked
                if each is not None
                for result in called_for(each, results.get(each.id, ()), now=now)
            ]
            self._store.add_results(new)
            return new

        for result in self._store.atomically(write):
            _log.info("the server will also compute %s: %s", result.name, stalled[result.workunit])

    def stalled(self, task: Task, patience: float) -> str:
        """See `interfaces.base`; as of the last look at the task."""
        seen = self._seen.get(self._tasks.workunit_of(task))
        if seen is None:
            return ""
        if seen.missed >= _MOST_MISSED:
            return f"hosts missed the deadline {seen.missed} times"
        waiting = seen.waiting
        if waiting is None:
            return ""
        if seen.at - max(waiting.created, self._contact[waiting.reach], self._began) >= patience:
            return f"no eligible host has requested work for {patience:g} seconds"
        if seen.at - self._heads.get(waiting.id, seen.at) >= patience:
            return "the task is first in the queue, but all hosts are busy or ineligible"
        return ""

    def _look_at(self, number: int, task: Task, results: Sequence[Result], now: float) -> None:
        under_way = [r for r in results if r.server_state == ServerState.IN_PROGRESS]
        unsent = [r for r in results if r.server_state == ServerState.UNSENT and not r.for_trusted]
        if under_way:
            task.task_started()
            task.set_progress(max(result.progress for result in under_way))
        if is_called(results):
            self._seen.pop(number, None)
            return
        self._seen[number] = _Seen(
            at=now,
            missed=sum(result.outcome == Outcome.NO_REPLY for result in results),
            waiting=unsent[0] if unsent and not under_way else None,
        )

    def _look_at_heads(self, now: float) -> None:
        if not any(seen.waiting for seen in self._seen.values()):
            self._heads = {}
            return
        heads = self._store.atomically(self._next_ones)
        self._heads = {number: self._heads.get(number, now) for number in heads}

    def _next_ones(self) -> set[int]:
        return {
            assignment.result.id
            for trusted in (False, True)
            for assignment in self._store.unsent(trusted=trusted, limit=_HEAD)
        }


def _is_over(results: Sequence[Result]) -> bool:
    return all(result.server_state == ServerState.OVER for result in results)
