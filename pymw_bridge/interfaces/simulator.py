"""The `simulator` interface, which runs tasks on unreliable simulated hosts in virtual time."""

from __future__ import annotations

import contextlib
import heapq
import itertools
import statistics
import threading
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any

from pymw_bridge.errors import InterfaceException, TaskTimeout, WorkerDied
from pymw_bridge.in_process import InProcessRunner
from pymw_bridge.task import Task
from pymw_bridge.virtual import VirtualHost, make_hosts

__all__ = ["SimulatorInterface"]


@dataclass(order=True)
class _Event:
    """The scheduled end of an attempt, ordered by virtual time."""

    moment: float
    number: int
    kind: str = field(compare=False)  # "done", "error", "lost" or "timeout"
    task: Task = field(compare=False)
    host: VirtualHost = field(compare=False)
    begin: float = field(compare=False)


class SimulatorInterface:
    """A discrete-event simulation of volunteers' computers.

    Each task is really executed, in this process, at the virtual time at which its host would
    finish. `cost` is the CPU seconds that a task takes on a host of speed 1, given as a number or
    as a function of the task. Timeouts count virtual seconds. If a host loses a task, the task
    fails with `WorkerDied` after `lost_after` virtual seconds.

    The same hosts, tasks and seed give the same simulation if the tasks are submitted inside
    `paused()`. Otherwise time may start to advance while the program is still submitting.
    """

    returns_at_once = True
    own_deadlines = True

    def __init__(
        self,
        workers: int = 1,
        *,
        hosts: Sequence[VirtualHost] | None = None,
        cost: float | Callable[[Task], float] = 1.0,
        lost_after: float = 86_400.0,
        seed: int = 0,
        output_limit: int = 64 << 10,
    ) -> None:
        self.hosts = list(hosts) if hosts is not None else make_hosts(workers, seed=seed)
        if not self.hosts:
            raise InterfaceException("a simulation needs at least one host")
        self.now = 0.0
        self._cost = cost
        self._lost_after = lost_after
        self._runner = InProcessRunner(output_limit)
        self._lock = threading.Lock()
        self._busy: set[VirtualHost] = set()
        self._events: list[_Event] = []
        self._numbers = itertools.count()
        self._paused = 0
        self._wake: Callable[[], None] = _no_op
        self._wall: list[float] = []
        self._cpu: list[float] = []

    def attach(self, wake: Callable[[], None]) -> None:
        self._wake = wake

    @contextlib.contextmanager
    def paused(self) -> Iterator[None]:
        """Stop virtual time and the dispatch of tasks until the `with` block ends."""
        with self._lock:
            self._paused += 1
        try:
            yield
        finally:
            with self._lock:
                self._paused -= 1
            self._wake()

    def check_task(self, task: Task) -> None:
        """Record the values that the task's globals have at submission."""
        if task.call.shipment is not None:
            task.call.shipment.take_snapshot()

    def get_available_workers(self) -> list[Any]:
        """Return the hosts that are online and idle, in their original order."""
        with self._lock:
            if self._paused:
                return []
            free = [host for host in self.hosts if host not in self._busy]
            return [host for host in free if host.timeline.available(self.now)]

    def reserve_worker(self, host: VirtualHost) -> None:
        with self._lock:
            self._busy.add(host)

    def worker_finished(self, host: VirtualHost) -> None:
        with self._lock:
            self._busy.discard(host)

    def execute_task(self, task: Task, host: VirtualHost) -> None:
        """Decide when and how this attempt will end, and schedule that event."""
        task.task_started()
        cost = self._cost(task) if callable(self._cost) else self._cost
        if not cost >= 0:
            raise ValueError(f"the cost of {task.name} is {cost}; it must not be negative")
        with self._lock:
            work = cost / host.speed
            kind, moment = "done", host.timeline.finish(self.now, work)
            roll = host.rng.random()
            if roll < host.loss_rate:
                kind, moment = "lost", self.now + self._lost_after
            elif roll < host.loss_rate + host.error_rate:
                kind = "error"
            if task.timeout is not None and moment > self.now + task.timeout:
                kind, moment = "timeout", self.now + task.timeout
            event = _Event(moment, next(self._numbers), kind, task, host, self.now)
            heapq.heappush(self._events, event)

    def advance(self, waiting: bool) -> bool:
        """Advance virtual time to the next event. Return False if paused or there is no event.

        An event is the end of an attempt or, if tasks are `waiting`, a host coming back online.
        """
        with self._lock:
            if self._paused:
                return False
            arrival = self._next_arrival() if waiting else None
            if arrival is not None and not (self._events and self._events[0].moment <= arrival):
                self.now = arrival
                return True
            if not self._events:
                return False
            event = heapq.heappop(self._events)
            self.now = event.moment
            self._count(event)
        self._settle(event)
        return True

    def kill_task(self, task: Task) -> bool:
        with self._lock:
            cancelled = [event for event in self._events if event.task is task]
            self._events = [event for event in self._events if event.task is not task]
            heapq.heapify(self._events)
        return bool(cancelled)

    def get_status(self) -> dict[str, Any]:
        """Return the virtual time, host statistics, and a summary of tasks' wall and CPU times."""
        with self._lock:
            return {
                "virtual_seconds": self.now,
                "num_total_workers": len(self.hosts),
                "num_active_workers": len(self._busy),
                "tasks_per_host": {host.name: host.tasks_done for host in self.hosts},
                "wall": _summary(self._wall),
                "cpu": _summary(self._cpu),
            }

    def _next_arrival(self) -> float | None:
        """Return the earliest time at which an idle, offline host comes back online, or None."""
        idle = [host for host in self.hosts if host not in self._busy]
        offline = [host for host in idle if not host.timeline.available(self.now)]
        return min((host.timeline.next_available(self.now) for host in offline), default=None)

    def _count(self, event: _Event) -> None:
        seconds = event.moment - event.begin
        event.host.busy_seconds += seconds
        if event.kind == "done":
            event.host.tasks_done += 1
            cost = self._cost(event.task) if callable(self._cost) else self._cost
            self._wall.append(seconds)
            self._cpu.append(cost)

    def _settle(self, event: _Event) -> None:
        task, name = event.task, event.host.name
        if event.kind == "done":
            self._runner.run(task).deliver()
        elif event.kind == "timeout":
            text = (
                f"the task ran longer than its timeout of {task.timeout:g} virtual seconds"
                f" on {name}"
            )
            task.task_finished(task.failure(text, TaskTimeout))
        elif event.kind == "lost":
            task.task_finished(task.failure(f"{name} never responded", WorkerDied))
        else:
            task.task_finished(task.failure(f"{name} reported an error", exc_type="HostError"))


def _summary(values: list[float]) -> dict[str, float]:
    if not values:
        return {"mean": 0.0, "median": 0.0, "stddev": 0.0}
    return {
        "mean": statistics.fmean(values),
        "median": statistics.median(values),
        "stddev": statistics.pstdev(values),
    }


def _no_op() -> None:
    """The `wake` callback until a master attaches."""
