"""Account keys of devices and passwords for attaching by e-mail: nothing secret is stored.

Both follow from a nonce in the database and the site's secret, so they can be shown again, and a
copy of the database opens nothing. A new nonce makes a new password; revoking a device ends a key.
"""

from __future__ import annotations

import hashlib
import hmac
import re
import secrets

from django.conf import settings

from .models import NONCE, Device, Volunteer

_KEY = re.compile(r"([0-9a-f]{8})([0-9a-f]{32})")
_ALPHABET = "abcdefghjkmnpqrstuvwxyz23456789"  # nothing that looks like something else
_GROUPS, _GROUP = 4, 5


def project_secret() -> bytes:
    """The key of tokens, lots and account keys; follows from SECRET_KEY and is not it."""
    return _hmac(settings.SECRET_KEY.encode(), "tournament.volunteers").digest()


def new_nonce() -> str:
    return secrets.token_hex(NONCE // 2)


def device_key(device: Device) -> str:
    """The account key by which a BOINC client attaches: 40 hex digits."""
    return _key(device.pk, device.nonce)


def device_of_key(key: str) -> int | None:
    """The number of the device that `key` claims to belong to; None if it is no key of ours.

    `is_key_of` says whether the claim holds.
    """
    found = _KEY.fullmatch(key)
    return int(found[1], 16) if found else None


def is_key_of(key: str, *, number: int, nonce: str) -> bool:
    """Whether `key` is the key of the device with this number and nonce; in constant time."""
    return hmac.compare_digest(key.encode(), _key(number, nonce).encode())


def email_password(volunteer: Volunteer) -> str:
    """The password for attaching by e-mail address; it opens nothing else of the site."""
    digest = _hmac(project_secret(), f"password|{volunteer.user_id}|{volunteer.nonce}").digest()
    letters = [_ALPHABET[byte % len(_ALPHABET)] for byte in digest[: _GROUPS * _GROUP]]
    groups = ("".join(letters[at * _GROUP : (at + 1) * _GROUP]) for at in range(_GROUPS))
    return "-".join(groups)


def _key(number: int, nonce: str) -> str:
    return f"{number:08x}{_hmac(project_secret(), f'device|{number}|{nonce}').hexdigest()[:32]}"


def _hmac(key: bytes, text: str) -> hmac.HMAC:
    return hmac.new(key, text.encode(), hashlib.sha256)
