"""Loads `--library` and describes the game for the `run` command, without a database."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from pacman_engine.layouts.maze_names import BUILT_IN, Maze, is_maze, other_maze_note
from pacman_engine.rules.options import PRESETS
from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.library_upload import find_library
from tournament.classroom.submission_downloads.contents import Download
from tournament.core.plurals import counted
from tournament.processes.run.advice import rules_notes
from tournament.processes.run.errors import RunError
from tournament.processes.run.options import Options

_MAX_MODULES = 3


def read_library(options: Options) -> tuple[Library | None, Options]:
    """Load `--library`. Return it and `options` with any new notes added. Raises RunError."""
    if options.library is None:
        return None, options
    for path in (*options.submissions, options.out, options.private_folder):
        if path.resolve().is_relative_to(options.library.resolve()):
            raise RunError(
                f"--library: {options.library} includes {path}. Put the library in its own folder."
            )
    notes = list(options.notes)
    try:
        return find_library(options.library, notes), replace(options, notes=notes)
    except ArchiveError as error:
        advice = rules_notes(Download(()), options) if error.code == "shadows_api" else []
        raise RunError(" ".join([f"--library: {error}", *advice])) from error


def game_lines(options: Options, settings: Mapping[str, Any], library: Library | None) -> list[str]:
    rules, length, layouts = settings["rules"], settings["length"], settings["layouts"]
    parts = [f"{rules} rules", counted(length, "move"), counted(len(layouts), "layout")]
    if library:
        more = len(library.modules) - _MAX_MODULES
        modules = ", ".join(library.modules[:_MAX_MODULES]) + f" and {more} more" * (more > 0)
        parts.append(f"library {library.sha256[:12]} ({modules})")
    lines = [f"Game: {', '.join(parts)}."]
    usual = PRESETS[rules].length if rules in PRESETS else length
    if usual != length and "length" not in options.settings:
        lines.append(f"Note: {rules} is usually played with --length {usual}.")
    mazes = (Maze.named(name) for name in layouts if is_maze(name))
    if seeds := [one.seed for one in mazes if one.seed and one.dialect == BUILT_IN]:
        option = " For the seeds in --mazes, use --maze-dialect." * bool(
            options.settings.get("mazes")
        )
        lines.append(f"Note: {other_maze_note(seeds[0])}{option}")
    return lines
