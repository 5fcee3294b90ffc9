"""Tasks on their way to the project: many at a time, each there once, whatever gets lost."""

from __future__ import annotations

import logging
from collections import deque
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import Executor
from dataclasses import dataclass, field
from functools import partial
from weakref import WeakKeyDictionary

from pymw_bridge.boinc.official.client import Client, Fate
from pymw_bridge.boinc.official.jobs import Order, make_order
from pymw_bridge.boinc.official.ledger import Attempt, Batch, Ledger
from pymw_bridge.boinc.official.names import batch_name, job_name
from pymw_bridge.boinc.official.quorum import Votes
from pymw_bridge.boinc.official.reconcile import Stock
from pymw_bridge.boinc.official.replies import BrokenReply, Refused
from pymw_bridge.boinc.official.staging import Staging
from pymw_bridge.boinc.tasks.open_tasks import OpenTasks
from pymw_bridge.boinc.tasks.payload import Packer
from pymw_bridge.boinc.tasks.terms import Terms
from pymw_bridge.errors import WorkunitFailed
from pymw_bridge.task import Task

__all__ = ["Enlister"]

_log = logging.getLogger(__name__)

_AT_ONCE = 1000
# The server makes the rows of a batch in portions of about 1 MB, each whole or not at all: a batch
# must fit into one. Its request must fit into what PHP takes.
_MOST_JOBS = 200
_MOST_FILES = 2000
_MOST_TEXT = 4_000_000
_MOST_FAILURES = 4


@dataclass(slots=True)
class _Plan:
    """Jobs that are submitted together. `sent`: so often; `failed`: the server failed so often."""

    orders: list[Order]
    app: str
    name: str = field(default_factory=batch_name)
    batch: int = 0
    asked: bool = False  # for the batch
    sent: int = 0
    failed: int = 0
    brought: int = 0


class Enlister:
    """Gives jobs to new tasks.

    A task whose key a job has meets it again, whether that is under way or has ended well. One that
    failed or was cancelled is followed by another attempt.
    """

    def __init__(
        self,
        client: Client,
        app: str,
        packer: Packer,
        ledger: Ledger,
        tasks: OpenTasks,
        terms: Callable[[Sequence[Task]], Sequence[Terms | None]],
        helpers: Executor,
        votes: Votes,
    ) -> None:
        self._client = client
        self._app = app
        self._votes = votes
        self._packer = packer
        self._staging = Staging(client)
        self._ledger = ledger
        self._tasks = tasks
        self._terms = terms
        self._helpers = helpers
        self._roots: WeakKeyDictionary[Task, str] = WeakKeyDictionary()
        self._plans: deque[_Plan] = deque()
        self._doubted: set[str] = set()  # roots of which a name was taken
        self._stock = Stock(client, ledger)
        self._knows = False  # what the project has

    def enlist(self) -> bool:
        """Submit a batch, or see what is new; whether there was something to do."""
        if self._plans:
            if self._carry_out(self._plans[0]):
                self._plans.popleft()
            return True
        tasks = self._tasks.take_new(_AT_ONCE)
        if not tasks:
            return False
        waiting = dict.fromkeys(tasks)
        try:
            if not self._knows:
                self._stock.take()
                self._knows = True
            fresh = [task for task in tasks if not self._meets(task)]
            attempts = self._attempts(fresh)
            waiting.clear()
        finally:
            self._tasks.put_back(waiting)
        by_app: dict[str, list[Order]] = {}
        for order in self._orders(attempts):
            by_app.setdefault(order.app or self._app, []).append(order)
        for app, orders in by_app.items():
            self._plans.extend(_Plan(group, app) for group in _groups(orders))
        return True

    # Which job a task gets.

    def _root(self, task: Task) -> str:
        if task not in self._roots:
            self._roots[task] = self._client.root_of(task.key)
        return self._roots[task]

    def _meets(self, task: Task) -> bool:
        """Whether there is a job already that the task can wait for."""
        latest = self._ledger.latest(self._root(task))
        if latest is None or latest.over:
            return False
        self._bind(task, latest)
        return True

    def _bind(self, task: Task, attempt: Attempt) -> None:
        self._ledger.want(attempt)
        self._tasks.bind(task, attempt)

    def _attempts(self, tasks: Sequence[Task]) -> dict[Task, Attempt]:
        """A new attempt at each task; one whose job turns out to have a result is bound to it."""
        attempts = {task: self._ledger.attempt(self._root(task)) for task in tasks}
        doubted = [task for task in tasks if self._root(task) in self._doubted]
        found = list(
            self._helpers.map(partial(_first_free, self._client), map(attempts.get, doubted))
        )
        for task, (number, fate) in zip(doubted, found, strict=True):
            root = self._root(task)
            self._doubted.discard(root)
            attempt = attempts[task] = self._ledger.attempt(root, number)
            if fate is Fate.DONE:
                attempt.state, attempt.met = "DONE", True
                self._ledger.enter(attempt)
                self._bind(task, attempt)
                del attempts[task]
        return attempts

    def _orders(self, attempts: dict[Task, Attempt]) -> Iterator[Order]:
        """A task for which there can be no job fails alone."""
        terms_of = self._terms(list(attempts)) if attempts else ()
        for (task, attempt), terms in zip(attempts.items(), terms_of, strict=True):
            try:
                if terms is None:
                    raise task.failure("no host is allowed to compute this task", WorkunitFailed)
                yield make_order(self._packer, task, attempt, terms, self._votes)
            except Exception as error:
                _log.debug("could not create a job for %s", task.name, exc_info=True)
                self._fail(task, error)

    def _fail(self, task: Task, error: Exception) -> None:
        if self._tasks.settle(task):
            task.task_finished(error)

    # How it gets there.

    def _carry_out(self, plan: _Plan) -> bool:
        """Submit a batch; whether that is done with."""
        if not plan.sent:
            plan.orders = [order for order in plan.orders if not order.task.state.terminal]
            if not plan.orders:
                return True
        if not plan.batch:
            plan.batch = self._make_batch(plan)
        try:
            self._staging.bring(
                {n: path for order in plan.orders for n, path in order.files.items()}
            )
        except (
            OSError
        ):  # a data file has gone, or has changed: whose it is turns out when it is read
            self._put_back(plan.orders)
            return True
        plan.sent += 1
        try:
            self._client.submit(plan.app, plan.batch, [order.job for order in plan.orders])
        except Refused as refusal:
            return self._see_to(plan, str(refusal))
        except BrokenReply as problem:
            plan.failed += 1
            if plan.failed < _MOST_FAILURES or self._client.names(plan.batch):
                raise
            self._split(plan, f"the request caused a server error: {problem}")
            return True
        self._accept(plan, plan.orders)
        return True

    def _make_batch(self, plan: _Plan) -> int:
        if plan.asked:  # the reply was lost
            for batch in self._client.batches():
                if batch.name == plan.name:
                    return batch.id
            plan.name = batch_name()
        plan.asked = True
        return self._client.create_batch(plan.app, plan.name)

    def _accept(self, plan: _Plan, orders: Sequence[Order]) -> None:
        """The project has these jobs. After a lost reply they may have changed since."""
        batch = Batch(plan.batch, plan.name, asked=plan.sent == 1)
        for order in orders:
            self._ledger.enter(order.attempt, batch)
            self._bind(order.task, order.attempt)

    def _see_to(self, plan: _Plan, refusal: str) -> bool:
        """The project did not take a batch; whether that is done with."""
        if "not in init state" in refusal:  # it has taken it before
            there = set(self._client.names(plan.batch))
            self._accept(plan, [order for order in plan.orders if order.job.name in there])
            self._put_back([order for order in plan.orders if order.job.name not in there])
        elif "Duplicate entry" in refusal:
            # Another request has brought one of the jobs, perhaps this moment.
            if plan.sent == 1:  # else that may have been this one, whose reply was lost
                self._client.discard_batch(plan.batch)
            self._knows = False
            self._doubted.update(order.attempt.root for order in plan.orders)
            self._put_back(plan.orders)
        elif "can't open" in refusal and plan.brought < _MOST_FAILURES:
            plan.brought += 1
            self._staging.forget(name for order in plan.orders for name in order.files)
            return False
        else:
            self._split(plan, refusal)
        return True

    def _split(self, plan: _Plan, reason: str) -> None:
        """Find out whose fault it is that a batch is refused."""
        there = set(self._client.names(plan.batch))
        if there:
            self._client.abort_batch(plan.batch)
        self._client.discard_batch(plan.batch)
        for order in plan.orders:
            if order.job.name in there:
                self._ledger.spend(order.attempt.root, order.attempt.number)
        if there:
            self._put_back(plan.orders)
        elif len(plan.orders) == 1:
            task = plan.orders[0].task
            self._fail(
                task, task.failure(f"the project rejected the task: {reason}", WorkunitFailed)
            )
        else:
            half = len(plan.orders) // 2
            parts = (plan.orders[:half], plan.orders[half:])
            self._plans.extend(_Plan(part, plan.app) for part in parts)

    def _put_back(self, orders: Iterable[Order]) -> None:
        self._tasks.put_back(order.task for order in orders)


def _first_free(client: Client, attempt: Attempt) -> tuple[int, Fate]:
    """The number of the first attempt from this one on that has a result, or is not there yet."""
    number = attempt.number
    while (fate := client.fate(job_name(attempt.root, number))) is Fate.NO_RESULT:
        number += 1
    return number, fate


def _groups(orders: Iterable[Order]) -> Iterator[list[Order]]:
    """As many at a time as the project can take."""
    group: list[Order] = []
    files = text = 0
    for order in orders:
        more_files = len(order.job.files)
        more_text = sum(len(file.text) for file in order.job.files)
        full = len(group) == _MOST_JOBS or files + more_files > _MOST_FILES
        if group and (full or text + more_text > _MOST_TEXT):
            yield group
            group, files, text = [], 0, 0
        group.append(order)
        files += more_files
        text += more_text
    if group:
        yield group
