"""BOINC account keys for devices, and passwords for attaching a client by email address.

Keys and passwords are not stored. They are derived from a nonce in the database and the site's
secret key, so they can be displayed again, and a copy of the database alone grants no access.
Replacing the nonce changes the password. Revoking a device invalidates its key.
"""

from __future__ import annotations

import hashlib
import hmac
import re
import secrets

from django.conf import settings

from .models import NONCE, Device, Volunteer

_KEY_PATTERN = re.compile(r"([0-9a-f]{8})([0-9a-f]{32})")
_ALPHABET = "abcdefghjkmnpqrstuvwxyz23456789"  # omits easily confused characters
_GROUPS, _GROUP_LENGTH = 4, 5


def project_secret() -> bytes:
    """Return the BOINC project's secret HMAC key, which is derived from `SECRET_KEY`.

    The key signs upload and download URLs and generates volunteers' account keys and passwords. It
    also seeds the server's random decisions, such as which results to double-check.
    """
    return _hmac(settings.SECRET_KEY.encode(), "tournament.volunteers").digest()


def new_nonce() -> str:
    return secrets.token_hex(NONCE // 2)


def device_key(device: Device) -> str:
    """Return the account key (40 hex digits) that a BOINC client uses to attach as this device."""
    return _key(device.pk, device.nonce)


def device_id_from_key(key: str) -> int | None:
    """Return the device ID in an account key without verifying it, or None if it is malformed."""
    found = _KEY_PATTERN.fullmatch(key)
    return int(found[1], 16) if found else None


def verify_key(key: str, *, number: int, nonce: str) -> bool:
    """Return True if `key` belongs to this `Device` ID and nonce. Compares in constant time."""
    return hmac.compare_digest(key.encode(), _key(number, nonce).encode())


def email_password(volunteer: Volunteer) -> str:
    """Return the password for attaching a BOINC client by email address.

    The password grants no access to the rest of the site.
    """
    digest = _hmac(project_secret(), f"password|{volunteer.user_id}|{volunteer.nonce}").digest()
    letters = [_ALPHABET[byte % len(_ALPHABET)] for byte in digest[: _GROUPS * _GROUP_LENGTH]]
    groups = (
        "".join(letters[at * _GROUP_LENGTH : (at + 1) * _GROUP_LENGTH]) for at in range(_GROUPS)
    )
    return "-".join(groups)


def _key(number: int, nonce: str) -> str:
    return f"{number:08x}{_hmac(project_secret(), f'device|{number}|{nonce}').hexdigest()[:32]}"


def _hmac(key: bytes, text: str) -> hmac.HMAC:
    return hmac.new(key, text.encode(), hashlib.sha256)
