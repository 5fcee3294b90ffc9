"""Content-addressed file store, in which each file is named by the SHA-256 digest of its content.

Writes are atomic, so concurrent or killed writers never leave a partial file visible. Only the
site's own system user can read the store.
"""

from __future__ import annotations

import contextlib
import hashlib
import os
import re
import time
from pathlib import Path

from django.conf import settings

from pymw_bridge.atomic_file import TEMP_PREFIX, write_atomically

_STALE_AFTER = 3600.0  # seconds; no write takes an hour
_FILE_NAME_LENGTH = 62  # hex digits left after the two that name the folder
_NAME = re.compile(r"[0-9a-f]{64}")


class Missing(Exception):
    """The store has no file with the requested digest."""


def put(data: bytes) -> str:
    """Store `data` and return its SHA-256 hex digest. Storing the same data again has no effect."""
    name = hashlib.sha256(data).hexdigest()
    target = _path_for(name)
    if not target.exists():
        target.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        _delete_stale_files(target.parent)
        write_atomically(target, data)
    return name


def get(sha256: str) -> bytes:
    """Return the content of the stored file with this digest. Raises Missing."""
    return path(sha256).read_bytes()


def path(sha256: str) -> Path:
    """Return the path of the stored file with this digest, for reading only. Raises Missing."""
    target = _path_for(sha256)
    if not target.is_file():
        raise Missing(f"file {sha256} is missing from the store")
    return target


def has(sha256: str) -> bool:
    """Return True if the store has a file with this digest. An empty digest returns False."""
    return bool(sha256) and _path_for(sha256).is_file()


def names() -> set[str]:
    """Return the digests of all stored files. This only lists directories, so it is fast."""
    root = settings.VAR / "store"
    if not root.is_dir():
        return set()
    return {
        folder.name + file.name
        for folder in os.scandir(root)
        if folder.is_dir()
        for file in os.scandir(folder)
        if len(file.name) == _FILE_NAME_LENGTH
    }


def _path_for(name: str) -> Path:
    if not _NAME.fullmatch(name):
        raise Missing(f"{name!r} is not a hexadecimal SHA-256 hash")
    return settings.VAR / "store" / name[:2] / name[2:]


def _delete_stale_files(directory: Path) -> None:
    """Delete old temporary files that killed writers left in `directory`."""
    for left in directory.glob(f"{TEMP_PREFIX}*"):
        with contextlib.suppress(FileNotFoundError):
            if left.stat().st_mtime < time.time() - _STALE_AFTER:
                left.unlink()
