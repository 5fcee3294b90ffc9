"""Digests that show whether values have changed, for example since a form was opened."""

from __future__ import annotations

import hashlib


def repr_digest(value: object) -> str:
    """Return the SHA-256 of `repr(value)` in hexadecimal.

    Digests are stored and compared across processes, so the `repr` must describe the value
    completely, and may contain neither a set nor an object's address.
    """
    return hashlib.sha256(repr(value).encode()).hexdigest()
