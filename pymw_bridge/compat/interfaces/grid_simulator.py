"""The legacy PyMW grid simulator, which estimates run times on intermittently available workers."""

from __future__ import annotations

import inspect
import math
import os
from collections.abc import Callable, Iterable, Sequence
from functools import partial
from types import MethodType
from typing import Any

from pymw_bridge.child.run import find_function
from pymw_bridge.errors import InterfaceException
from pymw_bridge.interfaces.simulator import SimulatorInterface
from pymw_bridge.task import Task
from pymw_bridge.virtual import VirtualHost

__all__ = ["GridSimulatorInterface"]

Trace = Iterable[Sequence[float]]


class GridSimulatorInterface(SimulatorInterface):
    """A `SimulatorInterface` that switches to legacy mode once the program adds workers to it.

    In legacy mode, a task's function estimates the cost of the work instead of doing it. The
    function receives the worker as its first argument and returns the CPU seconds needed on that
    worker. That number becomes the task's result.

    Each worker starts its next task as soon as it finishes the previous one. All tasks count as
    submitted at time 0, and workers never fail or lose a task.
    """

    def __init__(
        self,
        workers: int | Sequence[str | os.PathLike[str]] = 1,
        *,
        trace_files: Sequence[str | os.PathLike[str]] = (),
        **options: Any,
    ) -> None:
        if not isinstance(workers, int):
            trace_files = workers
        super().__init__(workers if isinstance(workers, int) else 1, **options)
        # The time at which each added worker is next free.
        self._free_at: dict[VirtualHost, float] = {}
        if trace_files:
            self.read_workers_from_fta_tab_files(trace_files)

    def add_worker(self, worker: VirtualHost) -> None:
        """Add a simulated worker.

        This discards the default hosts and switches to legacy mode, in which tasks only estimate
        their cost.
        """
        with self._lock:
            if not self._free_at:
                self.hosts.clear()
            self.hosts.append(worker)
            self._free_at[worker] = worker.timeline.next_available(0.0)
        self._wake()

    def generate_workers(
        self, n: int, speed_func: Callable[..., float], avail_func: Callable[..., float | Trace]
    ) -> None:
        """Add `n` simulated workers.

        `speed_func` returns a worker's speed. `avail_func` returns its availability in one of these
        forms:

        - A sequence of `(seconds, fraction available)` pairs.
        - A list of seconds and a list of fractions.
        - A single constant fraction.

        A function that requires an argument receives the worker's number.
        """
        for _ in range(n):
            number = len(self._free_at)
            trace = _normalise_trace(_call_with_optional_number(avail_func, number))
            self.add_worker(
                VirtualHost(
                    f"worker-{number}",
                    speed=_call_with_optional_number(speed_func, number),
                    trace=trace,
                )
            )

    def read_workers_from_fta_tab_files(self, files: Any) -> None:
        """Raise InterfaceException, because Failure Trace Archive files are not supported."""
        raise InterfaceException(
            "Failure Trace Archive files are not supported",
            "add workers with add_worker() or generate_workers() instead",
        )

    def get_available_workers(self) -> list[Any]:
        """Return the free workers.

        If the program added its own workers, these are the workers that become free first.
        """
        if not self._free_at:
            return super().get_available_workers()
        with self._lock:
            if self._paused:
                return []
            self.now = max(self.now, min(self._free_at.values()))
            return [worker for worker, moment in self._free_at.items() if moment <= self.now]

    def advance(self, waiting: bool) -> bool:
        """Advance virtual time, and return True if anything changed.

        If the program added its own workers, time advances until another worker is free. A custom
        scheduler function that rejected all free workers can then try again.
        """
        if not self._free_at:
            return super().advance(waiting)
        with self._lock:
            busy = [moment for moment in self._free_at.values() if moment > self.now]
            if not (waiting and busy) or self._paused:
                return False
            self.now = min(busy)
            return True

    def execute_task(self, task: Task, host: VirtualHost) -> None:
        if not self._free_at:
            super().execute_task(task, host)
            return
        task.task_started()
        self._runner.run(task, partial(self._simulate, task, host)).deliver()

    def get_status(self) -> dict[str, Any]:
        """Return the simulator's status, including the keys that legacy PyMW programs expect.

        If the program added its own workers, the reported virtual time is the time at which the
        last worker finishes.
        """
        status = super().get_status()
        with self._lock:
            if self._free_at:
                status["virtual_seconds"] = self._last_end
            status["cur_sim_time"] = status["virtual_seconds"]
            status["num_executed_tasks"] = len(self._cpu)
            for kind, seconds in (("wall", self._wall), ("cpu", self._cpu)):
                figures = {"total": sum(seconds), **status[kind]}
                status |= {f"{name}_{kind}_time": value for name, value in figures.items()}
        return status

    _last_end = 0.0

    def _simulate(self, task: Task, worker: VirtualHost) -> float:
        """Simulate running the task on `worker`, and return the task's cost in CPU seconds.

        The cost is the return value of the task's function.
        """
        seconds = _cost(task, worker)
        with self._lock:
            begin = max(self.now, self._free_at[worker])
            end = worker.timeline.finish(begin, seconds)
            self._free_at[worker] = worker.timeline.next_available(end)
            self._last_end = max(self._last_end, end)
            self._wall.append(end - begin)
            self._cpu.append(seconds)
            worker.busy_seconds += end - begin
            worker.tasks_done += 1
        return seconds


def _normalise_trace(available: Any) -> Any:
    """Convert a worker's availability to `(seconds, fraction available)` pairs.

    `[[a, b], [c, d]]` could be two pairs, or a list of seconds and a list of fractions. It is read
    as two pairs if `b <= 1` or `c > 1`.
    """
    if isinstance(available, int | float):
        return ((3600.0, available),)
    if not isinstance(available, Sequence) or len(available) != 2:
        return available
    seconds, fractions = available
    if len(seconds) == len(fractions) == 2 and (seconds[1] <= 1 or fractions[0] > 1):
        return available
    if len(seconds) != len(fractions):
        raise InterfaceException(
            f"a trace needs one fraction per duration, but has {len(seconds)} durations and"
            f" {len(fractions)} fractions"
        )
    return list(zip(seconds, fractions, strict=True)) or _normalise_trace(1.0)


def _call_with_optional_number(function: Callable[..., Any], number: int) -> Any:
    """Call `function` without arguments, or with the worker's number if it requires an argument."""
    try:
        inspect.signature(function).bind()
    except TypeError:
        return function(number)
    return function()


def _cost(task: Task, worker: VirtualHost) -> float:
    """Return the CPU seconds that the task would need on this worker.

    In a simulation, a task's function returns this number instead of a real result.
    """
    function = task.executable
    if isinstance(function, str):
        function = find_function(function)
    seconds = function(worker, *_submitted_arguments(task))
    if not isinstance(seconds, int | float) or not 0 <= seconds < math.inf:
        raise TypeError(f"a simulated task must return its CPU time in seconds, not {seconds!r}")
    return seconds


def _submitted_arguments(task: Task) -> tuple[Any, ...]:
    """Return the positional arguments that the program passed when it submitted the task.

    `task.call.args` may also start with a method's `self` or with the arguments of a
    `functools.partial`. Those extra arguments are left out.
    """
    function, arguments = task.executable, task.call.args
    if task.call.content[0] == "pickle":
        return arguments
    if isinstance(function, MethodType):
        return arguments[1:]
    return arguments[len(function.args) :] if isinstance(function, partial) else arguments
