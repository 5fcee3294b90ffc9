"""Reading a team from an uploaded file, a local folder or file, or a built-in team's name."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Mapping
from dataclasses import replace
from functools import partial
from pathlib import Path

from pacman_engine.agents import ROLE_TEAMS, ROLES_FILE, team_names, team_path
from pacman_engine.teams.upload import trim
from pacman_engine.teams.upload.canonical_zip import (
    TeamArchive,
    looks_canonical,
    pack,
    parse_archive,
    read_archive,
)
from pacman_engine.teams.upload.errors import ArchiveError, quote_name
from pacman_engine.teams.upload.file_selection import cleaned, contents
from pacman_engine.teams.upload.ignored_files import Repository, repository_around, without_ignored
from pacman_engine.teams.upload.junk import is_junk_folder
from pacman_engine.teams.upload.main_file import choose_main_file, defines_team, named_file
from pacman_engine.teams.upload.name_decoding import NameDecoder
from pacman_engine.teams.upload.sizes import format_size
from pacman_engine.teams.upload.source_encoding import normalise_source
from pacman_engine.teams.upload.untar import is_tar, tar_members
from pacman_engine.teams.upload.unzip import (
    MAX_ENTRIES_FACTOR,
    Limits,
    Member,
    link_error,
    members,
)

__all__ = [
    "ArchiveError",
    "Limits",
    "TeamArchive",
    "builtin_team",
    "find_team",
    "read_archive",
    "read_files",
    "read_upload",
]

_MODULE_NAME = re.compile(r"[A-Za-z_]\w*\.py", re.ASCII)
_SOURCE = re.compile(r"\.pyw?(\.txt)?$", re.IGNORECASE)
_ZIP = (b"PK\x03\x04", b"PK\x05\x06")
_NOTEBOOK = (
    "is a Jupyter notebook, not a Python file. Export it with File > Save and Export Notebook As "
    "> Executable Script, name the result myTeam.py, and submit that file."
)
_UNSUPPORTED_ARCHIVES = {b"Rar!": "RAR", b"7z\xbc\xaf": "7z", b"\xfd7zX": "xz", b"BZh": "bzip2"}


def read_upload(
    data: bytes, filename: str, limits: Limits | None = None, main: str = ""
) -> TeamArchive:
    """Return the team in an uploaded Python file, zip or tar.

    `main` optionally names the main file.

    Raises `ArchiveError`, with a message for the student, if the upload is not acceptable.
    """
    limits = limits or Limits()
    if not data:
        raise ArchiveError("empty", "The file is empty. Choose the file that contains your code.")
    if len(data) > limits.upload_bytes:
        raise ArchiveError(
            "size",
            f"The file is larger than the limit of {format_size(limits.upload_bytes)}. Remove "
            "anything that your agents do not need, such as a virtual environment or videos.",
        )
    if data.startswith(_ZIP):
        return _read_canonical(data, limits, main) or _read_zip(data, limits, main)
    if is_tar(data):
        return _build_team(tar_members(data, limits), limits, main)
    if _SOURCE.search(filename):
        name = _module_name(_SOURCE.sub(".py", filename))
        return _build_team([Member(name, len(data), lambda: data)], limits)
    raise _unsupported_file_error(data, filename)


def _read_zip(data: bytes, limits: Limits, main: str) -> TeamArchive:
    decoder = NameDecoder()
    team = _build_team(members(data, limits, decoder.zip_paths), limits, main)
    return replace(team, remarks=(*team.remarks, *decoder.notes(team.files)))


def _unsupported_file_error(data: bytes, filename: str) -> ArchiveError:
    suffix = Path(filename).suffix.lower()
    packer = next(
        (name for head, name in _UNSUPPORTED_ARCHIVES.items() if data.startswith(head)), ""
    )
    if packer:
        return ArchiveError(
            "kind",
            f"{packer} archives are not supported. Extract the files, and compress the folder as "
            "a zip file instead.",
        )
    if suffix == ".zip":
        return ArchiveError(
            "not_a_zip",
            "This file's name ends in .zip, but it is not a zip file. Compress your files as "
            "a zip file and try again.",
        )
    if suffix == ".ipynb":
        return ArchiveError("notebook", f"This file {_NOTEBOOK}")
    if defines_team(data):
        return ArchiveError(
            "kind",
            "This looks like Python code, but the file's name does not end in .py. Rename the "
            "file to myTeam.py.",
        )
    return ArchiveError(
        "kind",
        "This type of file is not supported. Submit a .py file, or a .zip file that contains "
        "your code.",
    )


def _module_name(filename: str) -> str:
    name = re.split(r"[/\\]", filename)[-1]
    return name if _MODULE_NAME.fullmatch(name) else "myTeam.py"


def _read_canonical(data: bytes, limits: Limits, main: str) -> TeamArchive | None:
    """Return the team if `data` is a zip in the site's own canonical format, otherwise None.

    The files are left unchanged, so a submission downloaded from the site has the same SHA-256 when
    it is uploaded again.
    """
    if not looks_canonical(data):
        return None
    try:
        team = parse_archive(data)
    except ArchiveError:
        return None
    contents(cleaned(members(data, limits)), limits)  # Called only for its validation.
    return TeamArchive(team.files, named_file(team.files, main)) if main else team


def _build_team(
    found: list[Member], limits: Limits, main: str = "", repository: Repository | None = None
) -> TeamArchive:
    found, ignored_notes = without_ignored(found, limits, main, repository or Repository())
    try:
        files, notes = contents(found, limits)
    except ArchiveError as refusal:
        files, notes, main = _trim_to_needed(found, limits, main, refusal)
    if not any(name.endswith(".py") for name in files):
        raise _no_python_error(found)
    files, faults = _normalise_sources(files, notes)
    try:
        main_path = named_file(files, main) if main else choose_main_file(files)
    except ArchiveError as error:
        if error.choices or not faults:
            raise
        raise next(iter(faults.values())) from error
    if main_path in faults:
        raise faults[main_path]
    notes += [fault.sentence for fault in faults.values()]
    return TeamArchive(files, main_path, (*ignored_notes, *notes))


def _trim_to_needed(
    found: list[Member], limits: Limits, main: str, refusal: ArchiveError
) -> tuple[dict[str, bytes], list[str], str]:
    """Reduce a rejected upload to the files that its agent needs.

    Return `(files by path, notes for the student, main file)`.
    """
    main_path, sources = trim.find_main_and_sources(found, limits, main, refusal)
    for selection in trim.selections(found, main_path, sources, limits):
        try:
            files, notes = contents(selection, limits)
        except ArchiveError as error:
            refusal_of_needed = error
        else:
            return (
                files,
                [trim.skipped_files_note(main_path, len(files), len(found), refusal), *notes],
                main_path,
            )
    raise refusal_of_needed


def _no_python_error(found: list[Member]) -> ArchiveError:
    """Return the error for an upload without a `.py` file. It names any notebook or archive."""
    for member in found:
        if member.path.lower().endswith(".ipynb"):
            return ArchiveError("notebook", f"{quote_name(member.path)} {_NOTEBOOK}")
        if member.path.lower().endswith((".zip", ".tar.gz", ".tgz", ".rar", ".7z")):
            inner = quote_name(member.path)
            return ArchiveError(
                "nested",
                f"The upload contains no .py file, only another archive, {inner}. Extract that "
                "archive and submit its contents.",
            )
    if not found:
        return ArchiveError("empty", "The upload contains no files. Add your myTeam.py.")
    return ArchiveError("no_python", "The upload contains no .py file. Add your myTeam.py.")


def _normalise_sources(
    files: Mapping[str, bytes], notes: list[str]
) -> tuple[dict[str, bytes], dict[str, ArchiveError]]:
    """Convert all Python files to an encoding that the sandbox can read, adding remarks to `notes`.

    Return `(files by path, errors by path)`. The errors are for files that could not be converted.
    """
    read = dict(files)
    faults = {}
    for name in sorted(files):
        if name.endswith(".py"):
            try:
                read[name], note = normalise_source(name, files[name])
            except ArchiveError as error:
                faults[name] = error
            else:
                notes += [note] if note else []
    return read, faults


def read_files(folder: Path, limits: Limits | None = None, main: str = "") -> TeamArchive:
    """Return the team in a local folder, applying the same rules as for uploads."""
    limits = limits or Limits()
    return _build_team(folder_members(folder, limits), limits, main, repository_around(folder))


def folder_members(
    folder: Path, limits: Limits, keep: Callable[[str], bool] = lambda name: False
) -> list[Member]:
    """Return the files under `folder`, sorted by path, skipping junk folders such as `.git`.

    A junk folder is included if `keep(name)` is true. Raises `ArchiveError` early if the folder has
    far too many entries.
    """
    found: list[Member] = []
    seen = 0
    for here, folders, names in os.walk(folder):
        folders[:] = [name for name in folders if keep(name) or not is_junk_folder(name, names)]
        seen += len(folders) + len(names)
        if seen > MAX_ENTRIES_FACTOR * limits.files:
            raise ArchiveError(
                "unpacked",
                f"The folder {folder} contains too many files for a submission. Choose the folder "
                "that contains only your team's code.",
            )
        for name in (*folders, *names):
            path = Path(here, name)
            if path.is_symlink() or path.is_file():
                found.append(_member(path, path.relative_to(folder).as_posix(), limits))
    return sorted(found, key=lambda member: member.path)


def _member(path: Path, name: str, limits: Limits) -> Member:
    if path.is_symlink():
        return Member(name, 0, bytes, link_error(str(path)))
    size = path.stat().st_size
    return Member(name, size, partial(_read, path, limits.unpacked_bytes))


def _read(path: Path, limit: int) -> bytes:
    """Read at most `limit + 1` bytes, so that an oversized file can be detected."""
    with path.open("rb") as file:
        return file.read(limit + 1)


def builtin_team(name: str) -> TeamArchive:
    """Return the built-in team called `name`, ignoring any local file or folder with that name."""
    return find_team(str(team_path(name)))


def find_team(text: str, main: str = "") -> TeamArchive:
    """Return the team that `text` names: a folder, a zip, a `.py` file or a built-in team.

    `main` selects the main file if the choice is ambiguous.
    """
    path = Path(text)
    if text in team_names() and not path.exists():
        path = team_path(text)
    if text and path.is_dir():
        return read_files(path, main=main)
    if path.stem in ROLE_TEAMS and path == team_path(path.stem):
        files = {"myTeam.py": path.read_bytes(), ROLES_FILE.name: ROLES_FILE.read_bytes()}
        return read_upload(pack(files, ""), f"{path.stem}.zip", main=main)
    if path.is_file():
        return read_upload(_read(path, Limits().upload_bytes), path.name, main=main)
    raise ArchiveError(
        "unknown_team",
        f"Cannot find the team {quote_name(text)}. Give the path of a folder, a .zip file or a .py "
        f"file, or the name of a built-in team: {', '.join(team_names())}.",
    )
