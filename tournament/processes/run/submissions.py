"""Reading the submissions that the options select. This module needs no database."""

from __future__ import annotations

import difflib
import os
import shlex
import tempfile
from collections.abc import Callable
from dataclasses import replace
from functools import partial
from pathlib import Path

from pacman_engine.agents import ROLE_TEAMS, team_path
from pacman_engine.teams.upload.archive import builtin_team
from tournament.classroom.course_files.reading import built_in_team
from tournament.classroom.submission_downloads.contents import Download, FoundTeam, Skipped
from tournament.classroom.submission_downloads.reader import read_downloads
from tournament.classroom.submission_downloads.tree import ARCHIVE_SUFFIX
from tournament.core.plurals import listed
from tournament.domain.accounts.names import same_name_key
from tournament.processes.run.errors import RunError
from tournament.processes.run.options import Options

_EXCLUDED = "The team was left out with --exclude."


def read_submissions(options: Options, save: Callable[[bytes], object] | None = None) -> Download:
    """Read the submissions and baselines, and list the teams that the options leave out as skipped.

    `save` receives each team's canonical zip. Raises DownloadError if a path cannot be read, and
    RunError if `--exclude` or `--main` names an unknown team or file.
    """
    with tempfile.TemporaryDirectory() as folder:
        read = partial(
            read_downloads,
            options.submissions,
            baselines=[_baseline_path(text, Path(folder)) for text in options.baselines],
            encoding=options.encoding,
            exclude=[
                options.out.resolve(),
                options.private_folder,
                *filter(None, [options.library]),
                *options.references,
            ],
        )
        mains = {}
        if options.main:  # The teams' names are known only after all of them have been read.
            named = read()
            mains = {_find("--main", team, named).path: file for team, file in options.main}
        download = read(mains=mains, save=save)
    for name, file in dict(options.main).items():
        _check_main(_find("--main", name, download), name, file)
    absent = [name for name in options.saved_exclude if _is_absent(name, download)]
    notes = [f"Excluded, but not in the download: {listed(absent)}."] if absent else []
    excluded = {_find("--exclude", n, download).path for n in options.exclude if n not in absent}
    reasons = [(team, _reason_to_skip(team, options)) for team in download.teams]
    unusable = (
        replace(one, reason=_EXCLUDED) if one.path in excluded else _with_advice(one)
        for one in download.skipped
    )
    return replace(
        download,
        teams=tuple(team for team, reason in reasons if not reason),
        skipped=(*unusable, *(_left_out(team, why) for team, why in reasons if why)),
        warnings=(*download.warnings, *notes, *options.notes),
    )


def _left_out(team: FoundTeam, reason: str) -> Skipped:
    return Skipped(team.path, reason, name=team.name, people=None if team.baseline else team.people)


def _find(option: str, name: str, download: Download) -> FoundTeam | Skipped:
    """Return the team with this name, whether or not it can play."""
    submissions: tuple[FoundTeam | Skipped, ...] = (*download.teams, *download.skipped)
    for one in submissions:
        if one.name and same_name_key(one.name) == same_name_key(name):
            return one
    raise RunError(f"{option}: No team is named “{name}”. Use --dry-run to list the teams' names.")


def _is_absent(name: str, download: Download) -> bool:
    """Return True if no team has this name or a similar one. A similar name suggests a typo."""
    names = [one.name for one in download.teams] + [one.name for one in download.skipped]
    return not difflib.get_close_matches(same_name_key(name), map(same_name_key, names), 1, 0.85)


def _check_main(found: FoundTeam | Skipped, name: str, file: str) -> None:
    if isinstance(found, Skipped):
        if found.choices and file not in found.choices:
            choices = ", ".join(found.choices)
            raise RunError(f"--main: {name} cannot play with {file}. Choose one of {choices}.")
    elif not (ARCHIVE_SUFFIX.search(file) or f"/{file}".endswith(f"/{found.main}")):
        raise RunError(f"--main: {name} has no file {file}. Its only file is {found.main}.")


def _with_advice(skipped: Skipped) -> Skipped:
    if not (skipped.name and skipped.choices):
        return skipped
    example = shlex.quote(f"{skipped.name}={skipped.choices[0]}")
    return replace(skipped, reason=f"{skipped.reason} To choose, use --main {example}")


def _baseline_path(text: str, folder: Path) -> Path:
    """Return the path of a baseline. A built-in team with shared code is packed into `folder`."""
    path = Path(os.path.expanduser(text))
    if path.exists() or not (name := built_in_team(text)):
        return path
    if name not in ROLE_TEAMS:
        return team_path(name)
    packed = folder / f"{name}.zip"
    packed.write_bytes(builtin_team(name).to_zip())
    return packed


def _reason_to_skip(team: FoundTeam, options: Options) -> str:
    if same_name_key(team.name) in map(same_name_key, options.exclude):
        return _EXCLUDED
    return "The submission is late (--skip-late)." if team.late and options.skip_late else ""
