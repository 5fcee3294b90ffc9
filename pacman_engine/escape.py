"""Escaping of untrusted agent output for display."""

from __future__ import annotations


def escape_controls(text: str) -> str:
    """Escape control characters, except newlines and tabs, so that `text` is safe to display."""
    return "".join(c if c.isprintable() or c in "\n\t" else ascii(c)[1:-1] for c in text)
