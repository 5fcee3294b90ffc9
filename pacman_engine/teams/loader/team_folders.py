"""Listing the folders of a team's own code, which the loader scans for imports and paths."""

from __future__ import annotations

import os
from collections.abc import Iterator

INSTALLED = ".installed"
"""The file that marks a folder as an installed package, which is too large to analyse in time."""


def walk(top: str) -> Iterator[tuple[str, list[str]]]:
    """Yield the path and the file names of each folder under `top`, except installed packages."""
    for folder, folders, names in os.walk(top):
        if INSTALLED in names and folder != top:
            folders.clear()
        else:
            yield folder, names
