"""Map-reduce jobs that run as tasks on a `Master`."""

from __future__ import annotations

import os
import threading
import time
from collections.abc import Callable, Iterable, Sequence
from concurrent.futures import Future
from functools import partial
from itertools import pairwise
from typing import Any

from pymw_bridge.errors import TaskException
from pymw_bridge.master import Master
from pymw_bridge.task import Task, Times

__all__ = ["MapReduce", "MapReduceTask", "byte_ranges", "split"]


class MapReduceTask(Future[list[Any]]):
    """A future for a map-reduce job, whose result lists the reduce results in order of arrival.

    `parts` holds the map and reduce tasks. If a part fails, the job fails with that part's error
    and the other parts are cancelled.
    """

    def __init__(self, parts: int) -> None:
        super().__init__()
        self.times = Times(submitted=time.time())
        self.parts: list[Task] = []
        self._expected = parts

    @property
    def progress(self) -> float:
        """The mean progress of all expected map and reduce tasks, from 0 to 1."""
        return sum(part.progress for part in self.parts) / max(self._expected, len(self.parts), 1)

    def cancel(self) -> bool:
        """Cancel the job with all its map and reduce tasks. Return False if it already finished."""
        cancelled = super().cancel()
        if cancelled:
            for part in list(self.parts):
                part.cancel()
        return cancelled


class MapReduce:
    """Submits map-reduce jobs to a master."""

    def __init__(self, master: Master) -> None:
        self._master = master

    def submit(
        self,
        exec_map: Any,
        exec_reduce: Any,
        num_worker: int = 1,
        input_data: Sequence[Any] | None = None,
        modules: Iterable[str] = (),
        dep_funcs: Iterable[Any] = (),
        red_worker: int = -1,
        file_input: bool = False,
    ) -> MapReduceTask:
        """Start a map-reduce job and return its future.

        `input_data` is split into `num_worker` slices of nearly equal length, and `exec_map` is
        called on each slice.

        If `red_worker` is -1, `exec_reduce` is called on each map result as it arrives. Otherwise
        the map results are concatenated with `+` in slice order and split into `red_worker` slices,
        and `exec_reduce` is called on each of those slices.

        With `file_input`, `input_data` contains `(path,)` entries. Each slice is then a list of
        `[path, start, end]` byte ranges, and all slices have the same total size.
        """
        if num_worker < 1 or (red_worker < 1 and red_worker != -1):
            raise TaskException(
                "num_worker must be at least 1, and red_worker must be at least 1 or -1"
            )
        data: Sequence[Any] = [] if input_data is None else input_data
        slices = byte_ranges(data, num_worker) if file_input else split(data, num_worker)
        job = _Job(
            self._master, exec_map, exec_reduce, tuple(modules), tuple(dep_funcs), red_worker
        )
        return job.start(slices)


class _Job:
    """A running map-reduce job, driven by its tasks' done callbacks rather than by a thread."""

    def __init__(
        self,
        master: Master,
        exec_map: Any,
        exec_reduce: Any,
        modules: tuple[str, ...],
        dep_funcs: tuple[Any, ...],
        red_worker: int,
    ) -> None:
        self._master = master
        self._map = exec_map
        self._reduce = exec_reduce
        self._modules = modules
        self._dep_funcs = dep_funcs
        self._red_worker = red_worker
        self._lock = threading.Lock()
        self._mapped: dict[int, Any] = {}
        self._results: list[Any] = []
        self._maps = 0
        self._reduces: int | None = None  # None until the number is known.
        self._future = MapReduceTask(0)

    def start(self, slices: list[Any]) -> MapReduceTask:
        self._maps = len(slices)
        each = self._red_worker == -1
        self._reduces = self._maps if each else None
        self._future = MapReduceTask(self._maps + (self._maps if each else self._red_worker))
        if not slices:
            self._future.set_result([])
        for index, piece in enumerate(slices):
            self._submit(self._map, piece, partial(self._on_map, index))
        return self._future

    def _submit(self, executable: Any, piece: Any, callback: Callable[[Any], None]) -> None:
        task = self._master.submit_task(executable, (piece,), self._modules, self._dep_funcs)
        self._future.parts.append(task)
        task.add_done_callback(lambda done: self._on_end(done, callback))

    def _on_end(self, task: Future[Any], callback: Callable[[Any], None]) -> None:
        if self._future.done():
            return
        if task.cancelled():
            self._future.cancel()
            return
        error = task.exception()
        if error is not None:
            self._fail(error)
            return
        try:
            callback(task.result())
        except Exception as step_error:
            # A task's result cannot be used as input for the next step.
            self._fail(step_error)

    def _fail(self, error: BaseException) -> None:
        with self._lock:
            if self._future.done():
                return
            self._future.times.finished = time.time()
            self._future.set_exception(error)
        for part in list(self._future.parts):
            part.cancel()

    def _on_map(self, index: int, value: Any) -> None:
        if self._red_worker == -1:
            self._submit(self._reduce, value, self._on_reduce)
            return
        with self._lock:
            self._mapped[index] = value
            if len(self._mapped) < self._maps:
                return
        slices = split(_concatenate([self._mapped[i] for i in range(self._maps)]), self._red_worker)
        self._reduces = len(slices)
        if not slices:
            self._finish([])
        for piece in slices:
            self._submit(self._reduce, piece, self._on_reduce)

    def _on_reduce(self, value: Any) -> None:
        with self._lock:
            self._results.append(value)
            complete = len(self._results) == self._reduces
        if complete:
            self._finish(self._results)

    def _finish(self, results: list[Any]) -> None:
        with self._lock:
            if not self._future.done():
                self._future.times.finished = time.time()
                self._future.set_result(results)


def split(data: Sequence[Any], number: int) -> list[Any]:
    """Split `data` into up to `number` non-empty slices of nearly equal length, longest first."""
    size, longer = divmod(len(data), number)
    slices, begin = [], 0
    for index in range(min(number, len(data))):
        end = begin + size + (index < longer)
        slices.append(data[begin:end])
        begin = end
    return slices


def byte_ranges(files: Sequence[Any], number: int) -> list[list[list[Any]]]:
    """Split the files into up to `number` groups of `[path, start, end]` of nearly equal size."""
    sizes = [(path, os.path.getsize(path)) for (path,) in files]
    total = sum(size for _, size in sizes)
    boundaries = [total * index // number for index in range(number + 1)]
    lists: list[list[list[Any]]] = []
    for low, high in pairwise(boundaries):
        ranges, offset = [], 0
        for path, size in sizes:
            start, end = max(low, offset) - offset, min(high, offset + size) - offset
            if start < end:
                ranges.append([path, start, end])
            offset += size
        if ranges:
            lists.append(ranges)
    return lists


def _concatenate(values: list[Any]) -> Any:
    total = values[0]
    for value in values[1:]:
        total = total + value
    return total
