"""The error that ends the `run` command."""

from __future__ import annotations


class RunError(Exception):
    """Raised when the command cannot continue. `str()` is a message for the instructor."""
