"""Soak test that plays all built-in teams against each other in all three sandbox runtimes.

    python -m benchmarks.soak.hosts [MATCHES] [BROWSER...]

Moves, fuel (instruction counts), output and replay digests must be identical in the Python, C and
browser runtimes. The exit code is 1 if anything differs.
"""

from __future__ import annotations

import argparse
import sys
import tempfile
from collections import Counter
from contextlib import ExitStack
from itertools import combinations_with_replacement, cycle
from pathlib import Path

from benchmarks._volunteer_jobs import play_in_host, play_in_python, write_job
from pacman_engine.agents import team_names
from pacman_engine.job.documents import MATCHES_PER_JOB
from pacman_engine.layout import layout_names
from pacman_engine.runtime import current_image
from tests.packaging.host import browser_host, native_host


def main(arguments: list[str]) -> int:
    parser = argparse.ArgumentParser("python -m benchmarks.soak.hosts")
    parser.add_argument("matches", type=int, nargs="?", default=500)
    parser.add_argument("browsers", nargs="*", default=["chromium"])
    options = parser.parse_args(arguments)
    image, pairs = current_image(), cycle(combinations_with_replacement(team_names(), 2))
    counts = Counter(matches=0, moves=0, differences=0)
    with ExitStack() as stack:
        slot = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        tabs = {
            name: stack.enter_context(browser_host.open_browser(name)) for name in options.browsers
        }
        for number, pair in zip(range(0, options.matches, MATCHES_PER_JOB), pairs, strict=False):
            expected = play_in_python(slot, write_job(slot, pair, layout_names(), str(number)))
            counts.update(matches=MATCHES_PER_JOB, moves=sum(match["moves"] for match in expected))
            hosts = {name: browser_host.Host(tab, slot, image) for name, tab in tabs.items()}
            for name, host in {"native": native_host.Host(slot, image), **hosts}.items():
                if play_in_host(host) != expected:
                    counts["differences"] += 1
                    print(f"{name} differs in the job of {pair} with the secret {number}")
    print(*(f"{name:<36} {value:>12,}" for name, value in counts.items()), sep="\n")
    return 1 if counts["differences"] else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
