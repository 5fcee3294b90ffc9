"""Output folders that are updated in place, with a manifest of the files that were written.

The manifest maps the path of each file to a key, which changes whenever the file's content does. A
file with an unchanged key is not built again. Only files in the manifest are ever deleted.
"""

from __future__ import annotations

import hashlib
import json
import os
import re
from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

from tournament import __version__
from tournament.core.digests import repr_digest

_OTHER_ALPHABETS = r"\xaa-\ud7ff\ue000-\U0010ffff"
_NAME = rf"[a-z0-9{_OTHER_ALPHABETS}][\w.{_OTHER_ALPHABETS}-]*"
_PATH = re.compile(rf"{_NAME}(/{_NAME})*", re.ASCII)
_TEMP_PREFIX = ".pacman-partial-"
_SYSTEM_FILES = frozenset({"Thumbs.db", "desktop.ini", "lost+found"})


class FolderError(Exception):
    """Raised when a path cannot be used for output. `str()` is a message for the instructor."""


@dataclass(frozen=True)
class FolderKind:
    """A kind of output folder. The process's umask applies to `file_mode` and `folder_mode`."""

    description: str
    format: str
    manifest: str
    file_mode: int
    folder_mode: int


REPORT = FolderKind("a tournament report", "pacman-report/1", "pacman-report.json", 0o666, 0o777)
PRIVATE = FolderKind(
    "the teams' private files", "pacman-private/1", "pacman-private.json", 0o600, 0o700
)


class OutputFile(NamedTuple):
    """A file that is built on demand. Files with equal keys have the same content."""

    key: str
    build: Callable[[], bytes]

    @classmethod
    def of(cls, data: bytes) -> OutputFile:
        return cls(hashlib.sha256(data).hexdigest()[:20], lambda: data)


Files = dict[str, OutputFile]
"""The files of an output folder, keyed by relative path."""


def key_of(*values: object) -> str:
    """Return a short digest of values whose `repr` describes them completely."""
    return repr_digest(values)[:20]


def is_report(path: Path, kind: FolderKind = REPORT) -> bool:
    """Return True if the folder contains an output of this kind, even an incomplete one."""
    return _read_manifest(path, kind) is not None


def check_folder(path: Path, kind: FolderKind = REPORT) -> None:
    """Raise `FolderError` unless `path` is missing, empty or an earlier output of this kind.

    Hidden entries, such as `.git`, do not count.
    """
    try:
        existing = next(one for one in (path, *path.absolute().parents) if os.path.lexists(one))
        if not existing.is_dir():
            raise FolderError(f"{existing} is a file, not a folder. Choose a new or empty folder.")
        if existing != path or _read_manifest(path, kind) is not None:
            return
        names = {one.name for one in path.iterdir() if not one.name.startswith(".")}
    except OSError as error:
        raise FolderError(f"The folder {path} cannot be read: {error.strerror}.") from error
    if others := names - _SYSTEM_FILES:
        raise FolderError(
            f"The folder {path} contains other files, such as {min(others)!r}, and not"
            f" {kind.description}. Choose a new or empty folder."
        )


def update_folder(folder: Path, kind: FolderKind, files: Files, *, keep: bool = False) -> None:
    """Write the new and changed files in the given order, then delete the obsolete ones.

    With `keep`, no file is obsolete.
    After an interruption or an `OSError`, every file is complete, and the next call finishes the
    update.
    """
    if invalid := [path for path in files if not _PATH.fullmatch(path)]:
        raise ValueError(f"{invalid[0]!r} is not a valid path for an output file")
    folder.mkdir(kind.folder_mode, parents=True, exist_ok=True)
    for leftover in folder.glob(f"{_TEMP_PREFIX}*"):
        leftover.unlink()
    known = _read_manifest(folder, kind) or {}
    root, keys = os.fspath(folder), {path: file.key for path, file in files.items()}
    keys = known | keys if keep else keys
    missing = {path for path in files if not _has_content(f"{root}/{path}")}
    due = [path for path in files if path in missing or known.get(path) != keys[path]]
    if not due and known == keys:
        return
    # Record the paths first, so that an interruption leaves no unlisted file. A file that is about
    # to be replaced has no key, because it could have either content.
    pending = {path: keys[path] if path in missing else "" for path in due}
    _write(root, kind.manifest, manifest_bytes(kind, known | pending), kind)
    for name in _parents(due):
        (folder / name).mkdir(kind.folder_mode, exist_ok=True)
    for path in due:
        _write(root, path, files[path].build(), kind)
    _delete(folder, known.keys() - keys.keys())
    _write(root, kind.manifest, manifest_bytes(kind, keys), kind)


def manifest_bytes(kind: FolderKind, keys: Mapping[str, str]) -> bytes:
    document = {"format": kind.format, "version": __version__, "files": keys}
    return json.dumps(document).encode()


def _read_manifest(folder: Path, kind: FolderKind) -> dict[str, str] | None:
    """Return the key of each valid path in the manifest, or None if there is no manifest.

    The keys of another release are dropped, because that release may have built the files
    differently.
    """
    try:
        document = json.loads((folder / kind.manifest).read_bytes())
    except OSError, ValueError, RecursionError:
        return None
    if not isinstance(document, dict) or document.get("format") != kind.format:
        return None
    files = document.get("files")
    is_current = document.get("version") == __version__
    listed = files.items() if isinstance(files, dict) else ()
    return {path: key if is_current else "" for path, key in listed if _PATH.fullmatch(path)}


def _has_content(path: str) -> bool:
    """Return False for a missing file, and for an empty one, which a power failure can leave."""
    try:
        return os.stat(path).st_size > 0
    except FileNotFoundError:
        return False


def _write(root: str, path: str, data: bytes, kind: FolderKind) -> None:
    """Replace a file atomically. There is no fsync, because every file can be built again."""
    temp = f"{root}/{_TEMP_PREFIX}{os.getpid()}"
    try:
        with open(temp, "xb", opener=lambda name, how: os.open(name, how, kind.file_mode)) as file:
            file.write(data)
        os.replace(temp, f"{root}/{path}")
    except BaseException:
        Path(temp).unlink(missing_ok=True)
        raise


def _parents(paths: Iterable[str]) -> list[str]:
    """Return all folders that contain the paths, each before its subfolders."""
    direct = {Path(name) for name in {path.rpartition("/")[0] for path in paths}}
    return sorted({one.as_posix() for name in direct for one in (name, *name.parents)} - {"."})


def _delete(folder: Path, paths: Iterable[str]) -> None:
    """Delete files, and the folders that become empty. Never follow a link out of `folder`."""
    root, paths = folder.resolve(), list(paths)
    names = _parents(paths)
    inside = {"", *(name for name in names if (root / name).resolve() == root / name)}
    for path in paths:
        if path.rpartition("/")[0] in inside and (root / path).is_file():
            (root / path).unlink()
    for name in reversed(names):
        if name in inside:
            with suppress(OSError):  # The folder contains other files.
                (root / name).rmdir()
