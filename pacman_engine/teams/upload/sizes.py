"""File sizes as text."""

from __future__ import annotations


def format_size(size: int) -> str:
    """Format a number of bytes in decimal units, such as `1.5 GB`."""
    for unit, factor in (("TB", 10**12), ("GB", 10**9), ("MB", 10**6)):
        if size >= factor:
            return f"{size / factor:.1f} {unit}"
    return f"{size / 1000:.0f} kB"
