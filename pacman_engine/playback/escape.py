"""Text that agents wrote, for people's eyes."""

from __future__ import annotations


def shown(text: str) -> str:
    """The text with its control characters spelled out, so that it can do nothing but be read."""
    return "".join(c if c.isprintable() or c in "\n\t" else ascii(c)[1:-1] for c in text)
