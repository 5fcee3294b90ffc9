"""A process pool that plays many matches in parallel and returns the results in order.

A series usually ends by killing its processes. `ProcessPoolExecutor` treats that as a failure and
prints tracebacks on Windows, so this pool uses a plain pipe per process instead.
"""

from __future__ import annotations

import gc
import multiprocessing
import os
import tempfile
import traceback
from collections.abc import Callable, Generator, Iterator
from contextlib import ExitStack, contextmanager, suppress
from functools import partial
from itertools import count
from multiprocessing.connection import wait
from typing import Any

from pacman_engine.cli.local.match_player import MatchPlayer, MatchRequest, Played
from pacman_engine.teams.interface import HostFault
from pymw_bridge.interpreter.cpus import usable_cpus
from pymw_bridge.interpreter.pool_worker import run_worker
from pymw_bridge.interpreter.timers import WAIT_STEP

Pipe = Any  # The class of a connection differs between systems.
_AHEAD_PER_PROCESS = 3  # so that one long match does not idle the other processes
_MAX_PROCESSES = 61  # the limit on Windows
_VARIABLES = {
    "PYTHONHASHSEED": "0",  # A team without a sandbox may depend on the order of a set.
    "PYTHONSAFEPATH": "1",  # The working directory may have a team's own queue.py or types.py.
}


def play_in_parallel(
    requests: Iterator[MatchRequest], player: MatchPlayer, cores: int | None
) -> Generator[Played]:
    """Play the requested matches in other processes and yield their results in request order.

    With one core, a request is taken only after the previous result has been handled, so it may
    depend on that result. Closing the generator kills the running matches. Raises `HostFault` if a
    process of the pool dies.
    """
    processes = min(_MAX_PROCESSES, cores or usable_cpus())
    with _pool(player) as start:
        try:
            for result in _results(requests, start, processes):
                if isinstance(result, Exception):
                    raise result
                yield result
        except (EOFError, ConnectionError) as error:
            raise HostFault(
                "A process was killed while it was playing a match. Try a lower number for --cores."
                + (" Without a sandbox, a team can also end it." * (player.backend == "none"))
            ) from error


def _results(
    requests: Iterator[MatchRequest], start: Callable[[], Pipe], processes: int
) -> Iterator[Played | Exception]:
    idle: list[Pipe] = []
    busy: dict[Pipe, int] = {}
    done: dict[int, Played | Exception] = {}
    for number in count():
        while number not in done:
            while len(busy) < processes and len(busy) + len(done) < _AHEAD_PER_PROCESS * processes:
                if (request := next(requests, None)) is None:
                    break
                pipe = idle.pop() if idle else start()
                pipe.send(request)
                busy[pipe] = number + len(busy) + len(done)
            if not busy:
                return
            ready: list[Pipe] = wait(list(busy), WAIT_STEP)
            done |= {busy.pop(pipe): pipe.recv() for pipe in ready}
            idle += ready
        yield done.pop(number)


@contextmanager
def _pool(player: MatchPlayer) -> Iterator[Callable[[], Pipe]]:
    """Yield a function that starts a worker. On exit, kill all workers and delete their files."""
    spawning = multiprocessing.get_context("spawn")
    temporary = tempfile.TemporaryDirectory(prefix="pacman-pool-", ignore_cleanup_errors=True)
    with temporary as folder, _worker_environment(), ExitStack() as clean_up:
        serve = partial(_serve, player, folder, gc.get_threshold()[0])

        def start() -> Pipe:
            ours, theirs = map(clean_up.enter_context, spawning.Pipe())
            process = spawning.Process(target=run_worker, args=(theirs,))
            process.start()
            clean_up.callback(process.join)
            clean_up.callback(process.kill)
            theirs.close()
            ours.send(serve)
            return ours

        yield start


@contextmanager
def _worker_environment() -> Iterator[None]:
    added = {name: value for name, value in _VARIABLES.items() if name not in os.environ}
    os.environ.update(added)
    try:
        yield
    finally:
        for name in added:
            del os.environ[name]


def _serve(player: MatchPlayer, folder: str, young_objects: int, pipe: Pipe) -> None:
    gc.set_threshold(young_objects)
    gc.freeze()
    if player.backend == "none":  # a jailed team may run as a user who cannot enter the folder
        tempfile.tempdir = folder
    with suppress(EOFError, ConnectionError):  # The parent has died.
        while True:
            pipe.send(_play(player, pipe.recv()))
            gc.collect()  # With the command's high threshold, old teams would pile up.


def _play(player: MatchPlayer, request: MatchRequest) -> Played | Exception:
    try:
        return player.play(request)
    except Exception as error:
        error.add_note(traceback.format_exc())  # Pickling loses the traceback.
        return error
