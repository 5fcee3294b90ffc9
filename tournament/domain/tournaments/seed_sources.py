"""The source of a knockout's seeds: a tournament slug, "season:ID", or "" for the leaderboard."""

from __future__ import annotations

_SEASON = "season:"  # No slug has a colon.


def season_key(series: int) -> str:
    return f"{_SEASON}{series}"


def season_in(key: str) -> int | None:
    """Return the ID of the series that a `seeded_from` value names, or None."""
    return int(key.removeprefix(_SEASON)) if key.startswith(_SEASON) else None
