"""What a team has written into its folder: its own side looks, piece by piece, when it is asked."""

from __future__ import annotations

import base64
import hashlib
import os
from collections.abc import Mapping

PIECE = 45_000
"""Bytes of a file in one reply."""
MOST = 200
"""Files that are told of."""


def changed(top: str, known: Mapping[str, str]) -> list[str]:
    """The files below ``top``, by path, whose SHA-256 is not the known one."""
    found = []
    for folder, folders, names in os.walk(top):
        folders[:] = sorted(name for name in folders if name != "__pycache__")
        for name in sorted(names):
            path = os.path.join(folder, name)
            shown = os.path.relpath(path, top).replace(os.sep, "/")
            if not os.path.islink(path) and _digest(path) != known.get(shown):
                found.append(shown)
    return found[:MOST]


def _digest(path: str) -> str:
    with open(path, "rb") as file:
        return digest(file.read())


def digest(data: bytes) -> str:
    """The SHA-256 of a file's content."""
    return hashlib.sha256(data).hexdigest()


def piece(top: str, path: str, start: int) -> str:
    """A part of a file in base64; an empty text at its end."""
    with open(os.path.join(top, path), "rb") as file:
        file.seek(start)
        return base64.b64encode(file.read(PIECE)).decode()
