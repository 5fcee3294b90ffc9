"""The exception for command-line mistakes that the user can fix."""

from __future__ import annotations


class UsageError(Exception):
    """Raised for an invalid argument. The message names the argument and explains what to do."""
