"""Benchmark of `play` against release 25f102c3: the CPU time of its start-up and of full matches.

    python -m benchmarks quicker

It needs the Git history and two cores. Both versions run at the same time, so that a change in the
machine's speed affects both. Start-up is a match of four moves. Each team plays against itself, and
must make the same moves in both versions. The teams in `students/` are written in the styles that
cost most in real tournaments.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
from collections.abc import Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from statistics import fmean, median
from typing import Any

ROOT = Path(__file__).resolve().parents[1]
REFERENCE = "25f102c3"
STUDENTS = ("astar", "tracking", "tunnels")
OTHERS = ("search", "baseline")
MAX_MATCH_RATIO, MAX_START_RATIO = 0.8, 0.7
ROUNDS, LENGTH, SHORTEST = 9, 1200, 4


def run() -> Iterable[dict[str, Any]]:
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        trees = (ROOT, _checkout(folder / "reference"))
        _seconds(trees, folder, "baseline", SHORTEST)  # builds the images and compiles the bytecode
        starts = [_seconds(trees, folder, "baseline", SHORTEST) for _ in range(3 * ROUNDS)]
        ratio = median(ours / theirs for ours, theirs in starts)
        yield _ratio("start-up of play", ratio, at_most=MAX_START_RATIO)
        our_start, their_start = map(median, zip(*starts, strict=True))
        matches = {}
        for team in (*STUDENTS, *OTHERS):
            pairs = [_seconds(trees, folder, team, LENGTH) for _ in range(ROUNDS)]
            yield _ratio(f"{team}, whole command", median(ours / theirs for ours, theirs in pairs))
            matches[team] = median((a - our_start) / (b - their_start) for a, b in pairs)
            yield _ratio(f"{team}, without start-up", matches[team])
        mean = fmean(matches[team] for team in STUDENTS)
        yield _ratio("mean of the first three", mean, at_most=MAX_MATCH_RATIO)


def _ratio(name: str, value: float, **target: float) -> dict[str, Any]:
    return {"name": f"{name} / {REFERENCE}", "value": value, "unit": "x", **target}


def _checkout(folder: Path) -> Path:
    folder.mkdir()
    command = ["git", "archive", REFERENCE, "pacman_engine", "pymw_bridge"]
    archive = subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, check=True).stdout
    subprocess.run(["tar", "x"], cwd=folder, input=archive, check=True)
    return folder


def _seconds(trees: Sequence[Path], folder: Path, team: str, length: int) -> tuple[float, ...]:
    """Play the same match in each tree, and return the CPU seconds of each command."""
    with ThreadPoolExecutor() as pool:
        played = pool.map(lambda tree: _play(tree, folder, team, length), trees)
    seconds, moves = zip(*played, strict=True)
    if len(set(moves)) != 1:
        raise AssertionError(f"{team} plays differently than in {REFERENCE}.")
    return seconds


def _play(tree: Path, folder: Path, team: str, length: int) -> tuple[float, str]:
    source = ROOT / "benchmarks" / "students" / f"{team}.py"
    team = str(source) if source.exists() else team
    command = [sys.executable, "-m", "pacman_engine", "play", "--red", team, "--blue", team]
    command += ["--seed", "5eed", "--length", str(length), "--json", "-"]
    variables = {"IMAGES_DIR": str(folder / "images"), "PACMAN_CONFIG_DIR": str(folder)}
    with subprocess.Popen(
        command, cwd=tree, env=variables, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL
    ) as process:
        assert process.stdout is not None
        result = json.load(process.stdout)
        usage = os.wait4(process.pid, 0)[2]
    return usage.ru_utime + usage.ru_stime, result["actions_md5"]
