"""Validation of job results in separate processes, by re-simulating their moves.

A result from a volunteer's computer is validated twice, in the same process pool:

- On arrival, by `volunteers.jobs.validator`, to decide which hosts to trust.
- Just before it is stored, to protect the database. The result is read from its file again for
  storing, so the earlier validation is not enough.

A result computed on this server is validated only before it is stored.

Validating three full-length matches and counting their figures takes about 30 ms of CPU time.
"""

from __future__ import annotations

import multiprocessing
import os
import queue
from collections.abc import Callable, Sequence
from concurrent.futures import Future, ProcessPoolExecutor, ThreadPoolExecutor
from concurrent.futures.process import BrokenProcessPool
from typing import Any, NamedTuple, TypeVar

from pacman_engine.job import check_result
from pacman_engine.match.analysis.measurement import Measured, measure
from pacman_engine.state import State
from pymw_bridge.interpreter.pool_worker import follow_parent
from tournament.core.process_pools import kill_pool

VALIDATION_TIMEOUT = 120.0
T = TypeVar("T")


class Validation(NamedTuple):
    """An error message for each problem with a result, or else the figures of its matches."""

    problems: list[str]
    figures: Sequence[Measured] = ()


def validate_result(spec: dict[str, Any], result: Any) -> Validation:
    """Check a job's result, even a malformed one, and count its matches from the same states."""
    states: list[list[State]] = []
    try:
        problems = check_result(spec, result, states)
    except Exception as error:
        problems = [f"The result cannot be read: {type(error).__name__}: {error}"]
    if problems:
        return Validation(problems)
    matches = zip(result["matches"], states, strict=True)
    return Validation([], [measure(match["replay"], own, match["logs"]) for match, own in matches])


class Validator:
    """A pool of validation processes, shared by all threads of the master.

    A process that dies or hangs fails only its own validation and is then replaced.
    """

    def __init__(self, processes: int = 1, *, seconds: float = VALIDATION_TIMEOUT) -> None:
        self.seconds = seconds
        self._closed = False
        self._processes = [_Process() for _ in range(processes)]
        # LIFO starts the fewest processes
        self._idle: queue.LifoQueue[_Process] = queue.LifoQueue()
        for process in self._processes:
            self._idle.put(process)
        self._threads = ThreadPoolExecutor(processes, thread_name_prefix="validator")

    def start(self) -> None:
        """Start one validation process now, so that it inherits the original working directory.

        PyMW changes that directory when it runs tasks inside the master process.
        """
        self._processes[-1].start()

    def submit(self, spec: dict[str, Any], result: Any) -> Future[Validation]:
        """Validate a job's result in a validation process. See `run`."""
        return self.run(validate_result, spec, result)

    def run(self, check: Callable[..., T], *arguments: Any) -> Future[T]:
        """Run a module-level function in a validation process, and return a future for its result.

        The future raises TimeoutError if the call takes longer than `self.seconds`. It raises
        BrokenProcessPool if the process dies both on the first attempt and on one retry.
        """
        return self._threads.submit(self._run, check, arguments)

    def close(self) -> None:
        """Kill all processes. Unfinished futures raise CancelledError or BrokenProcessPool."""
        self._closed = True
        self._threads.shutdown(wait=False, cancel_futures=True)
        for process in self._processes:
            process.kill()
        self._threads.shutdown()

    def _run(self, check: Callable[..., T], arguments: tuple[Any, ...]) -> T:
        process = self._idle.get()
        try:
            return process.run(check, arguments, self.seconds)
        except BrokenProcessPool:
            if self._closed:
                raise
            return process.run(check, arguments, self.seconds)  # retry in case it was killed
        except RuntimeError as error:
            if self._closed:  # `close` shut the pool down before the call could start
                raise BrokenProcessPool from error
            raise
        finally:
            self._idle.put(process)


class _Process:
    def __init__(self) -> None:
        self._pool = _single_process_pool()

    def start(self) -> None:
        self._pool.submit(int)

    def run(self, check: Callable[..., T], arguments: tuple[Any, ...], seconds: float) -> T:
        try:
            return self._pool.submit(check, *arguments).result(seconds)
        except BrokenProcessPool, TimeoutError:
            self.kill()
            self._pool = _single_process_pool()
            raise

    def kill(self) -> None:
        """Kill the process without waiting for its current validation, which may be stuck."""
        kill_pool(self._pool)


def _single_process_pool() -> ProcessPoolExecutor:
    # Spawn rather than fork, so that the child inherits none of the master's connections.
    spawning = multiprocessing.get_context("spawn")
    return ProcessPoolExecutor(1, mp_context=spawning, initializer=_init_process)


def _init_process() -> None:
    follow_parent()
    os.nice(5)
