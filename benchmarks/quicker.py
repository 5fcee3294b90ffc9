"""What the functions of `interpreter/quicker` save: whole games in an image with and without them.

    python -m benchmarks quicker

Teams play against themselves, in turns in both images. Two of them are written as students write:
one searches with positions in lists, one tracks enemies with a distribution and with particles.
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
MOST = {"search": 0.9, "tracking": 0.7}
ROUNDS = 5


def run() -> Iterable[dict[str, Any]]:
    """The ratio of both times, team by team."""
    quick, plain = current_image(), _plain_image()
    for image in (quick, plain):
        wasm.prepare(image)
    for team in TEAMS:
        pairs = [
            (match("wasm", team, image=quick), match("wasm", team, image=plain))
            for _ in range(ROUNDS)
        ]
        name = Path(team).stem
        bound = {"at_most": MOST[name]} if name in MOST else {}
        yield {
            "name": f"{name} match / without faster comparisons",
            "value": statistics.median(ours / theirs for ours, theirs in pairs),
            "unit": "x",
            **bound,
        }


def _plain_image() -> Image:
    """The image of the same recipe, as its builder leaves it."""
    with patch.object(build, "quickened", bytes):
        return build.ensure(recipe(), ImageStore(images_folder() / "plain"))
