"""Formatting of a count with a singular or plural noun."""

from __future__ import annotations


def counted(number: int, noun: str, plural: str = "") -> str:
    """Return text such as "1 pairing" or "3 pairings". Pass `plural` for an irregular noun."""
    return f"1 {noun}" if number == 1 else f"{number} {plural or noun + 's'}"
