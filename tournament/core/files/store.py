"""The content-addressed file store: a name is the SHA-256 of its content and means it for ever.

Writers are safe against each other and against a kill at any point: a file appears whole or not
at all. Everything in the store is readable by the site's own user only.
"""

from __future__ import annotations

import contextlib
import hashlib
import os
import re
import time
from pathlib import Path

from django.conf import settings

from pymw_bridge.atomic_file import UNFINISHED, write_whole

_SURELY_DEAD = 3600.0  # seconds; no write takes an hour
_REST = 62  # digits of a name after those of its folder
_NAME = re.compile(r"[0-9a-f]{64}")


class Missing(Exception):
    """The store has no content of this name."""


def put(data: bytes) -> str:
    """Keep `data`; return its SHA-256 in hex. Keeping the same content again changes nothing."""
    name = hashlib.sha256(data).hexdigest()
    target = _place(name)
    if not target.exists():
        target.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        _sweep(target.parent)
        write_whole(target, data)
    return name


def get(sha256: str) -> bytes:
    """The content named `sha256`; raises Missing."""
    return path(sha256).read_bytes()


def path(sha256: str) -> Path:
    """Where the content named `sha256` lies, for reading only; raises Missing."""
    target = _place(sha256)
    if not target.is_file():
        raise Missing(f"file {sha256} is missing from the store")
    return target


def has(sha256: str) -> bool:
    """Whether the store has the content of this name; it has none without a name."""
    return bool(sha256) and _place(sha256).is_file()


def names() -> set[str]:
    """The names of all content, without looking at any file: quick also for very many."""
    root = settings.VAR / "store"
    if not root.is_dir():
        return set()
    return {
        folder.name + file.name
        for folder in os.scandir(root)
        if folder.is_dir()
        for file in os.scandir(folder)
        if len(file.name) == _REST
    }


def _place(name: str) -> Path:
    if not _NAME.fullmatch(name):
        raise Missing(f"{name!r} is not a hexadecimal SHA-256 hash")
    return settings.VAR / "store" / name[:2] / name[2:]


def _sweep(directory: Path) -> None:
    """Remove what writers that were killed left unfinished long ago."""
    for left in directory.glob(f"{UNFINISHED}*"):
        with contextlib.suppress(FileNotFoundError):
            if left.stat().st_mtime < time.time() - _SURELY_DEAD:
                left.unlink()
