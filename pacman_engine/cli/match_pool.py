"""A process pool that plays many matches in parallel and returns the results in order."""

from __future__ import annotations

import gc
import multiprocessing
import os
import tempfile
from collections import deque
from collections.abc import Generator, Iterator
from concurrent.futures import ProcessPoolExecutor
from concurrent.futures.process import BrokenProcessPool
from contextlib import contextmanager
from itertools import islice

from pacman_engine.cli.match_player import MatchPlayer, MatchRequest, Played
from pacman_engine.job.parent_watch import follow_parent
from pacman_engine.teams.interface import HostFault
from pymw_bridge.interpreter.cpus import usable_cpus

_QUEUED_PER_PROCESS = 3  # so that one long match does not idle the other processes
_MAX_PROCESSES = 61  # the limit on Windows
_HASH_SEED = "PYTHONHASHSEED"
_worker_state: dict[str, MatchPlayer] = {}


def play_in_parallel(
    requests: Iterator[MatchRequest], player: MatchPlayer, cores: int | None
) -> Generator[Played, None, None]:
    """Play the requested matches in other processes and yield their results in request order.

    With one core, a request is taken only after the previous result has been handled, so it may
    depend on that result. Closing the generator kills the running matches. Raises `HostFault` if a
    process of the pool dies.
    """
    processes = min(_MAX_PROCESSES, cores or usable_cpus())
    queued = 1 if processes == 1 else _QUEUED_PER_PROCESS * processes
    with _pool(processes, player) as pool:
        try:
            ahead = deque(pool.submit(_play, request) for request in islice(requests, queued))
            while ahead:
                yield ahead.popleft().result()
                ahead.extend(pool.submit(_play, request) for request in islice(requests, 1))
        except BrokenProcessPool as error:
            raise HostFault(
                "A process was killed while it was playing a match. Try a lower number for --cores."
                + (" Without a sandbox, a team can also end it." * (player.backend == "none"))
            ) from error


@contextmanager
def _pool(processes: int, player: MatchPlayer) -> Iterator[ProcessPoolExecutor]:
    """Yield a pool whose temporary files are removed even though its processes are killed."""
    others = set(multiprocessing.active_children())
    spawning = multiprocessing.get_context("spawn")
    temporary = tempfile.TemporaryDirectory(prefix="pacman-pool-", ignore_cleanup_errors=True)
    with temporary as folder, _same_hashes():
        arguments = (player, folder, gc.get_threshold()[0])
        pool = ProcessPoolExecutor(processes, spawning, _init_worker, arguments)
        try:
            yield pool
        finally:
            for process in set(multiprocessing.active_children()) - others:
                process.kill()
            pool.shutdown()


@contextmanager
def _same_hashes() -> Iterator[None]:
    """Give new processes the same order of sets, on which a team without a sandbox may depend."""
    is_set = _HASH_SEED in os.environ
    os.environ.setdefault(_HASH_SEED, "0")
    try:
        yield
    finally:
        if not is_set:
            del os.environ[_HASH_SEED]


def _init_worker(player: MatchPlayer, folder: str, young_objects: int) -> None:
    follow_parent()
    gc.set_threshold(young_objects)
    gc.freeze()
    if player.backend == "none":  # a jailed team may run as a user who cannot enter the folder
        tempfile.tempdir = folder
    _worker_state["player"] = player


def _play(request: MatchRequest) -> Played:
    played = _worker_state["player"].play(request)
    gc.collect()  # With the command's high threshold, old teams would pile up.
    return played
