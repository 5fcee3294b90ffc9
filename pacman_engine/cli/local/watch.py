"""The `watch` command, which shows a replay in the terminal."""

from __future__ import annotations

import argparse
from itertools import islice

from pacman_engine.cli.errors import UsageError
from pacman_engine.cli.local.match_source import load_match
from pacman_engine.cli.local.report import print_forfeits, print_summary
from pacman_engine.cli.local.terminal_viewer import Screen
from pacman_engine.match.replay import (
    Replay,
    initial_state,
    play_through,
    unsupported_rules_error,
    verify,
)


def run(options: argparse.Namespace) -> int:
    """Show a replay in the terminal, then verify it. Return 1 if verification fails.

    Raises `ReplayError` if the moves cannot be simulated.
    """
    replay = load_match(options.replay).replay
    if options.start > len(replay["moves"]):
        raise UsageError(
            f"--from must be at most {len(replay['moves'])}, the number of moves in this match."
        )
    show_replay(replay, options.fps, options.start)
    print_summary(replay)
    print_forfeits(replay)
    if foreign := unsupported_rules_error(replay):
        print(f"This match is shown using the current rules. {foreign}")
        return 0
    problems = verify(replay)
    for problem in problems:
        print(f"This replay failed verification: {problem}")
    return 1 if problems else 0


def show_replay(replay: Replay, fps: float | None, start: int = 0) -> None:
    layout = initial_state(replay).layout
    screen = Screen(layout, (replay["red"], replay["blue"]), replay["length"], fps)
    for state in islice(play_through(replay), start, None):
        screen.show(state)
