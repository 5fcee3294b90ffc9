"""Atomic file writes that survive a power failure.

A process that is killed during a write leaves a temporary file in the target's folder. The name of
that file starts with `TEMP_PREFIX`.
"""

from __future__ import annotations

import os
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import IO

TEMP_PREFIX = "new-"
PRIVATE = 0o600
"""File mode that gives only the owner access."""
PUBLIC = 0o644
_RETRY_PAUSES = (0.01, 0.05, 0.1, 0.2, 0.5, 1.0, 1.0)  # seconds


def write_atomically(path: Path, data: bytes, mode: int = PRIVATE) -> None:
    """Create or replace a file atomically. The parent folder must exist."""
    with open_atomic(path, mode) as file:
        file.write(data)


@contextmanager
def open_atomic(path: Path, mode: int = PRIVATE) -> Iterator[IO[bytes]]:
    """Yield a temporary file that atomically replaces `path` unless the block raises."""
    descriptor, temp_path = tempfile.mkstemp(dir=path.parent, prefix=TEMP_PREFIX)
    try:
        with os.fdopen(descriptor, "w+b") as file:
            yield file
            file.flush()
            os.fsync(file.fileno())
        os.chmod(temp_path, mode)
        _replace(temp_path, path)
    except BaseException:
        Path(temp_path).unlink(missing_ok=True)
        raise
    _fsync_directory(path.parent)


def _replace(source: str, target: Path) -> None:
    """Call `os.replace`, with retries on Windows, where a virus scanner may have a file open."""
    for pause in _RETRY_PAUSES if sys.platform == "win32" else ():
        with suppress(PermissionError):
            return os.replace(source, target)
        time.sleep(pause)
    return os.replace(source, target)


def _fsync_directory(folder: Path) -> None:
    if sys.platform == "win32":  # Windows needs no directory fsync.
        return
    descriptor = os.open(folder, os.O_RDONLY | os.O_DIRECTORY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)
