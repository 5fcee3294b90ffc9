"""Archives of the built-in teams as earlier releases shipped them.

A replay identifies each team by the SHA-256 of its archive, which changes with every edit, even to
a comment. Before you edit a built-in team, save its `to_zip()` in this folder as `NAME-SHA.zip`
(with the first 8 digits of the SHA-256), so that the matches it has played can still be verified.
"""

from __future__ import annotations

from functools import cache
from pathlib import Path

from pacman_engine.teams.upload.canonical_zip import TeamArchive, read_archive


@cache
def earlier_teams(name: str = "*") -> tuple[TeamArchive, ...]:
    """Return the archived versions of one built-in team, or of all of them."""
    return tuple(map(read_archive, sorted(Path(__file__).parent.glob(f"{name}-*.zip"))))
