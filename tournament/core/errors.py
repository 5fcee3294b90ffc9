"""The exceptions that the site raises when it rejects a user's request."""

from __future__ import annotations


class Refusal(Exception):
    """A user's request was rejected. The message tells the user why, and what to do instead."""


class EditConflict(Refusal):
    """Someone else changed the object after the user opened its form."""
