"""The library of a run, and the lines that describe its game. This module needs no database."""

from __future__ import annotations

import re
import sys
from collections import Counter
from collections.abc import Iterable, Mapping
from typing import Any

from pacman_engine.layout import RANDOM_PREFIX
from pacman_engine.layouts.notes import OTHER_MAZES
from pacman_engine.rules.options import PRESETS
from pacman_engine.teams.engine_copies.summary import rules_notice
from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.library_upload import find_library
from tournament.classroom.submission_downloads.contents import Download
from tournament.core.plurals import counted
from tournament.processes.run.errors import RunError
from tournament.processes.run.options import Options

_MISSING_MODULE = re.compile(r"No module named '(\w+)")
_MAX_MODULES = 3


def read_library(options: Options) -> Library | None:
    """Raises RunError if `--library` names something that cannot be a library."""
    if options.library is None:
        return None
    for path in (*options.submissions, options.out, options.private_folder):
        if path.resolve().is_relative_to(options.library.resolve()):
            raise RunError(
                f"--library: {options.library} includes {path}. Put the library in its own folder."
            )
    try:
        return find_library(options.library)
    except ArchiveError as error:
        raise RunError(f"--library: {error}") from error


def game_lines(options: Options, settings: Mapping[str, Any], library: Library | None) -> list[str]:
    """Name the game. `settings` are the keyword arguments for `create_tournament`."""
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
    if mazes := [name for name in layouts if re.fullmatch(f"{RANDOM_PREFIX}[0-9]+", name)]:
        lines.append(f"Note on {mazes[0]}: {OTHER_MAZES}")
    return lines


def engine_notes(download: Download, options: Options) -> list[str]:
    """Return the note about engines with other rules in the submissions, if there is one."""
    notice = rules_notice(download.engines, options.rules)
    if notice is None:
        return []
    rules = notice.suggestion
    advice = f"Use `--rules {rules.name}` to play these rules." if rules else ""
    return [" ".join(filter(None, (notice.finding, advice, notice.rest)))]


def missing_module_notes(faults: Iterable[Mapping[str, Any]]) -> list[str]:
    """Suggest a library if several teams were rejected for lack of the same module."""
    found = (_MISSING_MODULE.search(fault["message"]) for fault in faults)
    names = Counter(one[1] for one in found if one)
    return [
        f"{count} teams need the module {name}. If your course supplies it, and it is pure Python, "
        "put it in a folder and use --library FOLDER."
        for name, count in names.most_common()
        if count > 1 and name != "numpy" and name not in sys.stdlib_module_names
    ][:1]
