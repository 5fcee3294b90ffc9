"""Benchmark of `play --games`: 200 matches of the baseline against itself.

    python -m benchmarks games

The command, with all of its processes, is compared with the same matches in a bare loop around the
referee. Both run at the same time, so that a busy machine slows them equally. The command gets one
core, because it would otherwise finish first and leave the loop a quieter machine. The original
engine's time is the estimate of `_original_engine`, for the number of moves that were played.
Memory is the peak of the largest process, compared with that of a tenth of the matches.
"""

from __future__ import annotations

import gc
import json
import subprocess
import sys
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from statistics import median
from time import process_time
from typing import Any, NamedTuple

from benchmarks._against_release import ROOT
from benchmarks._original_engine import original
from pacman_engine.layout import DEFAULT_LAYOUT, load_layout
from pacman_engine.match.game import DEFAULT_GAME
from pacman_engine.match.referee import Contestant, play_match
from pacman_engine.runtime import current_image
from pacman_engine.teams.backends import opener
from pacman_engine.teams.upload.archive import builtin_team
from pacman_engine.trials.standalone_match import spec_of

GAMES, SEED = 200, "5eed"
MAX_OVERHEAD, MAX_RATIO_TO_ORIGINAL = 1.15, 0.25
MAX_GROWTH = 1.2
"""Without a sandbox, memory grows by 4 MB (12%) during the first 150 matches, and then stays."""
REFERENCE = "whole game, 1200 moves, stock baseline against itself, 32x16"
REFERENCE_MOVES = 1200
CALIBRATE_EVERY = 20
LAUNCHER = """
import os, sys
usage = os.wait4(os.posix_spawn(sys.argv[1], sys.argv[1:], os.environ), 0)[2]
print(usage.ru_utime + usage.ru_stime, usage.ru_maxrss)
"""
"""A small parent for the command, because a process's peak memory starts at its parent's size."""


class Usage(NamedTuple):
    seconds: float
    peak: int
    score: int


def run() -> Iterable[dict[str, Any]]:
    for backend in ("none", "wasm"):
        yield from measure(backend)


def measure(backend: str) -> Iterable[dict[str, Any]]:
    _command(backend, 1)  # builds the image and compiles the bytecode
    few = _command(backend, GAMES // 10)
    with ThreadPoolExecutor() as pool:
        running = pool.submit(_command, backend, GAMES)
        alone, score, theirs = _matches_alone(backend)
    many = running.result()
    if many.score != score:
        raise AssertionError("The command played other matches than the loop.")
    yield {"name": f"{GAMES} matches, {backend}", "value": many.seconds, "unit": "CPU s"}
    yield _ratio(f"command / matches alone, {backend}", many.seconds / alone, MAX_OVERHEAD)
    yield _ratio(f"memory / that of {GAMES // 10}, {backend}", many.peak / few.peak, MAX_GROWTH)
    if backend == "none":
        yield _ratio("command / original engine", many.seconds / theirs, MAX_RATIO_TO_ORIGINAL)


def _ratio(name: str, value: float, limit: float) -> dict[str, Any]:
    return {"name": name, "value": value, "unit": "x", "at_most": limit}


def _command(backend: str, games: int) -> Usage:
    command = [sys.executable, "-m", "pacman_engine", "play", "--red", "baseline"]
    command += ["--blue", "baseline", "--games", str(games), "--seed", SEED, "--no-course"]
    command += ["--sandbox", backend, "--cores", "1", "--json", "-"]
    command += ["--image", current_image().sha256] if backend == "wasm" else []
    launched = [sys.executable, "-S", "-c", LAUNCHER, *command]
    done = subprocess.run(launched, cwd=ROOT, stdout=subprocess.PIPE, text=True, check=True)
    result, _, usage = done.stdout.rstrip().rpartition("\n")
    seconds, peak = usage.split()
    return Usage(float(seconds), int(peak), json.loads(result)["score"])


def _matches_alone(backend: str) -> tuple[float, int, float]:
    """Return the CPU seconds, the command's total score, and the original engine's seconds."""
    team = Contestant("baseline", opener(backend, builtin_team("baseline")), {})
    layout, reference = load_layout(DEFAULT_LAYOUT), original()
    seconds, score, moves, units = 0.0, 0, 0, []
    for number in range(GAMES):
        match = {"board": layout.name, "layout": layout.text, "seed": f"{SEED}-{number + 1}"}
        spec = spec_of(match, None, DEFAULT_GAME)
        gc.disable()  # so that the size of this process does not count
        began = process_time()
        replay = play_match(spec, team, team).replay
        seconds += process_time() - began
        gc.enable()
        score += (-1) ** number * replay["score"]
        moves += len(replay["moves"])
        if number % CALIBRATE_EVERY == 0:
            units.append(reference.calibration())
    return seconds, score, median(units) * reference.quotient[REFERENCE] * moves / REFERENCE_MOVES
