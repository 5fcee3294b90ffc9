"""Soak test that plays random games on all cores and reports any inconsistency.

    python -m benchmarks.soak [GAMES] [FIRST_SEED]

Every move is applied both to the engine's internal `State` and to the `GameState` that agents see.
The two are compared after every move, and the replay is verified at the end. The exit code is 1 if
anything differs.
"""

from __future__ import annotations

import argparse
import sys
from multiprocessing import Pool
from time import perf_counter

from benchmarks.soak.games import SoakStats, soak_game

GAMES = 10_000
MAX_GAMES = 1_000_000
CHUNK = 20
BAR_WIDTH = 40
MAX_MISMATCHES_SHOWN = 10


def count(text: str) -> int:
    """Parse a command-line number between 0 and `MAX_GAMES`."""
    number = int(text)
    if not 0 <= number <= MAX_GAMES:
        raise argparse.ArgumentTypeError(f"must be from 0 to {MAX_GAMES}")
    return number


def soak(games: int, first: int, workers: int | None = None) -> SoakStats:
    """Play `games` games with consecutive seeds from `first`, showing progress on a terminal."""
    total = SoakStats()
    with Pool(workers) as pool:
        for stats in pool.imap_unordered(soak_game, range(first, first + games), CHUNK):
            total.add(stats)
            if sys.stderr.isatty():
                show_progress(total.games, games)
    return total


def show_progress(done: int, games: int) -> None:
    """Redraw the progress bar on standard error."""
    bar = "#" * (BAR_WIDTH * done // games)
    end = "\n" if done == games else ""
    print(f"\r[{bar:<{BAR_WIDTH}}] {done}/{games} games", end=end, file=sys.stderr, flush=True)


def report(stats: SoakStats, seconds: float) -> str:
    """Format the totals, one per line, followed by the first few mismatches."""
    rows = {
        "games": stats.games,
        "moves": stats.moves,
        **dict(sorted(stats.events.items())),
        "mismatches": len(stats.mismatches),
        "moves/s": round(stats.moves / seconds),
    }
    lines = [f"{name:<36} {value:>12,}" for name, value in rows.items()]
    return "\n".join(lines + stats.mismatches[:MAX_MISMATCHES_SHOWN])


def main(arguments: list[str]) -> int:
    parser = argparse.ArgumentParser("python -m benchmarks.soak", description="A soak test.")
    parser.add_argument("games", type=count, nargs="?", default=GAMES)
    parser.add_argument("first_seed", type=count, nargs="?", default=0)
    options = parser.parse_args(arguments)
    started = perf_counter()
    stats = soak(options.games, options.first_seed)
    print(report(stats, perf_counter() - started))
    return 1 if stats.mismatches else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
