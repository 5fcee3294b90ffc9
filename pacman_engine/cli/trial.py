"""The `check` command's trial matches, played one at a time and reported as they finish."""

from __future__ import annotations

import argparse
import shlex
from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pacman_engine.cli.course_defaults import condition_arguments
from pacman_engine.cli.program_name import command
from pacman_engine.cli.progress import Progress
from pacman_engine.cli.report import print_fault
from pacman_engine.layout import Layout
from pacman_engine.playback.escape import escape_controls
from pacman_engine.teams.backends import DEFAULT
from pacman_engine.teams.upload.archive import TeamArchive
from pacman_engine.trial_matches import distinct_forfeits, new_trial, play
from pacman_engine.trial_text import describe_outcome, match_title, rerun_arguments

if TYPE_CHECKING:
    from pacman_engine.client.course_settings import CourseSettings
    from pacman_engine.runtime import Image


def play_trial(
    archive: TeamArchive,
    options: argparse.Namespace,
    image: Image | None,
    layouts: Sequence[Layout],
    course: CourseSettings | None,
    *,
    verbose: bool,
) -> dict[str, Any]:
    """Play a team's full-length trial matches, and return a JSON document with their results."""
    trial = new_trial(layouts)
    matches = trial["matches"]
    if verbose:
        print(f"\nPlaying {len(matches)} trial matches (use --quick to skip them):", flush=True)
    progress = Progress("Playing", delay=0.0)
    for index, match in enumerate(matches):

        def watch(share: float, match: Any = match, index: int = index) -> None:
            progress((index + share) / len(matches), match_title(match))

        try:
            matches[index] = play(match, archive, backend=options.sandbox, image=image, watch=watch)
        finally:
            progress.done()
        if verbose:
            _print_match(matches[index])
    for match in distinct_forfeits(trial) if verbose else ():
        print_fault("The team", match["fault"])
        print(f"To watch this match, run: {_command(match, options, course)}")
    return trial


def _print_match(match: dict[str, Any]) -> None:
    print(
        f"played  {match['seconds']:5.1f} s  {match_title(match)} ({describe_outcome(match)})",
        flush=True,
    )
    for warning in match["warnings"]:
        print(f"Warning: {escape_controls(warning)}", flush=True)


def _command(
    match: dict[str, Any], options: argparse.Namespace, course: CourseSettings | None
) -> str:
    files = {f"{Path(text).stem}.lay": text for text in options.layout}
    arguments = [files.get(word, word) for word in rerun_arguments(match, options.team)]
    if options.main:
        sides = ("red", "blue") if match["opponent"] == "self" else (match["side"],)
        arguments += [word for side in sides for word in (f"--{side}-main", options.main)]
    if options.sandbox != DEFAULT:
        arguments += ["--sandbox", options.sandbox]
    if options.image:
        arguments += ["--image", options.image]
    arguments += condition_arguments(options, course, is_trial=True)
    return f"{command()} {shlex.join(arguments)}"
