"""Finding the library that `--library` names, or the one with which a match was played."""

from __future__ import annotations

import sys
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING

from pacman_engine.cli.errors import UsageError
from pacman_engine.client import libraries
from pacman_engine.client.errors import ClientError
from pacman_engine.client.login import current_login
from pacman_engine.match.evidence import library_of
from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.errors import ArchiveError

if TYPE_CHECKING:
    from pacman_engine.cli.local.match_source import LoadedMatch


def given_library(text: str) -> Library:
    from pacman_engine.teams.upload.library_upload import find_library  # imports the agent API

    if not text:
        raise UsageError("--library needs a folder, a zip file, a wheel or a .py file.")
    notes: list[str] = []
    try:
        library = find_library(Path(text), notes)
    except ArchiveError as error:
        raise UsageError(f"--library: {error}") from error
    for note in notes:
        print(f"Note: {note}", file=sys.stderr)
    return library


def match_library(
    match: LoadedMatch, given: str | None, folder: str | None = None, *, may_log_in: bool = True
) -> Library | None:
    """Return the library that a replay's evidence names, or None if it names none.

    `given` is the value of `--library`. Without it, the zips in `folder` and the cache are
    searched, and then the library is downloaded from the match's site. A replay file uses the site
    where the user is logged in, but only if `may_log_in` is true.
    """
    sha256 = library_of(match.replay)
    if given is not None:
        return _checked(sha256, given)
    if not sha256:
        return None
    if found := (folder and _in_folder(sha256, Path(folder))) or libraries.cached_library(sha256):
        return found
    try:
        found = _download(match, sha256, may_log_in=may_log_in)
    except ClientError as error:
        raise ClientError(f"{error} {_advice(sha256)}", error.code) from error
    if found is None:
        raise UsageError(_advice(sha256))
    return found


def _advice(sha256: str) -> str:
    return f"The match needs the course library with the SHA-256 {sha256}. Give it with --library."


def _checked(sha256: str, given: str) -> Library:
    if not sha256:
        raise UsageError("The match was played without a course library. Remove --library.")
    library = given_library(given)
    if library.sha256 == sha256:
        return library
    raise UsageError(
        f"{given} is not the library with which the match was played. It has the SHA-256 "
        f"{library.sha256}, but the replay records {sha256}. Use the zip that the site or `run` "
        "stored."
    )


def _in_folder(sha256: str, folder: Path) -> Library | None:
    from pacman_engine.cli.local.archives import zips_in  # `play` does not need it

    for path in zips_in(folder, sha256):
        with suppress(OSError):
            is_small = path.stat().st_size <= libraries.MAX_BYTES
            if is_small and (found := libraries.library_with_hash(path.read_bytes(), sha256)):
                return found
    return None


def _download(match: LoadedMatch, sha256: str, *, may_log_in: bool) -> Library | None:
    from pacman_engine.client.site_match import connect_to

    if match.on_site:
        return libraries.download_from_any_course(connect_to(match.on_site.site_url), sha256)
    login = current_login() if may_log_in else None
    return libraries.download_from_any_course(login.connect(), sha256) if login else None
