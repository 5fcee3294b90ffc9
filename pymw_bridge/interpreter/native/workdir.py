"""The private working directory on disk for a jailed process that has no tmpfs of its own."""

from __future__ import annotations

import contextlib
import os
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

from pymw_bridge.interpreter.native.limits import ProcessLimits

_PREFIX = "pacman-team-"
_MOVED = "moved-"
_STALE_AFTER = 6 * 3600.0  # In seconds. This is longer than any match.


def make() -> Path:
    """Create a temporary folder that only its owner can access, and return its path."""
    sweep()
    return Path(tempfile.mkdtemp(prefix=f"{_PREFIX}{os.getpid()}-")).resolve()


def sweep() -> None:
    """Delete old working directories that killed processes have left behind."""
    for folder in Path(tempfile.gettempdir()).glob(f"{_PREFIX}*"):
        with contextlib.suppress(OSError):
            if folder.lstat().st_mtime < time.time() - _STALE_AFTER and not _owner_is_running(
                folder
            ):
                clear(folder)


def _owner_is_running(folder: Path) -> bool:
    owner = folder.name.removeprefix(_PREFIX).partition("-")[0]
    if not owner.isdigit():
        return True
    if sys.platform == "win32":  # There, signal 0 is Ctrl-C.
        return False
    try:
        os.kill(int(owner), 0)
    except ProcessLookupError, OverflowError:
        return False
    return True


def clear(folder: Path) -> None:
    """Delete the folder, regardless of the depth and permissions of its contents.

    No process may still be writing to the folder. Entries that cannot be deleted are left in place.
    """
    with contextlib.suppress(OSError):
        while _flatten(folder):
            pass
        folder.rmdir()


def _flatten(folder: Path) -> bool:
    """Delete the folder's files and subfolders, first moving any deeper folders to the top level.

    This avoids both long paths and recursion. Return True if any folders remain.
    """
    moved = 0
    for entry in _list_entries(str(folder)):
        if not entry.is_dir(follow_symlinks=False):
            os.unlink(entry.path)
            continue
        for child in _list_entries(entry.path):
            if child.is_dir(follow_symlinks=False):
                _make_accessible(child.path)  # Moving a folder requires write permission on it.
                os.rename(child.path, folder / f"{_MOVED}{os.urandom(8).hex()}")
                moved += 1
            else:
                os.unlink(child.path)
        os.rmdir(entry.path)
    return moved > 0


def _list_entries(path: str) -> list[os.DirEntry[str]]:
    _make_accessible(path)
    with os.scandir(path) as found:
        return list(found)


def _make_accessible(path: str) -> None:
    status = os.lstat(path)
    owner = os.geteuid() if hasattr(os, "geteuid") else status.st_uid
    if status.st_uid == owner and status.st_mode & 0o700 != 0o700:
        os.chmod(path, 0o700)


def too_full(folder: Path, limits: ProcessLimits) -> bool:
    """Return True if the folder exceeds the size, entry or depth limit, or cannot be scanned."""
    size = count = 0
    pending = [(str(folder), 0)]
    while pending:
        path, depth = pending.pop()
        try:
            for blocks, subfolder in _entries(path):
                count += 1
                size += blocks * 512
                if subfolder:
                    pending.append((subfolder, depth + 1))
                if size > limits.folder_bytes or count > limits.folder_entries:
                    return True
        except OSError:
            return True
        if depth > limits.folder_depth:
            return True
    return False


def _entries(path: str) -> Iterator[tuple[int, str]]:
    """Yield `(disk blocks, path)` for each entry of a folder. The path is "" except for subfolders.

    Entries that disappear during the scan are skipped. Raises `OSError` if the folder cannot be
    read.
    """
    try:
        found = os.scandir(path)
    except FileNotFoundError:
        return
    with found:
        for entry in found:
            with contextlib.suppress(FileNotFoundError):
                blocks = getattr(entry.stat(follow_symlinks=False), "st_blocks", 0)
                yield blocks, entry.path if entry.is_dir(follow_symlinks=False) else ""
