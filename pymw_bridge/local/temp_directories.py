"""Temporary directories for a master's workers, and removal of those left by killed masters."""

from __future__ import annotations

import os
import secrets
import shutil
import tempfile
import time
from pathlib import Path

__all__ = ["new_directory", "remove_stale_directories"]

_PREFIX = "pymw-workers-"
# A directory must also be unchanged for this many seconds, because a master in another container
# appears to be dead.
_STALE_AFTER = 24 * 3600.0


def new_directory() -> Path:
    """Return a unique path for this process's worker directory, without creating the directory."""
    return Path(tempfile.gettempdir()) / f"{_PREFIX}{os.getpid()}-{secrets.token_hex(8)}"


def remove_stale_directories() -> None:
    """Delete the current user's stale worker directories whose masters no longer exist."""
    for directory in Path(tempfile.gettempdir()).glob(f"{_PREFIX}*"):
        try:
            status = directory.lstat()
        except OSError:
            continue  # Another process removed the directory first.
        ours = status.st_uid == os.geteuid()
        if (
            ours
            and status.st_mtime < time.time() - _STALE_AFTER
            and not _master_is_alive(directory)
        ):
            shutil.rmtree(directory, ignore_errors=True)


def _master_is_alive(directory: Path) -> bool:
    master = directory.name.removeprefix(_PREFIX).partition("-")[0]
    if not master.isdecimal():
        return False
    try:
        os.kill(int(master), 0)
    except ProcessLookupError, OverflowError:
        return False
    except PermissionError:
        return True
    return True
