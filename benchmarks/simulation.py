"""Benchmark of the factors in the guide's recipe for faster simulation.

    python -m benchmarks simulation

The team `students/rollouts.py` times itself in the sandbox, whose clock counts instructions, so
the factors are those that decide a timeout, and are the same on every machine.
"""

from __future__ import annotations

import json
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from pacman_engine.layout import DEFAULT_LAYOUT, load_layout
from pacman_engine.match.referee import Contestant, MatchSpec, play_match
from pacman_engine.rules import MODERN
from pacman_engine.teams.backends import opener
from pacman_engine.teams.faults import Side
from pacman_engine.teams.upload.archive import find_team


def run() -> Iterable[dict[str, Any]]:
    archive = find_team(str(Path(__file__).parent / "students" / "rollouts.py"))
    team = Contestant("rollouts", opener("wasm", archive), {})
    record = play_match(MatchSpec(load_layout(DEFAULT_LAYOUT), MODERN, "5eed", 0, 1), team, team)
    for name, value in json.loads(record.logs[Side.RED]["stdout"]).items():
        yield {"name": name, "value": value, "unit": "x"}
