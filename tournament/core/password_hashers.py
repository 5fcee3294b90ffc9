"""The hash function for passwords."""

from __future__ import annotations

from django.contrib.auth.hashers import PBKDF2PasswordHasher


class PasswordHasher(PBKDF2PasswordHasher):
    """Django's hasher, with a work factor that does not change with Django's version.

    After a change, the next sign-in stores a new hash, which ends the account's other sessions.
    """

    iterations = 1_000_000  # OWASP recommends at least 600,000.
