"""Plays the `check` command's trial matches, and prints the team's level or errors."""

from __future__ import annotations

import argparse
from collections.abc import Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pacman_engine.cli.local.course_defaults import game_arguments
from pacman_engine.cli.local.report import print_fault
from pacman_engine.cli.progress import Progress
from pacman_engine.cli.tables import format_table
from pacman_engine.client.shell import command
from pacman_engine.layout import Layout
from pacman_engine.match.game import Game
from pacman_engine.match.text import escape_controls
from pacman_engine.teams.backends import DEFAULT
from pacman_engine.teams.upload.archive import TeamArchive
from pacman_engine.trials.matches import distinct_forfeits, play
from pacman_engine.trials.plan import (
    Level,
    most_warned_match,
    new_trial,
    next_match,
    next_tip,
    with_result,
)
from pacman_engine.trials.records import letter_of, records_of, result_of
from pacman_engine.trials.text import match_title, rerun_arguments

if TYPE_CHECKING:
    from pacman_engine.runtime import Image


def play_trial(
    archive: TeamArchive,
    options: argparse.Namespace,
    image: Image | None,
    layouts: Sequence[Layout],
    game: Game,
    *,
    verbose: bool,
) -> dict[str, Any]:
    """Play a team's full-length trial matches, and return a JSON document with their results.

    A slow team can need hours, so errors are printed at once, and Ctrl-C prints the level so far.
    """
    trial = new_trial(layouts, game=game.document())
    if verbose:
        print("\nPlaying trial matches (use --quick to skip them).", flush=True)
    progress = Progress("Playing", delay=0.0)
    try:
        while match := next_match(trial):
            so_far = f" ({Level(**trial['level'])})" if trial["level"] else ""
            watch = partial(_show, progress, f"{match_title(match)}{so_far}")
            try:
                watch(0.0)
                played = play(
                    match, archive, backend=options.sandbox, image=image, game=game, watch=watch
                )
            finally:
                progress.done()
            trial = with_result(trial, played)
            if verbose and played in distinct_forfeits(trial):
                print_fault("The team", played["fault"], _command(played, options))
    finally:
        if verbose and trial["level"]:
            _print_level(trial, options)
    return trial


def _show(progress: Progress, title: str, share: float) -> None:
    progress(share, title)


def _print_level(trial: dict[str, Any], options: argparse.Namespace) -> None:
    level, records = Level(**trial["level"]), records_of(trial)
    rows = [
        (one.label, *map(one.count, (1, 0, -1)), one.verdict, "".join(map(letter_of, one.matches)))
        for one in records
    ]
    table = format_table([("opponent", "won", "drawn", "lost", "", "matches"), *rows], {0, 4, 5})
    upcoming = f" Next to beat: {level.next_opponent}." if level.next_opponent else ""
    print("", *table, "", f"Level: the team {level}.{upcoming}", sep="\n")
    record = next((one for one in records if one.label == level.next_opponent), None)
    if record and record.matches:
        worst = min(record.matches, key=result_of)
        if tip := next_tip(trial, record):
            print(tip)
        if not worst["fault"]:
            print(f"To see what went wrong, run: {_command(worst, options)}")
    if warned := most_warned_match(trial):
        for warning in warned["warnings"]:
            print(escape_controls(f"Warning: {match_title(warned)}: {warning}"))


def _command(match: Mapping[str, Any], options: argparse.Namespace) -> str:
    files = {f"{Path(text).stem}.lay": text for text in options.layout}
    arguments = [files.get(word, word) for word in rerun_arguments(match, options.team)]
    if options.main:
        arguments += [f"--{match['side']}-main", options.main]
    if options.sandbox != DEFAULT:
        arguments += ["--sandbox", options.sandbox]
    if options.image:
        arguments += ["--image", options.image]
    arguments += game_arguments(options)
    return command(*arguments)
