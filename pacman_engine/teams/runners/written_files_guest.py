"""Functions that run in a team's sandbox to list and read the files that the team has written."""

from __future__ import annotations

import base64
import hashlib
import os
from collections.abc import Mapping

CHUNK_BYTES = 45_000
"""Maximum bytes of a file sent in one reply."""
MAX_FILES = 200
"""Maximum number of changed files that are reported."""


def changed_files(top: str, known: Mapping[str, str]) -> list[str]:
    """Return the relative paths of up to `MAX_FILES` new or changed files under `top`.

    `known` maps the relative path of each original file to its SHA-256 digest.
    """
    found = []
    for folder, folders, names in os.walk(top):
        folders[:] = sorted(name for name in folders if name != "__pycache__")
        for name in sorted(names):
            path = os.path.join(folder, name)
            relative = os.path.relpath(path, top).replace(os.sep, "/")
            if not os.path.islink(path) and _digest(path) != known.get(relative):
                found.append(relative)
    return found[:MAX_FILES]


def _digest(path: str) -> str:
    with open(path, "rb") as file:
        return digest(file.read())


def digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


def read_chunk(top: str, path: str, start: int) -> str:
    """Return the base64-encoded chunk of a file at offset `start`, or "" at the end of the file."""
    with open(os.path.join(top, path), "rb") as file:
        file.seek(start)
        return base64.b64encode(file.read(CHUNK_BYTES)).decode()
