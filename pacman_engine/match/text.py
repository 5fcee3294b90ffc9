"""Formatting of agents' output and of numbers in messages about a match."""

from __future__ import annotations


def escape_controls(text: str) -> str:
    """Escape control characters, except newlines and tabs, so that `text` is safe to display."""
    return "".join(c if c.isprintable() or c in "\n\t" else ascii(c)[1:-1] for c in text)


def format_count(number: int, noun: str, plural: str = "") -> str:
    """Return a number with its noun, such as "2 moves". Pass `plural` if it is irregular."""
    return f"1 {noun}" if number == 1 else f"{number} {plural or noun + 's'}"


def ordinal(number: int) -> str:
    ending = "th" if number % 100 in (11, 12, 13) else {1: "st", 2: "nd", 3: "rd"}.get(number % 10)
    return f"{number}{ending or 'th'}"
