"""The grid simulator of 2008: what would tasks cost on workers that come and go?"""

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
    """`SimulatorInterface`, until the program gives it workers: then the simulator of 2008.

    That one does no task. It calls the task's function with the worker, before the task's own
    arguments, and takes what it returns for the seconds that this worker's processor needs; they
    are the task's result. A worker takes the next task when it is done with the last one, and all
    tasks are taken to have been there from the beginning, whenever they are submitted. Workers
    neither fail nor lose a task.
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
        self._free: dict[VirtualHost, float] = {}  # when each worker of the program is done
        if trace_files:
            self.read_workers_from_fta_tab_files(trace_files)

    def add_worker(self, worker: VirtualHost) -> None:
        """Add a worker, with its speed and the trace of its availability."""
        with self._lock:
            if not self._free:
                self.hosts.clear()
            self.hosts.append(worker)
            self._free[worker] = worker.timeline.next_available(0.0)
        self._wake()

    def generate_workers(
        self, n: int, speed_func: Callable[..., float], avail_func: Callable[..., float | Trace]
    ) -> None:
        """Add `n` workers.

        `speed_func` gives the speed of each, `avail_func` its trace, (seconds, fraction available)
        in turn, or the seconds and the fractions as two lists, or the one fraction that is always
        available. Both are called without arguments, or with the worker's number if they want one.
        """
        for _ in range(n):
            number = len(self._free)
            trace = _trace(_asked(avail_func, number))
            self.add_worker(
                VirtualHost(f"worker-{number}", speed=_asked(speed_func, number), trace=trace)
            )

    def read_workers_from_fta_tab_files(self, files: Any) -> None:
        """Not there."""
        raise InterfaceException(
            "Failure Trace Archive files are not supported",
            "add workers with add_worker() or generate_workers() instead",
        )

    def get_available_workers(self) -> list[Any]:
        """See `interfaces.base`. Of the program's own workers those that are done first."""
        if not self._free:
            return super().get_available_workers()
        with self._lock:
            if self._paused:
                return []
            self.now = max(self.now, min(self._free.values()))
            return [worker for worker, moment in self._free.items() if moment <= self.now]

    def advance(self, waiting: bool) -> bool:
        """See `interfaces.base`. A matcher that takes none of the free workers waits for others."""
        if not self._free:
            return super().advance(waiting)
        with self._lock:
            busy = [moment for moment in self._free.values() if moment > self.now]
            if not (waiting and busy) or self._paused:
                return False
            self.now = min(busy)
            return True

    def execute_task(self, task: Task, host: VirtualHost) -> None:
        """See `interfaces.base`."""
        if not self._free:
            super().execute_task(task, host)
            return
        task.task_started()
        self._here.run(task, partial(self._work, task, host)).tell()

    def get_status(self) -> dict[str, Any]:
        """See `SimulatorInterface`; the virtual time is that at which all workers are done."""
        status = super().get_status()
        with self._lock:
            if self._free:
                status["virtual_seconds"] = self._last_end
            status["cur_sim_time"] = status["virtual_seconds"]
            status["num_executed_tasks"] = len(self._cpu)
            for kind, seconds in (("wall", self._wall), ("cpu", self._cpu)):
                figures = {"total": sum(seconds), **status[kind]}
                status |= {f"{name}_{kind}_time": value for name, value in figures.items()}
        return status

    _last_end = 0.0

    def _work(self, task: Task, worker: VirtualHost) -> float:
        """Let the worker do what the task's function says that it costs."""
        seconds = _cost(task, worker)
        with self._lock:
            begin = max(self.now, self._free[worker])
            end = worker.timeline.finish(begin, seconds)
            self._free[worker] = worker.timeline.next_available(end)
            self._last_end = max(self._last_end, end)
            self._wall.append(end - begin)
            self._cpu.append(seconds)
            worker.busy_seconds += end - begin
            worker.tasks_done += 1
        return seconds


def _trace(available: Any) -> Any:
    """Pairs of seconds and fraction. Two lists that can be two such pairs are taken for that."""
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
    return list(zip(seconds, fractions, strict=True)) or _trace(1.0)


def _asked(function: Callable[..., Any], number: int) -> Any:
    """What a function of the program says of a worker."""
    try:
        inspect.signature(function).bind()
    except TypeError:
        return function(number)
    return function()


def _cost(task: Task, worker: VirtualHost) -> float:
    """The CPU seconds that a task's function names for a worker."""
    function = task.executable
    if isinstance(function, str):
        function = find_function(function)
    seconds = function(worker, *_own_arguments(task))
    if not isinstance(seconds, int | float) or not 0 <= seconds < math.inf:
        raise TypeError(f"a simulated task must return its CPU time in seconds, not {seconds!r}")
    return seconds


def _own_arguments(task: Task) -> tuple[Any, ...]:
    """Those that were submitted, without what a call of the function brings along itself."""
    function, arguments = task.executable, task.call.args
    if task.call.content[0] == "pickle":
        return arguments
    if isinstance(function, MethodType):
        return arguments[1:]
    return arguments[len(function.args) :] if isinstance(function, partial) else arguments
