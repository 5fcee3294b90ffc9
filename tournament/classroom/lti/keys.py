"""The key with which the site identifies itself to learning platforms.

It is a file rather than a row, so that it is in no SQL log or database dump. It is created on first
use, so deleting the file replaces the key.
"""

from __future__ import annotations

from contextlib import suppress
from functools import lru_cache
from pathlib import Path

from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import rsa
from cryptography.hazmat.primitives.asymmetric.types import PrivateKeyTypes
from django.conf import settings

from tournament.core.exclusive_file import create_exclusively

_PEM = serialization.Encoding.PEM


def key_path() -> Path:
    return Path(settings.VAR, "lti.key")


def private_key() -> PrivateKeyTypes:
    path = key_path()
    if not path.exists():
        key = rsa.generate_private_key(public_exponent=65537, key_size=2048)
        text = key.private_bytes(
            _PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
        )
        with suppress(FileExistsError):  # another process was faster
            create_exclusively(path, text)
    return _load(path.read_bytes())


def public_key() -> str:
    form = serialization.PublicFormat.SubjectPublicKeyInfo
    return private_key().public_key().public_bytes(_PEM, form).decode()


@lru_cache(maxsize=1)
def _load(text: bytes) -> PrivateKeyTypes:
    return serialization.load_pem_private_key(text, password=None)
