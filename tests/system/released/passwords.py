"""Calculates each stored password's hash once. Signing in stays real, but takes no seconds."""

from __future__ import annotations

import hashlib

from pymw_bridge.atomic_file import write_atomically
from tests.saved_databases import ROOT, SAVED_DATABASES


def remember_password_hashes() -> None:
    """The function is pure, and its result is stored under all of its arguments."""
    folder, calculate = ROOT / SAVED_DATABASES / "passwords", hashlib.pbkdf2_hmac
    folder.mkdir(parents=True, exist_ok=True)

    def remembered(*arguments: object) -> bytes:
        file = folder / hashlib.sha256(repr(arguments).encode()).hexdigest()
        if not file.exists():
            write_atomically(file, calculate(*arguments))
        return file.read_bytes()

    hashlib.pbkdf2_hmac = remembered
