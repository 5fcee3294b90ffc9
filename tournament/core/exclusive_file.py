"""Creation of a file that must never be replaced, such as a key."""

from __future__ import annotations

import os
from pathlib import Path
from tempfile import NamedTemporaryFile


def create_exclusively(path: Path, data: bytes) -> None:
    """Create a complete file with mode 0600, or raise FileExistsError."""
    with NamedTemporaryFile(dir=path.parent) as unfinished:
        unfinished.write(data)
        unfinished.flush()
        os.fsync(unfinished.fileno())
        os.link(unfinished.name, path)  # Unlike a rename, this cannot replace a file.
