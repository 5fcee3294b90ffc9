"""Reading the teams in downloads, one submission at a time."""

from __future__ import annotations

import logging
import os
import stat
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import replace
from functools import partial
from hashlib import sha256
from pathlib import Path

from pacman_engine.teams.engine_copies.signs import EngineCopy, find_engine
from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.unzip import Limits
from tournament.classroom.submission_downloads import disk
from tournament.classroom.submission_downloads.accounting import unused_versions
from tournament.classroom.submission_downloads.attempts import merge
from tournament.classroom.submission_downloads.contents import (
    Download,
    DownloadError,
    TooManySubmissions,
)
from tournament.classroom.submission_downloads.decoding import DownloadDecoder, check_decoded
from tournament.classroom.submission_downloads.discovery import Discovery
from tournament.classroom.submission_downloads.limits import DownloadLimits, Usage
from tournament.classroom.submission_downloads.main_files import is_starter, other_agents
from tournament.classroom.submission_downloads.outcomes import Outcome, summarise
from tournament.classroom.submission_downloads.submission import Submission
from tournament.classroom.submission_downloads.team_files import read_team
from tournament.classroom.submission_downloads.tree import Entry, printable

logger = logging.getLogger(__name__)

# The upload reader's messages address the student. These replace the most common ones.
_REASONS = {
    "empty": "The submission is empty.",
    "no_python": "The submission contains no Python file.",
    "not_a_zip": "The file's name ends in .zip, but it is not a zip file.",
}


def read_downloads(
    paths: Sequence[Path],
    *,
    baselines: Sequence[Path] = (),
    exclude: Sequence[Path] = (),
    mains: Mapping[str, str] | None = None,
    save: Callable[[bytes], object] | None = None,
    limits: Limits | None = None,
    download_limits: DownloadLimits | None = None,
    encoding: str = "",
) -> Download:
    """Return the teams in `paths` and `baselines`, and the submissions that cannot play.

    Each path is a zip file, a tar file, a folder or a Python file with the submissions of one team
    or of many. Folders in `exclude` are ignored. `mains` maps a submission's path to the file or
    archive that is to play. `save` is called with each team's canonical zip, and its exceptions are
    not caught. `limits` apply to each submission.

    Raises `DownloadError` if a path is unreadable, contains no submissions or exceeds a limit.
    Raises `NotUnicode` if names or receipts are neither Unicode nor in `encoding`.
    """
    limits = limits or Limits()
    usage = Usage(download_limits or DownloadLimits())
    discovery = Discovery(usage, limits.upload_bytes, encoding=encoding)
    given = {_resolved(path): False for path in paths} | {_resolved(p): True for p in baselines}
    # A path inside another one is read once, in its own role.
    excluded = [*given, *exclude]
    outcomes: list[Outcome] = []
    for path, is_baseline in given.items():
        before = len(outcomes)
        for submission in discovery.search(list_path(path, excluded, discovery)):
            check_count(len(outcomes) + 1, path, discovery.usage.limits)
            if any(decoder.needs_encoding for decoder in discovery.decoders):
                continue  # The search goes on only to find all the names to ask about.
            marked = replace(submission, baseline=True) if is_baseline else submission
            outcome = _read(marked, (mains or {}).get(marked.path, ""), limits, save)
            outcomes.append(replace(outcome, engine=_engine(marked, limits)))
        check_decoded(discovery.decoders)
        if len(outcomes) == before and not any(path in other.parents for other in given):
            raise DownloadError(
                f"{_shown(path)} contains no submissions. Use a download from a learning "
                "platform, or a folder with one folder, zip file or Python file per team."
            )
    return summarise(outcomes, tuple(discovery.formats), discovery.warnings, discovery.leftovers)


def _shown(path: Path) -> str:
    return printable(path.name or str(path))


def _resolved(path: Path) -> Path:
    try:
        return Path(os.path.realpath(path, strict=True))
    except FileNotFoundError as error:
        raise DownloadError(f"{printable(str(path))} does not exist.") from error
    except OSError as error:
        raise DownloadError(f"{printable(str(path))} cannot be read: {error.strerror}.") from error


def list_path(path: Path, exclude: Collection[Path], discovery: Discovery) -> Entry:
    """Return a file or folder as a tree, without the paths in `exclude`. Raises DownloadError."""
    path, decoder = _resolved(path), DownloadDecoder(discovery.encoding)
    discovery.decoders.append(decoder)
    try:
        status = path.stat()
        if stat.S_ISDIR(status.st_mode):
            excluded = {Path(os.path.realpath(one)) for one in exclude}
            return disk.list_folder(path, excluded, discovery.usage, discovery.max_file, decoder)
        if not stat.S_ISREG(status.st_mode):
            raise DownloadError(f"{_shown(path)} is not a regular file or a folder.")
        disk.open_file(path).close()
    except OSError as error:
        raise DownloadError(f"{_shown(path)} cannot be read: {error.strerror}.") from error
    name, opener = disk.name_of(path, decoder), partial(disk.open_file, path)
    file = Entry(name, size=status.st_size, open=opener, own_decoder=decoder)
    if file.is_source:  # The folder's name is used if the file is called myTeam.py.
        file.parent = Entry(disk.name_of(path.parent, decoder))
    return file


def check_count(count: int, path: Path, limits: DownloadLimits) -> None:
    if count > limits.submissions:
        raise TooManySubmissions(
            f"{_shown(path)} exceeds the limit of {limits.submissions:,} submissions. Split the "
            "class into several tournaments."
        )


def _read(
    submission: Submission, main: str, limits: Limits, save: Callable[[bytes], object] | None
) -> Outcome:
    locations = (file.location for attempt in submission.attempts for file in attempt)
    others = (one for one in locations if not f"{one}/".startswith(f"{submission.path}/"))
    without_files = replace(submission, attempts=(), other_paths=tuple(others))
    if submission.problem:
        return Outcome(without_files, reason=submission.problem)
    try:
        team, files = read_team(submission, limits, main)
        data = team.to_zip()
    except ArchiveError as error:
        return Outcome(without_files, reason=_reason(error, submission), other_agents=error.choices)
    except Exception as error:  # One submission must never stop the others.
        logger.debug("Cannot read %s", submission.path, exc_info=True)
        return Outcome(without_files, reason=f"The files cannot be read ({type(error).__name__}).")
    if save:
        save(data)
    remarks = (*submission.remarks, *team.remarks)
    superseded = (*submission.superseded, *unused_versions(submission, team.main, files, limits))
    read = replace(without_files, remarks=remarks, superseded=superseded)
    return Outcome(
        read,
        sha256(data).hexdigest(),
        files,
        main=team.main,
        other_agents=other_agents(team),
        is_starter=not (submission.baseline or main) and is_starter(team),
    )


def _engine(submission: Submission, limits: Limits) -> EngineCopy | None:
    """Find a copy of the game engine in the submitted files, before any are dropped or rejected."""
    if submission.problem:
        return None
    try:
        return find_engine(merge(submission.attempts, limits).files)
    except Exception:  # `_read` reports files that cannot be read.
        logger.debug("Cannot look for an engine in %s", submission.path, exc_info=True)
        return None


def _reason(error: ArchiveError, submission: Submission) -> str:
    # The upload reader takes a tar file whose beginning is damaged for an unsupported kind of file.
    if error.code == "kind" and submission.unsearched and not submission.path.endswith(".zip"):
        return submission.unsearched
    if error.code == "several_factories":
        listed = ", ".join(error.choices[:5])
        return f"Several files define a team, so the main file is unclear: {listed}."
    if error.code == "damaged" and "cannot be read" not in error.sentence:
        return "The archive is damaged or incomplete. Ask the team to submit it again."
    return _REASONS.get(error.code) or f"The submission was rejected: {error.sentence}"
