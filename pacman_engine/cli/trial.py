"""The whole matches that follow a check: played one by one, each told as soon as it is over."""

from __future__ import annotations

import argparse
import shlex
from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pacman_engine.cli.program_name import command
from pacman_engine.cli.progress import Progress
from pacman_engine.cli.report import print_fault, shown
from pacman_engine.layout import Layout
from pacman_engine.teams.backends import DEFAULT
from pacman_engine.teams.upload.archive import TeamArchive
from pacman_engine.trial import faults, new_trial, play
from pacman_engine.trial_text import again, outcome, title

if TYPE_CHECKING:
    from pacman_engine.runtime import Image


def play_trial(
    archive: TeamArchive,
    options: argparse.Namespace,
    image: Image | None,
    layouts: Sequence[Layout],
    *,
    told: bool,
) -> dict[str, Any]:
    """Play all matches; returns the document of the trial. Prints what it finds if ``told``."""
    trial = new_trial(layouts)
    matches = trial["matches"]
    if told:
        print(f"\nPlaying {len(matches)} trial matches (use --quick to skip them):", flush=True)
    progress = Progress("Playing", patience=0.0)
    for place, match in enumerate(matches):

        def watch(share: float, match: Any = match, place: int = place) -> None:
            progress((place + share) / len(matches), title(match))

        try:
            matches[place] = play(match, archive, backend=options.sandbox, image=image, watch=watch)
        finally:
            progress.done()
        if told:
            _print_match(matches[place])
    for match in faults(trial) if told else ():
        print_fault("The team", match["fault"])
        print(f"To watch this match, run: {_command(match, options)}")
    return trial


def _print_match(match: dict[str, Any]) -> None:
    print(f"played  {match['seconds']:5.1f} s  {title(match)} ({outcome(match)})", flush=True)
    for warning in match["warnings"]:
        print(f"Warning: {shown(warning)}", flush=True)


def _command(match: dict[str, Any], options: argparse.Namespace) -> str:
    files = {f"{Path(text).stem}.lay": text for text in options.layout}
    words = [files.get(word, word) for word in again(match, options.team)]
    if options.main:
        sides = ("red", "blue") if match["opponent"] == "self" else (match["side"],)
        words += [word for side in sides for word in (f"--{side}-main", options.main)]
    if options.sandbox != DEFAULT:
        words += ["--sandbox", options.sandbox]
    if options.image:
        words += ["--image", options.image]
    return f"{command()} {shlex.join(words)}"
