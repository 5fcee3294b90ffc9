"""Finding the exact team archives that played a recorded match, by their SHA-256."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterator
from itertools import chain
from pathlib import Path

from pacman_engine.agents import team_names
from pacman_engine.cli.errors import UsageError
from pacman_engine.teams.earlier_teams import earlier_teams
from pacman_engine.teams.upload.archive import (
    ArchiveError,
    TeamArchive,
    builtin_team,
    find_team,
    read_archive,
)

MAX_FILES = 10_000
MAX_BYTES = 50_000_000


class ArchiveMismatch(Exception):
    """Raised when the team specified by the user is not the one that played the match."""


def find_archive(
    side: str, sha256: str, *, given: str | None, main: str, folder: str | None
) -> TeamArchive:
    """Return the team archive with this SHA-256.

    `given` is a team that the user named on the command line, and `main` is that team's main file.
    If `given` is None, `folder` is searched and then the built-in teams.

    Raises `ArchiveMismatch` if `given` has a different SHA-256, or `UsageError` if no archive is
    found.
    """
    if given is not None:
        return _checked(side, sha256, given, main)
    found = _in_folder(sha256, Path(folder)) if folder is not None else None
    found = found or _builtin_archive(sha256)
    if found is None:
        raise UsageError(
            f"Cannot find the {side} team's archive (SHA-256 {sha256}). Use --{side} to specify "
            "the team, or --archives to specify a folder that contains the archive."
        )
    return found


def _checked(side: str, sha256: str, given: str, main: str) -> TeamArchive:
    team = find_team(given, main)
    if given in team_names() and team.sha256 == builtin_team(given).sha256:
        team = next((old for old in earlier_teams(given) if old.sha256 == sha256), team)
    team = next((one for one in _with_either_line_end(team) if one.sha256 == sha256), team)
    if team.sha256 != sha256:
        raise ArchiveMismatch(
            f"{given} is not the {side} team that played this match. It has the SHA-256 "
            f"{team.sha256}, but the replay records {sha256}."
        )
    return team


def _with_either_line_end(team: TeamArchive) -> Iterator[TeamArchive]:
    """Yield the team with LF and then CRLF line ends, because Git converts them on checkout."""
    texts = {name: data for name, data in team.files.items() if b"\0" not in data}
    for end in (b"\n", b"\r\n"):
        converted = {name: re.sub(rb"\r?\n", end, data) for name, data in texts.items()}
        yield TeamArchive({**team.files, **converted}, team.main)


def _in_folder(sha256: str, folder: Path) -> TeamArchive | None:
    for path in zips_in(folder, sha256):
        team = _team_in(path, sha256)
        if team is not None:
            return team
    return None


def zips_in(folder: Path, sha256: str) -> list[Path]:
    """Return the zip files in `folder`, which may be the private output of the `run` command.

    `<sha256>.zip` comes first, so that usually no other file has to be read.
    """
    if not folder.is_dir():
        raise UsageError(
            f"The folder {folder} does not exist. Set --archives to a folder that contains team "
            "archives."
        )
    patterns = ("*.zip", "libraries/*.zip", "teams/*/*.zip")
    paths = [path for one in patterns for path in sorted(folder.glob(one)) if path.is_file()]
    if len(paths) > MAX_FILES:
        raise UsageError(f"The folder {folder} contains more than {MAX_FILES} archives.")
    return sorted(paths, key=lambda path: path.stem != sha256)


def _team_in(path: Path, sha256: str) -> TeamArchive | None:
    """Return the team in a zip file if it has this SHA-256, otherwise None.

    The file may be a normalised archive as stored by the site, or the original upload.
    """
    if path.stat().st_size > MAX_BYTES:
        return None
    try:
        if hashlib.sha256(path.read_bytes()).hexdigest() == sha256:
            return read_archive(path)
        team = find_team(str(path))
    except ArchiveError:
        return None
    return team if team.sha256 == sha256 else None


def _builtin_archive(sha256: str) -> TeamArchive | None:
    teams = chain(map(builtin_team, team_names()), earlier_teams())
    return next((team for team in teams if team.sha256 == sha256), None)
