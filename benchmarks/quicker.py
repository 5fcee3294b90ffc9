"""Benchmark of full matches with and without the interpreter's fast paths.

    python -m benchmarks quicker

The fast paths are in `pymw_bridge/interpreter/fastpaths`. Each team plays against itself,
alternating between a runtime image with them and one without. Two of the teams are written in a
typical student style. One searches with positions stored in lists, and the other tracks its
opponents with a probability distribution and a particle filter.
"""

from __future__ import annotations

import statistics
from collections.abc import Iterable
from pathlib import Path
from typing import Any
from unittest.mock import patch

from benchmarks.sandbox import match
from pacman_engine.runtime import Image, current_image, images_folder, recipe
from pymw_bridge.interpreter import build, wasm
from pymw_bridge.interpreter.images import ImageStore

STUDENTS = Path(__file__).parent / "students"
TEAMS = (
    str(STUDENTS / "search.py"),
    str(STUDENTS / "tracking.py"),
    "tactician",
    "pathfinder",
    "sentinels",
)
MAX_RATIO = {"search": 0.9, "tracking": 0.7}
ROUNDS = 5


def run() -> Iterable[dict[str, Any]]:
    """Measure each team's match time with the fast paths, divided by its time without them."""
    quick, plain = current_image(), _plain_image()
    for image in (quick, plain):
        wasm.prepare(image)
    for team in TEAMS:
        pairs = [
            (match("wasm", team, image=quick), match("wasm", team, image=plain))
            for _ in range(ROUNDS)
        ]
        name = Path(team).stem
        bound = {"at_most": MAX_RATIO[name]} if name in MAX_RATIO else {}
        yield {
            "name": f"{name} match / without faster comparisons",
            "value": statistics.median(ours / theirs for ours, theirs in pairs),
            "unit": "x",
            **bound,
        }


def _plain_image() -> Image:
    """Build the current runtime image without the fast paths."""
    with patch.object(build, "add_fast_paths", bytes):
        return build.ensure(recipe(), ImageStore(images_folder() / "plain"))
