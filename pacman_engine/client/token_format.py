"""The format of personal access tokens, which the site and the command line share.

A token consists of a fixed prefix, a fingerprint of the site's URL, a random part and a checksum.
Secret scanners use the prefix and the checksum. The command line uses the fingerprint to send a
token only to the site that issued it.
"""

from __future__ import annotations

import hashlib
import re
import secrets
import string
import zlib
from ipaddress import ip_address
from urllib.parse import urlsplit

PREFIX = "pacman_pat_"
_ALPHABET = string.digits + string.ascii_uppercase + string.ascii_lowercase
_FINGERPRINT_LENGTH, _RANDOM_LENGTH, _CHECKSUM_LENGTH = 12, 32, 6
PATTERN = re.compile(
    f"{PREFIX}[0-9A-Za-z]{{{_FINGERPRINT_LENGTH + _RANDOM_LENGTH + _CHECKSUM_LENGTH}}}"
)
# Also matches a token that is incomplete, percent-encoded or in upper case.
_TOKEN_LIKE = re.compile(PREFIX.replace("_", "(?:_|%(?:25)*5F)") + "[0-9A-Z]+", re.IGNORECASE)
_DEFAULT_PORTS = {"http": 80, "https": 443}


def new_token(site_url: str) -> str:
    secret = "".join(secrets.choice(_ALPHABET) for _ in range(_RANDOM_LENGTH))
    start = PREFIX + _fingerprint(site_url) + secret
    return start + _checksum(start)


def is_well_formed(token: str) -> bool:
    """Return True if the text has the format of a token, and its checksum is correct."""
    start, end = token[:-_CHECKSUM_LENGTH], token[-_CHECKSUM_LENGTH:]
    return PATTERN.fullmatch(token) is not None and _checksum(start) == end


def was_issued_by(token: str, site_url: str) -> bool:
    """Return True if the token belongs to the site with this URL's scheme, host and port."""
    return token.startswith(PREFIX + _fingerprint(site_url))


def redact(text: str) -> str:
    """Return the text with a placeholder in place of everything that looks like a token."""
    return _TOKEN_LIKE.sub(f"{PREFIX}[redacted]", text)


def is_loopback(host: str) -> bool:
    """Return True if the host name or IP address always refers to this computer."""
    try:
        return ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"


def _fingerprint(site_url: str) -> str:
    url = urlsplit(site_url)
    host = url.hostname or ""
    port = url.port or _DEFAULT_PORTS.get(url.scheme)
    origin = f"{url.scheme}://{'localhost' if is_loopback(host) else host}:{port}"
    return _base62(int.from_bytes(hashlib.sha256(origin.encode()).digest()), _FINGERPRINT_LENGTH)


def _checksum(text: str) -> str:
    return _base62(zlib.crc32(text.encode()), _CHECKSUM_LENGTH)


def _base62(number: int, length: int) -> str:
    base = len(_ALPHABET)
    return "".join(_ALPHABET[number // base**place % base] for place in reversed(range(length)))
