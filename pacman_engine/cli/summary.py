"""What a match came to, in two lines."""

from __future__ import annotations

from pacman_engine.cli.report import shown
from pacman_engine.replay import Replay, Winner
from pacman_engine.trial_words import counted

_ENDS = {
    "returned": "enough food was brought home",
    "length": "move limit reached",
    "fault": "by forfeit",
    "void": "neither team could be loaded",
}


def print_summary(replay: Replay) -> None:
    """Say who played where, who won, and how it ended."""
    red, blue, board, seed = (replay[name] for name in ("red", "blue", "layout_name", "seed"))
    print(shown(f"{red} (red) vs {blue} (blue) on {board}, {replay['rules']} rules, seed {seed}"))
    winner = Winner.by_score(replay["score"])
    moves = f"after {counted(len(replay['moves']), 'move')} ({_ENDS[replay['end']]})"
    if winner is Winner.DRAW:
        print(f"Draw {moves}.")
    else:
        print(shown(f"{replay[str(winner)]} ({winner}) wins by {abs(replay['score'])} {moves}."))


def print_forfeits(replay: Replay) -> None:
    """Say which team forfeited, for all that a replay knows of it."""
    for fault in replay["faults"]:
        place = f"agent {fault['agent']}, move {fault['move']}"
        print(f"The {fault['team']} team forfeits: {fault['kind']} ({place}).")
