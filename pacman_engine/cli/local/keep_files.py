"""Support for `--keep-files`, which copies the files that a team writes to its source folder."""

from __future__ import annotations

import re
import sys
from collections.abc import Mapping
from pathlib import Path

from pacman_engine.cli.errors import UsageError
from pacman_engine.teams.runners.rpc_client import RpcTeam
from pacman_engine.teams.runners.written_files import (
    BeforeClose,
    Open,
    files_written,
    format_file_list,
    names_written,
)
from pacman_engine.teams.upload.archive import TeamArchive, find_team
from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.safe_paths import check_name

_STRING_LITERAL = re.compile(rb"[\"']([^\"'\r\n\\]{1,200})[\"']")


class LocalTeam:
    """A team on the user's computer, with its source folder if it has one.

    If `keeps` is true, files that the team writes during a match are saved in that folder.
    `sources` has the user's file for each Python file of the archive.
    """

    def __init__(self, text: str, main: str, *, keeps: bool) -> None:
        path = Path(text)
        self._name = path.name
        self._keeps = keeps
        self.archive = find_team(text, main)
        self.folder: Path | None = None
        self.sources: dict[str, Path] = {}
        if path.is_dir():
            self.folder = _archive_root(path, self.archive)
            found = {name: self.folder / name for name in self.archive.files}
            self.sources = {k: v for k, v in found.items() if k.endswith(".py") and v.is_file()}
        elif path.is_file() and path.suffix.lower() == ".py":
            self.folder = path.absolute().parent
            self.sources = {self.archive.main: path.absolute()}
            if keeps:
                self.archive = _with_named_files(self.archive, self.folder)

    def wrap_opener(self, open_team: Open) -> Open:
        """Wrap `open_team` to save or list the team's written files just before it is closed."""
        return (
            open_team if self.folder is None else BeforeClose(open_team, self._handle_written_files)
        )

    def _handle_written_files(self, team: RpcTeam) -> None:
        if self._keeps:
            self.keep(files_written(team))
        elif names := names_written(team):
            print(
                f"{self._name} wrote {format_file_list(names)}. Files written during a match are "
                "discarded unless you add --keep-files.",
                file=sys.stderr,
            )

    def keep(self, files: dict[str, bytes]) -> None:
        if kept := self.save(files):
            print(f"Saved in {self.folder}: {format_file_list(kept)}", file=sys.stderr)

    def save(self, files: Mapping[str, bytes]) -> list[str]:
        """Save files in the source folder and return their names. Skip paths that lead outside."""
        kept = []
        for name, data in files.items():
            path = Path(self.folder or "", name)
            if path.resolve().is_relative_to(Path(self.folder or "").resolve()):
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_bytes(data)
                kept.append(name)
        return kept


def require_source_folder(*teams: LocalTeam) -> None:
    """Raise `UsageError` if no team has a source folder in which files could be saved."""
    if all(team.folder is None for team in teams):
        raise UsageError(
            "--keep-files needs a team that is a folder or a .py file. If your team is a zip "
            "file, unpack it first."
        )


def _archive_root(folder: Path, archive: TeamArchive) -> Path:
    """Return the directory inside `folder` that corresponds to the root of the team's archive.

    The team's files may be nested in extra folders that the archive leaves out.
    """
    for path in sorted(folder.rglob(Path(archive.main).name), key=lambda path: len(path.parts)):
        top = path.absolute().parents[archive.main.count("/")]
        if all((top / name).is_file() for name in archive.files):
            return top
    return folder.absolute()


def _with_named_files(archive: TeamArchive, folder: Path) -> TeamArchive:
    """Return the archive of a single-file team, with the team's data files (such as weights) added.

    A file in `folder` is added if its name appears as a string literal in the team's source code.
    Python files are never added.
    """
    files = dict(archive.files)
    for found in _STRING_LITERAL.findall(files[archive.main]):
        name = found.decode("utf-8", "replace").removeprefix("./")
        try:
            check_name(name, 8)
        except ArchiveError:
            continue
        path = folder / name
        if name not in files and not name.endswith(".py") and path.is_file():
            files[name] = path.read_bytes()
    return TeamArchive(files, archive.main, archive.remarks)
