"""Formatting of counts and lists in messages."""

from __future__ import annotations

from collections.abc import Sequence

from pacman_engine.match.text import format_count as counted

__all__ = ["counted", "listed"]


def listed(names: Sequence[str], limit: int = 10) -> str:
    """Return text such as "Ada, Bob and 3 more", with at most `limit` names."""
    rest = len(names) - limit
    return ", ".join(names[:limit]) + (f" and {rest:,} more" if rest > 0 else "")
