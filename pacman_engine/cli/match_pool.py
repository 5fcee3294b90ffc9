"""A process pool that plays many sandboxed matches in parallel and returns the results in order."""

from __future__ import annotations

import multiprocessing
from collections import deque
from collections.abc import Generator, Iterator, Sequence
from concurrent.futures import ProcessPoolExecutor
from concurrent.futures.process import BrokenProcessPool
from itertools import islice
from typing import Any, NamedTuple

from pacman_engine.job.parent_watch import follow_parent
from pacman_engine.match.game import Game
from pacman_engine.runtime import Image
from pacman_engine.teams.faults import Side
from pacman_engine.teams.interface import HostFault
from pacman_engine.teams.upload.canonical_zip import TeamArchive
from pacman_engine.trials.comparison import Result
from pacman_engine.trials.practice import play_without_updates
from pymw_bridge.interpreter.cpus import usable_cpus

_QUEUED_PER_PROCESS = (
    3  # matches queued per process, so that one long match does not idle the others
)
_MAX_PROCESSES = 61  # the limit on Windows
_worker_state: dict[str, Any] = {}


class MatchRequest(NamedTuple):
    """A match for the process pool to play.

    - `match` holds the match settings for `practice.play_without_updates`.
    - `team` and `opponent` are indices into the list of teams given to `play_in_parallel`.
    """

    match: dict[str, Any]
    team: int
    opponent: int


def play_in_parallel(
    requests: Iterator[MatchRequest],
    teams: Sequence[TeamArchive],
    image: Image,
    game: Game,
    cores: int | None,
) -> Generator[Result, None, None]:
    """Play the requested matches in parallel and yield their results in request order.

    Closing the generator kills the running matches. Raises `HostFault` if a process of the pool
    dies.
    """
    processes = min(_MAX_PROCESSES, cores or usable_cpus())
    others = set(multiprocessing.active_children())
    spawning = multiprocessing.get_context("spawn")
    pool = ProcessPoolExecutor(processes, spawning, _init_worker, (teams, image, game))
    try:
        ahead = deque(
            pool.submit(_play, request)
            for request in islice(requests, _QUEUED_PER_PROCESS * processes)
        )
        while ahead:
            yield ahead.popleft().result()
            ahead.extend(pool.submit(_play, request) for request in islice(requests, 1))
    except BrokenProcessPool as error:
        raise HostFault(
            "A process was killed while it was playing a match. Try a lower number for --cores."
        ) from error
    finally:
        for process in set(multiprocessing.active_children()) - others:
            process.kill()
        pool.shutdown()


def _init_worker(teams: Sequence[TeamArchive], image: Image, game: Game) -> None:
    follow_parent()
    _worker_state.update(teams=teams, image=image, game=game)


def _play(request: MatchRequest) -> Result:
    team, opponent = (_worker_state["teams"][index] for index in (request.team, request.opponent))
    record = play_without_updates(
        request.match, team, opponent, _worker_state["image"], _worker_state["game"]
    )
    return Result.of(record.replay, Side(request.match["side"]))
