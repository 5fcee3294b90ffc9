"""Files that only their owner can read."""

from __future__ import annotations

import os
import tempfile
from pathlib import Path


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
    descriptor, temporary = tempfile.mkstemp(prefix=f".{path.stem}-", dir=path.parent)
    try:
        with open(descriptor, "w", encoding="utf-8") as file:
            if is_secret and not is_private(descriptor):
                raise PermissionError(0, "this file system cannot keep a file private")
            file.write(text)
            file.flush()
            os.fsync(descriptor)
        os.replace(temporary, path)
    finally:
        Path(temporary).unlink(missing_ok=True)
