"""Benchmark of what rule options and a course library cost.

    python -m benchmarks course_game

Matches under `classic` and `modern` are compared with release 9d66fd3e, which has no options. The
two commands run at the same time, and start in alternating order. Single ratios vary by 10%, so it
takes many rounds.

The library is the installed networkx with its tests, which the team in that match does not import.
"""

from __future__ import annotations

import tempfile
from collections.abc import Iterable
from pathlib import Path
from statistics import median
from time import process_time
from typing import Any

import networkx

from benchmarks._against_release import ROOT, checkout, cpu_seconds
from pacman_engine.layout import DEFAULT_LAYOUT, load_layout
from pacman_engine.match.referee import Contestant, MatchSpec, play_match
from pacman_engine.rules import MODERN
from pacman_engine.teams.backends import opener
from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.archive import builtin_team
from pacman_engine.teams.upload.library_upload import find_library

REFERENCE = "9d66fd3e"
MAX_RATIO = 1.03
ROUNDS, LENGTH = 50, 1200


def run() -> Iterable[dict[str, Any]]:
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        trees = (ROOT, checkout(REFERENCE, folder / "reference"))
        cpu_seconds(trees, folder, "baseline", 4)  # builds the images and compiles the bytecode
        for rules in ("classic", "modern"):
            for team in ("baseline", "search"):
                pairs = [
                    cpu_seconds(trees[::order], folder, team, LENGTH, "--rules", rules)[::order]
                    for order in (1, -1) * (ROUNDS // 2)
                ]
                ratio = median(ours / theirs for ours, theirs in pairs)
                title = f"{team}, {rules} / {REFERENCE}"
                yield {"name": title, "value": ratio, "unit": "x", "at_most": MAX_RATIO}
    library = find_library(Path(networkx.__file__).parent)
    extra = median(_match_seconds(library) - _match_seconds(None) for _ in range(5))
    yield {"name": "networkx as the library, extra per match", "value": extra, "unit": "s"}


def _match_seconds(library: Library | None) -> float:
    team = Contestant("baseline", opener("wasm", builtin_team("baseline")), {})
    spec = MatchSpec(load_layout(DEFAULT_LAYOUT), MODERN, "5eed", 0, LENGTH, library=library)
    began = process_time()
    play_match(spec, team, team)
    return process_time() - began
