"""File names, access tokens and random numbers derived from the project's secret with HMAC.

A token is valid for only one result and one purpose. Tokens need no expiry date, because the
handlers check the result's state in the database.
"""

from __future__ import annotations

import hmac
from hashlib import sha256

__all__ = [
    "constant_time_equal",
    "download_token",
    "keyed_random",
    "private_name",
    "public_name",
    "upload_token",
]

_DIGITS = 32


def public_name(kind: str, content: str) -> str:
    """Return the download name of a public file whose SHA-256 hex digest is `content`."""
    return f"{kind}_{content[:_DIGITS]}"


def private_name(secret: bytes, content: str) -> str:
    """Return the name under which clients download a private file.

    The name depends on the secret, so somebody who knows a file's content cannot find out whether
    the server has that file.
    """
    return f"p_{_mac(secret, content)[:_DIGITS]}"


def upload_token(secret: bytes, result_name: str) -> str:
    return _mac(secret, f"upload|{result_name}")[:_DIGITS]


def download_token(secret: bytes, result_name: str) -> str:
    """Return the token that authorises downloading the private input files for a result."""
    return _mac(secret, f"download|{result_name}")[:_DIGITS]


def constant_time_equal(given: str, expected: str) -> bool:
    return hmac.compare_digest(given.encode("utf-8", "replace"), expected.encode())


def keyed_random(secret: bytes, subject: str) -> float:
    """Return a number in [0, 1) that depends on `subject` and is unpredictable without `secret`."""
    return int(_mac(secret, f"lot|{subject}")[:13], 16) / 16**13


def _mac(secret: bytes, text: str) -> str:
    return hmac.new(secret, text.encode(), sha256).hexdigest()
