"""Benchmark of how hard the built-in teams are to beat, which orders the ladder on the Play page.

Every team, and the starter, plays every other team once on each built-in layout.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from itertools import combinations
from typing import Any

from pacman_engine.agents import good_team_names
from pacman_engine.cli.new import STYLES, starter
from pacman_engine.layout import layout_names, load_layout
from pacman_engine.practice import play_without_updates
from pacman_engine.runtime import current_image
from pacman_engine.teams.upload.archive import TeamArchive, builtin_team

OUTCOMES = ("won", "drawn", "lost")


def round_robin() -> Iterator[tuple[str, str, int]]:
    """Yield the red team, the blue team and the score of each match."""
    teams = {name: builtin_team(name) for name in good_team_names()}
    teams["starter"] = TeamArchive({"myTeam.py": starter(STYLES[0]).encode()}, "myTeam.py")
    image = current_image()
    for number, board in enumerate(layout_names()):
        match = {"board": board, "layout": load_layout(board).text, "side": "red", "seed": board}
        for pair in combinations(teams, 2):
            red, blue = pair[::-1] if number % 2 else pair
            record = play_without_updates(match, teams[red], teams[blue], image)
            yield red, blue, record.replay["score"]


def run() -> list[dict[str, Any]]:
    counts = Counter[tuple[str, str]]()
    for red, blue, score in round_robin():
        for name, own in ((red, score), (blue, -score)):
            counts[name, "won" if own > 0 else "lost" if own < 0 else "drawn"] += 1
    names = sorted({name for name, _ in counts}, key=lambda name: -counts[name, "lost"])
    return [
        {"name": f"{name}, {outcome}", "value": counts[name, outcome], "unit": "matches"}
        for name in names
        for outcome in OUTCOMES
    ]
