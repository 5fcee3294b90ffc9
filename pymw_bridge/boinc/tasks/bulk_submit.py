"""Tasks on their way into the project: in bulk, each once however often it is submitted."""

from __future__ import annotations

import errno
import logging
from collections.abc import Callable, Sequence
from dataclasses import replace
from pathlib import Path

from pymw_bridge.boinc.rows import Workunit
from pymw_bridge.boinc.states import AssimilateState, ErrorMask
from pymw_bridge.boinc.store import Store, StoreUnavailable
from pymw_bridge.boinc.tasks.open_tasks import OpenTasks
from pymw_bridge.boinc.tasks.outcome import Ending, ending
from pymw_bridge.boinc.tasks.submission import Submitter, Terms
from pymw_bridge.boinc.validation.transitioner import assimilated
from pymw_bridge.errors import WorkunitFailed
from pymw_bridge.task import Task

__all__ = ["Enlister", "TermsOf", "default_terms"]

_log = logging.getLogger(__name__)

TermsOf = Callable[[Sequence[Task]], Sequence[Terms | None]]
"""The terms of tasks, in their order; None: no host may compute it."""

_AT_ONCE = 1000


def default_terms(tasks: Sequence[Task]) -> Sequence[Terms]:
    """Any host may compute them."""
    return [Terms()] * len(tasks)


class Enlister:
    """Gives workunits to new tasks.

    A task whose key a workunit has meets it again, whether that is under way or has ended well. One
    that failed, was cancelled, or whose output is gone, is replaced by a new one; so is the one of
    a former attempt.
    """

    def __init__(
        self,
        store: Store,
        submitter: Submitter,
        tasks: OpenTasks,
        terms: TermsOf,
        output: Callable[[str], Path],
    ) -> None:
        self._store = store
        self._submitter = submitter
        self._tasks = tasks
        self._terms = terms
        self._output = output

    def enlist(self, now: float) -> bool:
        """Enlist what is new, a bounded number; whether there was something."""
        tasks = self._tasks.take_new(_AT_ONCE)
        if not tasks:
            return False
        waiting = dict.fromkeys(tasks)
        try:
            former = self._former(tasks)
            met = {task: workunit for task, workunit in former.items() if _goes_on(workunit)}
            self._bind(list(met), list(met.values()), now)
            waiting = dict.fromkeys(task for task in tasks if task not in met)
            fresh = [task for task in waiting if not self._is_told(task, former.get(task))]
            waiting = dict.fromkeys(fresh)
            self._enlist_new(fresh, former, now)
            waiting.clear()
        finally:
            self._tasks.put_back(waiting)
        return True

    def _former(self, tasks: Sequence[Task]) -> dict[Task, Workunit]:
        """By task, the workunit that has its key."""
        keys = {task.key for task in tasks if task.key}
        found = self._store.workunits_by_key(keys) if keys else {}
        return {task: found[task.key] for task in tasks if task.key and task.key in found}

    def _is_told(self, task: Task, workunit: Workunit | None) -> bool:
        """Whether the workunit that has the task's key has ended well, and tells the task so."""
        if workunit is None or workunit.error_mask or task.attempts > 1:
            return False
        told = self._told_again(workunit)
        if told.kind is not None:
            return False
        if self._tasks.settle(task):
            told.tell(task)
        return True

    def _told_again(self, workunit: Workunit) -> Ending:
        results = self._store.results_of([workunit.id]).get(workunit.id, [])
        return ending(workunit, results, self._output)

    def _enlist_new(self, tasks: Sequence[Task], former: dict[Task, Workunit], now: float) -> None:
        made = self._made(tasks, now)
        replaced = [former[task].id for task, _ in made if task in former]
        new = [workunit for _, workunit in made]

        def write() -> list[Workunit]:
            self._retire(replaced, now)
            return self._store.add_workunits(new)

        stored = self._store.atomically(write) if new else []
        self._bind([task for task, _ in made], stored, now)

    def _bind(self, tasks: Sequence[Task], workunits: Sequence[Workunit], now: float) -> None:
        """Let workunits stand for their tasks.

        Who may compute a task is looked at again: somebody may have become a party while its files
        were brought, or while no master ran. Then its workunit is replaced at the next turn.
        """
        outdated: dict[Task, int] = {}
        terms = self._terms(tasks) if tasks else ()
        for task, workunit, latest in zip(tasks, workunits, terms, strict=True):
            kept_out = latest is not None and set(latest.excluded) <= set(workunit.excluded)
            if kept_out or workunit.canonical:
                self._tasks.bind(task, workunit)
            else:
                outdated[task] = workunit.id
        if outdated:
            self._store.atomically(lambda: self._retire(list(outdated.values()), now))
            self._tasks.put_back(outdated)

    def _made(self, tasks: Sequence[Task], now: float) -> list[tuple[Task, Workunit]]:
        """New workunits; a task for which there can be none fails alone."""
        made = []
        for task, terms in zip(tasks, self._terms(tasks) if tasks else (), strict=True):
            try:
                if terms is None:
                    raise task.failure("no host is allowed to compute this task", WorkunitFailed)
                made.append((task, self._submitter.workunit(task, terms, now)))
            except Exception as error:
                if _is_ours(error):
                    raise
                _log.debug("could not create a workunit for %s", task.name, exc_info=True)
                if self._tasks.settle(task):
                    self._tasks.fail(task, error)
        return made

    def _retire(self, workunits: Sequence[int], now: float) -> None:
        """Take keys from workunits that are to be replaced. Inside a transaction."""
        locked = [self._store.lock_workunit(number) for number in sorted(workunits)]
        self._store.save_workunits(
            [
                replace(
                    assimilated(each, now=now), error_mask=each.error_mask or ErrorMask.CANCELLED
                )
                for each in locked
                if each is not None
            ]
        )


def _goes_on(workunit: Workunit) -> bool:
    """Whether a task with its key can wait for the outcome of a workunit."""
    return not workunit.error_mask and workunit.assimilate_state is not AssimilateState.DONE


def _is_ours(error: Exception) -> bool:
    """Whether it is no fault of a task, which waits until there is a store, or room, again."""
    full = isinstance(error, OSError) and error.errno in (errno.ENOSPC, errno.EDQUOT)
    return full or isinstance(error, StoreUnavailable)
