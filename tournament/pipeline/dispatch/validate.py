"""Checking results against their jobs, in processes of its own: the moves are played again.

Every result comes by here just before it is written down, also one from volunteers' hosts, of whose
outputs `volunteers.matches.judge` has made the same check in the same processes. There it decides
which hosts are believed; here it is what stands between the database and whatever brought the
result: the file of an output was read once more since, and what this server plays itself no judge
has seen. It costs some 20 ms of a core for three matches of full length.
"""

from __future__ import annotations

import multiprocessing
import os
import queue
from collections.abc import Callable
from concurrent.futures import Future, ProcessPoolExecutor, ThreadPoolExecutor
from concurrent.futures.process import BrokenProcessPool
from typing import Any, TypeVar

from pacman_engine.job import check_result
from pacman_engine.parent_watch import follow_parent

SECONDS = 120.0
T = TypeVar("T")


def problems_of(spec: dict[str, Any], result: Any) -> list[str]:
    """What is wrong with a result of `spec`, as sentences; empty when it may be trusted.

    A result that the check cannot even read is wrong: nothing it holds can raise out of here.
    """
    try:
        return check_result(spec, result)
    except Exception as error:
        return [f"The result cannot be read: {type(error).__name__}: {error}"]


class Validator:
    """Checking processes for all threads of the master. One that dies or is stuck ends no check but
    its own, and is replaced."""

    def __init__(self, processes: int = 1, *, seconds: float = SECONDS) -> None:
        self.seconds = seconds
        self._closed = False
        self._processes = [_Process() for _ in range(processes)]
        self._idle: queue.LifoQueue[_Process] = queue.LifoQueue()  # few processes do what few can
        for process in self._processes:
            self._idle.put(process)
        self._threads = ThreadPoolExecutor(processes, thread_name_prefix="validator")

    def start(self) -> None:
        """Starts a process now: it keeps the current directory, which inline tasks change."""
        self._processes[-1].begin()

    def submit(self, spec: dict[str, Any], result: Any) -> Future[list[str]]:
        """Starts a check; its future has the problems, or raises as that of `run`."""
        return self.run(problems_of, spec, result)

    def run(self, check: Callable[..., T], *arguments: Any) -> Future[T]:
        """Starts a function of a module; its future raises TimeoutError if it takes longer than
        `seconds`, and BrokenProcessPool if it ended its process, twice."""
        return self._threads.submit(self._run, check, arguments)

    def close(self) -> None:
        """Ends the processes; checks that were under way end as cancelled or broken."""
        self._closed = True
        self._threads.shutdown(wait=False, cancel_futures=True)
        for process in self._processes:
            process.end()
        self._threads.shutdown()

    def _run(self, check: Callable[..., T], arguments: tuple[Any, ...]) -> T:
        process = self._idle.get()
        try:
            return process.run(check, arguments, self.seconds)
        except BrokenProcessPool:
            if self._closed:
                raise
            return process.run(check, arguments, self.seconds)  # it may have been killed
        finally:
            self._idle.put(process)


class _Process:
    """A checking process, which begins with the first check."""

    def __init__(self) -> None:
        self._pool = _pool_of_one()

    def begin(self) -> None:
        self._pool.submit(int)

    def run(self, check: Callable[..., T], arguments: tuple[Any, ...], seconds: float) -> T:
        try:
            return self._pool.submit(check, *arguments).result(seconds)
        except (BrokenProcessPool, TimeoutError):
            self.end()
            self._pool = _pool_of_one()
            raise

    def end(self) -> None:
        """Whoever ends it wants no more results, and must not wait for a check that is stuck."""
        for process in list((self._pool._processes or {}).values()):
            process.kill()
        self._pool.shutdown(wait=True, cancel_futures=True)


def _pool_of_one() -> ProcessPoolExecutor:
    # Spawned, not forked: the child gets no connection of the master's.
    spawning = multiprocessing.get_context("spawn")
    return ProcessPoolExecutor(1, mp_context=spawning, initializer=_begin)


def _begin() -> None:
    follow_parent()
    os.nice(5)
