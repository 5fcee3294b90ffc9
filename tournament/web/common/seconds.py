"""Measured times as text."""

from __future__ import annotations


def format_seconds(seconds: float) -> str:
    """Format a duration with up to three digits and a unit: "0.12 ms", "34 ms", "1.5 s"."""
    value, unit = (seconds, "s") if seconds >= 0.1 else (seconds * 1000, "ms")
    digits = 0 if value >= 100 else 1 if value >= 10 else 2
    text = f"{value:.{digits}f}"
    return f"{text.rstrip('0').rstrip('.') if '.' in text else text} {unit}"
