"""The file that a backup is written to, which gets its name only once it is complete."""

from __future__ import annotations

import fcntl
import os
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import IO

from django.conf import settings

from tournament.core.files import store
from tournament.processes.backup import archive
from tournament.processes.backup.archive import BackupError

_PREFIX, _SUFFIX = ".pacman-backup-", ".partial"


def check(path: Path) -> None:
    """Raise BackupError unless a backup may be saved at this resolved path."""
    if path.is_dir():
        raise BackupError(f"{path} is a folder. Name a file, such as {path / 'contest.tar'}.")
    if not path.parent.is_dir():
        raise BackupError(f"The folder {path.parent} does not exist.")
    for folder in (store.root(), Path(settings.VAR, "boinc"), Path(settings.IMAGES)):
        if path.is_relative_to(folder.resolve()):
            raise BackupError(f"{folder} is part of the backup. Choose a file outside it.")
    if path.exists() and not (path.is_file() and _is_replaceable(path)):
        raise BackupError(f"{path} exists and is not a backup. Choose another name.")


def _is_replaceable(path: Path) -> bool:
    """Return True for a backup, or for an empty file such as `mktemp` creates."""
    if path.stat().st_size == 0:  # The site's lock files are empty too.
        return not path.is_relative_to(settings.VAR.resolve())
    return archive.looks_like_backup(path)


@contextmanager
def writing(path: Path) -> Iterator[IO[bytes]]:
    """Yield a private temporary file, which replaces `path` unless the block raises."""
    delete_leftovers(path.parent)
    file, temporary = _create_locked(path.parent)
    try:
        with file:
            yield file
            sync(file)
            temporary.replace(path)
    finally:
        temporary.unlink(missing_ok=True)
    sync_folder(path.parent)


def sync(file: IO[bytes]) -> None:
    """Write a file to the disk and drop it from the cache, so that reading it tests the disk."""
    file.flush()
    os.fsync(file.fileno())
    os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def sync_folder(folder: Path) -> None:
    descriptor = os.open(folder, os.O_RDONLY | os.O_DIRECTORY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def _create_locked(folder: Path) -> tuple[IO[bytes], Path]:
    while True:
        descriptor, name = tempfile.mkstemp(_SUFFIX, _PREFIX, folder)
        fcntl.flock(descriptor, fcntl.LOCK_EX)
        if os.path.exists(name):  # Another backup may have taken it for a leftover.
            return os.fdopen(descriptor, "w+b", archive.CHUNK), Path(name)
        os.close(descriptor)


def delete_leftovers(folder: Path) -> None:
    """Delete the temporary files of killed backups. A running backup has locked its file."""
    for path in folder.glob(f"{_PREFIX}*{_SUFFIX}"):
        with suppress(OSError), path.open("r+b") as file:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            path.unlink()
