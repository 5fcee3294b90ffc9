"""Formatting of counts and lists in messages."""

from __future__ import annotations

from collections.abc import Sequence


def counted(number: int, noun: str, plural: str = "") -> str:
    """Return text such as "1 pairing" or "3 pairings". Pass `plural` for an irregular noun."""
    return f"1 {noun}" if number == 1 else f"{number} {plural or noun + 's'}"


def listed(names: Sequence[str], limit: int = 10) -> str:
    """Return text such as "Ada, Bob and 3 more", with at most `limit` names."""
    rest = len(names) - limit
    return ", ".join(names[:limit]) + (f" and {rest:,} more" if rest > 0 else "")
