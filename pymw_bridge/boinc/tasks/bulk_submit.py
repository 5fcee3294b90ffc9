"""Bulk creation of workunits. A task that is submitted repeatedly gets only one workunit."""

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
from pymw_bridge.boinc.tasks.outcome import TaskOutcome, outcome_of_workunit
from pymw_bridge.boinc.tasks.submission import Submitter, Terms
from pymw_bridge.boinc.validation.transitioner import assimilated
from pymw_bridge.errors import WorkunitFailed
from pymw_bridge.task import Task

__all__ = ["BulkSubmitter", "TermsOf", "default_terms"]

_log = logging.getLogger(__name__)

TermsOf = Callable[[Sequence[Task]], Sequence[Terms | None]]
"""The type of a function that returns each task's scheduling options (`Terms`), in the order of the
tasks.

An item is None if no host may compute that task.
"""

_TASKS_PER_STEP = 1000


def default_terms(tasks: Sequence[Task]) -> Sequence[Terms]:
    """Return the default `Terms` for every task, which allow any host to compute it."""
    return [Terms()] * len(tasks)


class BulkSubmitter:
    """Creates workunits for new tasks.

    If a workunit with the task's key is in progress or has succeeded, the task reattaches to that
    workunit. The workunit is replaced instead if it failed, was cancelled, has lost its output, or
    belongs to an earlier attempt at the task.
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

    def submit_new(self, now: float) -> bool:
        """Submit or reattach a limited number of new tasks. Return True if there were any."""
        tasks = self._tasks.take_new(_TASKS_PER_STEP)
        if not tasks:
            return False
        waiting = dict.fromkeys(tasks)
        try:
            former = self._existing_workunits(tasks)
            reattached = {task: workunit for task, workunit in former.items() if _is_open(workunit)}
            self._bind(list(reattached), list(reattached.values()), now)
            waiting = dict.fromkeys(task for task in tasks if task not in reattached)
            fresh = [task for task in waiting if not self._reuse_outcome(task, former.get(task))]
            waiting = dict.fromkeys(fresh)
            self._create_workunits(fresh, former, now)
            waiting.clear()
        finally:
            self._tasks.requeue_at_front(waiting)
        return True

    def _existing_workunits(self, tasks: Sequence[Task]) -> dict[Task, Workunit]:
        keys = {task.key for task in tasks if task.key}
        found = self._store.workunits_by_key(keys) if keys else {}
        return {task: found[task.key] for task in tasks if task.key and task.key in found}

    def _reuse_outcome(self, task: Task, workunit: Workunit | None) -> bool:
        """Complete the task from an earlier workunit with its key, or return False."""
        if workunit is None or workunit.error_mask or task.attempts > 1:
            return False
        outcome = self._stored_outcome(workunit)
        if outcome.kind is not None:
            return False
        if self._tasks.settle(task):
            outcome.apply_to(task)
        return True

    def _stored_outcome(self, workunit: Workunit) -> TaskOutcome:
        results = self._store.results_of([workunit.id]).get(workunit.id, [])
        return outcome_of_workunit(workunit, results, self._output)

    def _create_workunits(
        self, tasks: Sequence[Task], former: dict[Task, Workunit], now: float
    ) -> None:
        made = self._build_workunits(tasks, now)
        replaced = [former[task].id for task, _ in made if task in former]
        new = [workunit for _, workunit in made]

        def write() -> list[Workunit]:
            self._retire(replaced, now)
            return self._store.add_workunits(new)

        stored = self._store.atomically(write) if new else []
        self._bind([task for task, _ in made], stored, now)

    def _bind(self, tasks: Sequence[Task], workunits: Sequence[Workunit], now: float) -> None:
        """Associate each task with its workunit, unless the workunit's exclusions are out of date.

        A workunit lists the volunteers who must not compute it because of a conflict of interest.
        New conflicts may have arisen while its input files were being prepared, or while no master
        was running.

        If the list is incomplete and the workunit has no accepted result yet, the workunit is
        cancelled. Its task is requeued, and gets a new workunit in the next call to `submit_new`.
        """
        outdated: dict[Task, int] = {}
        terms = self._terms(tasks) if tasks else ()
        for task, workunit, latest in zip(tasks, workunits, terms, strict=True):
            exclusions_current = latest is not None and set(latest.excluded) <= set(
                workunit.excluded
            )
            if exclusions_current or workunit.canonical:
                self._tasks.bind(task, workunit)
            else:
                outdated[task] = workunit.id
        if outdated:
            self._store.atomically(lambda: self._retire(list(outdated.values()), now))
            self._tasks.requeue_at_front(outdated)

    def _build_workunits(self, tasks: Sequence[Task], now: float) -> list[tuple[Task, Workunit]]:
        """Build a workunit for each task. If one cannot be built, only that task fails."""
        made = []
        for task, terms in zip(tasks, self._terms(tasks) if tasks else (), strict=True):
            try:
                if terms is None:
                    raise task.failure("no host is allowed to compute this task", WorkunitFailed)
                made.append((task, self._submitter.workunit(task, terms, now)))
            except Exception as error:
                if _is_transient(error):
                    raise
                _log.debug("could not create a workunit for %s", task.name, exc_info=True)
                if self._tasks.settle(task):
                    self._tasks.fail(task, error)
        return made

    def _retire(self, workunits: Sequence[int], now: float) -> None:
        """Cancel replaced workunits, which frees their keys. Call this in a transaction."""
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


def _is_open(workunit: Workunit) -> bool:
    """Return True if a task can still wait for the workunit."""
    return not workunit.error_mask and workunit.assimilate_state is not AssimilateState.DONE


def _is_transient(error: Exception) -> bool:
    """Return True for a full disk or an unavailable store, for which the task should wait."""
    full = isinstance(error, OSError) and error.errno in (errno.ENOSPC, errno.EDQUOT)
    return full or isinstance(error, StoreUnavailable)
