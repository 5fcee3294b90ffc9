"""Estimates of how long the original Berkeley engine would take on this machine.

The original engine cannot be distributed with this project. Its CPU times were measured once,
together with `calibration()` on the same machine, and only the quotients are stored. They are
accurate to about 20%. An estimate is the quotient times a fresh `calibration()`, so a busy or
throttled machine slows both engines equally.

If the environment variable `REFERENCE_SPEED` names a Python file that defines `calibration` and
`QUOTIENT`, that file is used instead.
"""

from __future__ import annotations

import os
import runpy
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from time import process_time

QUOTIENT: Mapping[str, float] = {
    "generateSuccessor, 32x16 board": 0.00048,
    "getLegalActions": 9.8e-05,
    "deepCopy, 32x16": 0.0137,
    "makeObservation, 32x16": 0.015,
    "makeObservation, 46x26": 0.03,
    "getBlueFood().asList(), 32x16": 0.00555,
    "hash(state), 32x16": 0.0023,
    "str(state), 32x16": 0.0135,
    "all-pairs maze distances, 32x16, 248 free cells": 9.0,
    "all-pairs maze distances, 46x26, 602 free cells": 65.0,
    "whole game, 1200 moves, random agents, full states, 32x16": 17.91,
    "whole game, 1200 moves, random agents, observations, 32x16": 35.5,
    "whole game, 1200 moves, stock baseline against itself, 32x16": 80.0,
}
"""CPU time of each operation in the original engine, divided by `calibration()`, on
CPython 3.11.
"""

REACH = 45
ROUNDS = 15


@dataclass(frozen=True, slots=True)
class Original:
    """A calibration function, and the original engine's costs as multiples of its result."""

    calibration: Callable[[], float]
    quotient: Mapping[str, float]


def original() -> Original:
    """Return the built-in costs of the original engine, or those in the `REFERENCE_SPEED` file."""
    path = os.environ.get("REFERENCE_SPEED")
    if not path:
        return Original(calibration, QUOTIENT)
    if not Path(path).is_file():
        raise SystemExit(f"REFERENCE_SPEED names no file: {path}")
    names = runpy.run_path(path)
    return Original(names["calibration"], names["QUOTIENT"])


class _Spot:
    def __init__(self, x: int, y: int) -> None:
        self.x, self.y = x, y

    def moved(self, dx: int, dy: int) -> _Spot:
        return _Spot(self.x + dx, self.y + dy)


def calibration() -> float:
    """Return the CPU seconds of a fixed breadth-first search, as the fastest of `ROUNDS` runs.

    The search uses objects, tuples, dictionaries, lists and calls in about the same mix as the
    original engine. Do not change the workload, because it is the unit of `QUOTIENT`.
    """
    return min(_search_time() for _ in range(ROUNDS))


def _search_time() -> float:
    start = process_time()
    seen: dict[tuple[int, int], int] = {}
    queue = [_Spot(0, 0)]
    for spot in queue:
        for dx, dy in ((0, 1), (1, 0), (0, -1), (-1, 0)):
            neighbour = spot.moved(dx, dy)
            key = (neighbour.x, neighbour.y)
            if (
                key not in seen
                and -REACH <= neighbour.x <= REACH
                and -REACH <= neighbour.y <= REACH
            ):
                seen[key] = seen.get((spot.x, spot.y), 0) + 1
                queue.append(neighbour)
    if len(seen) != (2 * REACH + 1) ** 2:
        raise AssertionError("The calibration has been changed.")
    return process_time() - start
