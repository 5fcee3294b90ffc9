"""Archives of the built-in teams as earlier releases shipped them.

A replay identifies each team by the SHA-256 of its archive, which changes with every edit, even to
a comment. Before you edit a built-in team, save its ``to_zip()`` in this folder, so that the
matches it has played can still be verified.
"""

from __future__ import annotations

from functools import cache
from pathlib import Path

from pacman_engine.teams.stored import TeamArchive, read_archive


@cache
def earlier_teams() -> tuple[TeamArchive, ...]:
    """Return every archived team."""
    return tuple(read_archive(path) for path in sorted(Path(__file__).parent.glob("*.zip")))
