"""Soak test that repeats full-length sandboxed matches in several processes and compares them.

    python -m benchmarks.soak.repeats [REPEATS]

Each repeat plays every pair of teams to the end. The moves, the fuel of each move and the output
must equal those of the first repeat. The report also shows how much the memory of a process grew.
The exit code is 1 if anything differs.
"""

from __future__ import annotations

import argparse
import hashlib
import json
import os
import sys
from multiprocessing import get_context
from time import perf_counter
from typing import NamedTuple

from benchmarks.soak.__main__ import show_progress
from pacman_engine.layout import load_layout
from pacman_engine.match.referee import Contestant, MatchSpec, play_match
from pacman_engine.rules import Rules
from pacman_engine.runtime import current_image
from pacman_engine.teams.runners.wasm import WasmOpener
from pacman_engine.teams.upload.archive import TeamArchive, find_team
from tests.system.determinism.agents import AGENTS

REPEATS = 100
MAX_REPEATS = 100_000
LENGTH = 1200
PAIRS = [
    ("baseline", "tactician"),
    ("until 0.005 s are over", "sentinels"),
    ("a set of objects", "learner"),
    ("collecting garbage", "particles"),
    ("pathfinder", "greedy"),
]


class PlayedMatch(NamedTuple):
    """The outcome of one match, with a hash of its moves, instruction counts and output.

    `process` is the ID of the process that played the match, and `megabytes` is that process's
    resident memory afterwards.
    """

    pair: int
    digest: str
    moves: int
    process: int
    megabytes: float


def team(name: str) -> TeamArchive:
    """Return the named team from the determinism tests, or else the built-in team of that name."""
    return AGENTS[name] if name in AGENTS else find_team(name)


def play(pair: int) -> PlayedMatch:
    """Play a full match between the two teams of `PAIRS[pair]`."""
    image = current_image(build=False)
    red, blue = (Contestant(n, WasmOpener(image, team(n)), {}) for n in PAIRS[pair])
    spec = MatchSpec(load_layout("nightgarden"), Rules.named("modern"), "5eed", 0, LENGTH)
    record = play_match(spec, red, blue)
    printed = [[log["stdout"], log["stderr"]] for log in record.logs.values()]
    content = json.dumps([record.replay["digest"], record.fuel, printed], sort_keys=True)
    digest = hashlib.sha256(content.encode()).hexdigest()
    return PlayedMatch(pair, digest, len(record.replay["moves"]), os.getpid(), resident_megabytes())


def resident_megabytes() -> float:
    """Return the resident memory of this process in megabytes."""
    with open("/proc/self/statm", encoding="ascii") as file:
        return int(file.read().split()[1]) * os.sysconf("SC_PAGE_SIZE") / 1e6


def soak(repeats: int, workers: int | None = None) -> list[PlayedMatch]:
    """Play every pair `repeats` times, showing progress on a terminal."""
    current_image(lambda text: print(text, file=sys.stderr))
    jobs = [pair for _ in range(repeats) for pair in range(len(PAIRS))]
    matches = []
    with get_context("spawn").Pool(workers) as pool:
        for match in pool.imap(play, jobs):
            matches.append(match)
            if sys.stderr.isatty():
                show_progress(len(matches), len(jobs))
    return matches


def differing(matches: list[PlayedMatch]) -> list[str]:
    """Return a message for each pair of teams whose matches were not all identical."""
    found = []
    for pair, names in enumerate(PAIRS):
        digests = [match.digest for match in matches if match.pair == pair]
        odd = sum(digest != digests[0] for digest in digests)
        if odd:
            found.append(f"{' - '.join(names)}: {odd} of {len(digests)} matches differ")
    return found


def growth(matches: list[PlayedMatch]) -> float:
    """Return the largest memory growth of any process in megabytes.

    Growth is measured up to the process's last match. Its first `len(PAIRS)` matches are a warm-up.
    """
    by_process: dict[int, list[float]] = {}
    for match in matches:
        by_process.setdefault(match.process, []).append(match.megabytes)
    return max((held[-1] - held[min(len(PAIRS), len(held)) - 1]) for held in by_process.values())


def report(matches: list[PlayedMatch], seconds: float) -> str:
    """Format the totals, one per line, followed by the pairs whose matches differ."""
    rows = {
        "matches in the sandbox": len(matches),
        "moves": sum(match.moves for match in matches),
        "pairs": len(PAIRS),
        "processes": len({match.process for match in matches}),
        "seconds": round(seconds),
        "growth of a process, MB": round(growth(matches)),
        "differences": len(differing(matches)),
    }
    lines = [f"{name:<36} {value:>12,}" for name, value in rows.items()]
    return "\n".join(lines + differing(matches))


def count(text: str) -> int:
    """Parse a command-line number between 1 and `MAX_REPEATS`."""
    number = int(text)
    if not 1 <= number <= MAX_REPEATS:
        raise argparse.ArgumentTypeError(f"must be from 1 to {MAX_REPEATS}")
    return number


def main(arguments: list[str]) -> int:
    parser = argparse.ArgumentParser("python -m benchmarks.soak.repeats", description="A soak.")
    parser.add_argument("repeats", type=count, nargs="?", default=REPEATS)
    options = parser.parse_args(arguments)
    began = perf_counter()
    matches = soak(options.repeats)
    print(report(matches, perf_counter() - began))
    return 1 if differing(matches) else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
