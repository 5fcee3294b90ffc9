"""Unpacking the files of a backup, so that no file is ever visible with part of its content."""

from __future__ import annotations

import ctypes
import hashlib
import os
import shutil
from pathlib import Path

from django.conf import settings

from pymw_bridge.atomic_file import PRIVATE, PUBLIC, TEMP_PREFIX
from tournament.processes.backup.archive import CHUNK, BackupError, Member

_BATCH = 5000
_libc = ctypes.CDLL(None, use_errno=True)


def target_of(name: str) -> Path:
    """Return the path to which a backup's stored file, runtime image or BOINC file is restored."""
    if name.startswith("images/"):
        return Path(settings.IMAGES, name.removeprefix("images/"))
    return Path(settings.VAR, name)


class Unpacker:
    """Writes a backup's many small files, syncing the disk once per batch, not once per file.

    Each file's temporary name is always the same, so a retry overwrites a killed restore's files.
    """

    def __init__(self) -> None:
        self._pending: list[tuple[Path, str]] = []

    def add(self, member: Member, target: Path) -> None:
        """Write a member under a temporary name. `flush` renames it to `target`."""
        is_image = member.name.startswith("images/")
        _make_folder(target.parent, 0o755 if is_image else 0o700)
        temporary = _temporary(target)
        self._pending.append((target, ""))
        flags = os.O_WRONLY | os.O_CREAT | os.O_TRUNC
        with open(os.open(temporary, flags, PUBLIC if is_image else PRIVATE), "wb") as file:
            shutil.copyfileobj(member, file, CHUNK)
        if is_image:  # Images are listed by age.
            os.utime(temporary, (member.mtime, member.mtime))
        self._pending[-1] = (target, member.sha256())
        if len(self._pending) >= _BATCH:
            self.flush()

    def flush(self) -> None:
        """Write the pending files to the disk, read them back, and give them their names."""
        folders = {target.parent for target, _ in self._pending}
        _sync_file_systems(folders)
        for target, sha256 in self._pending:
            if sha256_of(_temporary(target)) != sha256:
                raise BackupError(f"{target} differs from what was written. Check the disk.")
            _temporary(target).replace(target)
        self._pending.clear()
        _sync_file_systems(folders)

    def close(self) -> None:
        """Delete the files that were not flushed."""
        for target, _ in self._pending:
            _temporary(target).unlink(missing_ok=True)


def move_tree(source: Path, target: Path) -> None:
    """Move the files in `source` to the same places in `target`, replacing existing files."""
    folders = set()
    for path in [one for one in source.rglob("*") if one.is_file()]:
        moved = target / path.relative_to(source)
        _make_folder(moved.parent, 0o700)
        shutil.move(path, moved)
        folders.add(moved.parent)
    _sync_file_systems(folders)


def sha256_of(path: Path) -> str:
    digest = hashlib.sha256()
    with path.open("rb", buffering=0) as file:
        while chunk := file.read(CHUNK):
            digest.update(chunk)
    return digest.hexdigest()


def _temporary(target: Path) -> Path:
    return target.with_name(f"{TEMP_PREFIX}restore-{target.name}.tmp")


def _make_folder(folder: Path, mode: int) -> None:
    if not folder.is_dir():
        _make_folder(folder.parent, mode)
        folder.mkdir(mode, exist_ok=True)


def _sync_file_systems(folders: set[Path]) -> None:
    for folder in {folder.stat().st_dev: folder for folder in folders}.values():
        descriptor = os.open(folder, os.O_RDONLY)
        try:
            if _libc.syncfs(descriptor) != 0:
                number = ctypes.get_errno()
                raise OSError(number, os.strerror(number), str(folder))
        finally:
            os.close(descriptor)
