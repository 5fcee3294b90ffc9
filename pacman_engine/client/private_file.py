"""Files that only their owner can read."""

from __future__ import annotations

import os
from pathlib import Path

from pymw_bridge.atomic_file import open_atomic


def is_private(descriptor: int) -> bool:
    """Return True if only its owner can access the file.

    Windows has no permission bits. There, files inherit the access list of the user's profile.
    """
    return os.name == "nt" or not os.fstat(descriptor).st_mode & 0o077


def write_private(path: Path, text: str, *, is_secret: bool) -> None:
    """Create or replace a file atomically, with mode 0600.

    Some file systems ignore the mode. There, a secret is not written, and PermissionError is
    raised.
    """
    with open_atomic(path) as file:
        if is_secret and not is_private(file.fileno()):
            raise PermissionError(0, "this file system cannot keep a file private")
        file.write(text.encode())
