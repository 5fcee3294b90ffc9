"""Removal of the files that Git ignores, such as keys and training logs, from a working folder."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from pacman_engine.teams.upload import gitignore
from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.file_selection import cleaned, listed, normalise_paths
from pacman_engine.teams.upload.main_file import choose_main_file, named_file
from pacman_engine.teams.upload.source_encoding import normalise_source
from pacman_engine.teams.upload.trim import read_sources
from pacman_engine.teams.upload.unzip import Limits, Member
from pacman_engine.teams.upload.used_files import used_files


@dataclass(frozen=True)
class Repository:
    """The Git repository around a folder.

    `prefix` is the folder's path in the repository, with a trailing slash. `ignore_files` has the
    contents of the `.gitignore` files above the folder, by their paths in the repository.
    """

    prefix: str = ""
    ignore_files: Mapping[str, bytes] = field(default_factory=dict)


def repository_around(folder: Path) -> Repository:
    folder = folder.resolve()
    root = next((one for one in (folder, *folder.parents) if (one / ".git").exists()), folder)
    paths = (one / gitignore.NAME for one in folder.parents if one.is_relative_to(root))
    files = {
        path.relative_to(root).as_posix(): path.read_bytes() for path in paths if path.is_file()
    }
    return Repository(f"{folder.relative_to(root).as_posix()}/", files) if files else Repository()


def without_ignored(
    found: Sequence[Member], limits: Limits, main: str, repository: Repository
) -> tuple[list[Member], list[str]]:
    """Return `(files, notes)`, without junk and without unused files that Git ignores."""
    prefix = repository.prefix
    own = {prefix + path: data for path, data in _ignore_files(found).items()}
    members = cleaned(found)
    if not own and not repository.ignore_files:
        return members, []
    rules = gitignore.IgnoreRules({**repository.ignore_files, **own})
    ignored = {m.path for m in members if rules.ignores(prefix + m.path, below=prefix)}
    if ignored:
        ignored -= _needed(members, ignored, limits, main)
    if not ignored:
        return members, []
    skipped = listed([member for member in members if member.path in ignored])
    note = f"Skipped because .gitignore excludes them and your code does not name them: {skipped}."
    return [member for member in members if member.path not in ignored], [note]


def _ignore_files(found: Sequence[Member]) -> dict[str, bytes]:
    files = [
        member
        for member in normalise_paths(found)
        if member.path.rpartition("/")[2] == gitignore.NAME and not member.fault
    ]
    if sum(file.size for file in files) > gitignore.MAX_BYTES:
        raise gitignore.too_complex()
    return {file.path: file.read() for file in files}


def _needed(members: Sequence[Member], ignored: set[str], limits: Limits, main: str) -> set[str]:
    """Return the paths of the files that the agent uses, which are kept even if Git ignores them.

    If the choice of main file is ambiguous, only files that are not ignored are candidates.
    """
    sources = {path: _decoded(path, data) for path, data in read_sources(members, limits).items()}
    tracked = {path: data for path, data in sources.items() if path not in ignored}
    for candidates in (sources, tracked):
        try:
            plays = named_file(candidates, main) if main else choose_main_file(candidates)
        except ArchiveError:
            continue
        return used_files(members, sources, plays)
    return {member.path for member in members}  # The caller reports that there is no main file.


def _decoded(path: str, data: bytes) -> bytes:
    try:
        return normalise_source(path, data)[0]
    except ArchiveError:
        return data
