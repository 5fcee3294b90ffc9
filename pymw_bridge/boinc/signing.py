"""Keys and signatures as BOINC clients check them: RSA of 1024 bits over an MD5 in hex.

Both are facts of BOINC, whose buffers hold no longer key: an integrity check on top of HTTPS, no
more. So the private key belongs on a machine that serves nothing.

Texts are those of BOINC: a public key is the number of its bits, then modulus and exponent in hex;
a signature is its bytes in hex; both have 64 digits a line and end with a line of one dot. White
space around them means nothing.
"""

from __future__ import annotations

import hashlib
import re
from dataclasses import dataclass, field
from pathlib import Path

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import rsa
from cryptography.hazmat.primitives.asymmetric.padding import PKCS1v15
from cryptography.hazmat.primitives.asymmetric.utils import NoDigestInfo

__all__ = ["KEY_BITS", "SigningKey", "UnusableKey", "verify", "verify_file", "verify_introduction"]

KEY_BITS = 1024
_NBYTES = KEY_BITS // 8
_PUBLIC_EXPONENT = 65_537
_HEX = re.compile(r"(?:[0-9a-f]{2})*")


class UnusableKey(ValueError):
    """This text or file is no key that BOINC clients can use; the message says why."""


@dataclass(frozen=True, slots=True)
class SigningKey:
    """The private key of a project. Made by `generate` or `load`."""

    _key: rsa.RSAPrivateKey = field(repr=False)

    @classmethod
    def generate(cls) -> SigningKey:
        """A new key."""
        return cls(rsa.generate_private_key(_PUBLIC_EXPONENT, KEY_BITS))

    @classmethod
    def load(cls, pem: bytes) -> SigningKey:
        """The key that `dump` wrote (PKCS#8 in PEM, no password); raises UnusableKey."""
        try:
            key = serialization.load_pem_private_key(pem, password=None)
        except (ValueError, TypeError) as error:
            raise UnusableKey("expected an unencrypted private key in PEM format") from error
        if not isinstance(key, rsa.RSAPrivateKey) or key.key_size != KEY_BITS:
            raise UnusableKey(f"BOINC clients need an RSA key of {KEY_BITS} bits")
        return cls(key)

    def dump(self) -> bytes:
        """The private key for a file that only its owner may read."""
        return self._key.private_bytes(
            serialization.Encoding.PEM,
            serialization.PrivateFormat.PKCS8,
            serialization.NoEncryption(),
        )

    @property
    def public_text(self) -> str:
        """The public key as clients get it."""
        numbers = self._key.public_key().public_numbers()
        both = (number.to_bytes(_NBYTES, "big") for number in (numbers.n, numbers.e))
        return f"{KEY_BITS}\n{_block(b''.join(both))}"

    def sign(self, md5: str) -> str:
        """The signature of something whose MD5 is `md5` (32 lower-case hex digits)."""
        return _block(self._key.sign(md5.encode("ascii"), PKCS1v15(), NoDigestInfo()))

    def sign_file(self, path: Path) -> str:
        """The signature of a file of an app version."""
        return self.sign(_md5_of_file(path))

    def introduce(self, public_text: str) -> str:
        """The signature that makes clients which trust this key accept `public_text` instead."""
        return self.sign(_md5_of_key(public_text))


def verify(public_text: str, md5: str, signature: str) -> bool:
    """Whether a client with this public key accepts `signature` for `md5`.

    Raises UnusableKey if the public key is none; a malformed signature is just wrong.
    """
    key = _public_key(public_text)
    try:
        signed = key.recover_data_from_signature(_bytes_of(signature), PKCS1v15(), None)
    except (InvalidSignature, ValueError):
        return False
    return signed == md5.encode("ascii")


def verify_file(public_text: str, path: Path, signature: str) -> bool:
    """Whether `signature` is the one of this file; like `verify`."""
    return verify(public_text, _md5_of_file(path), signature)


def verify_introduction(former_text: str, public_text: str, signature: str) -> bool:
    """Whether clients that trust `former_text` accept `public_text` with `signature`."""
    return verify(former_text, _md5_of_key(public_text), signature)


def _block(data: bytes) -> str:
    digits = data.hex()
    lines = [digits[at : at + 64] for at in range(0, len(digits), 64)]
    return "\n".join([*lines, ".", ""])


def _bytes_of(block: str) -> bytes:
    digits, dot, rest = block.partition(".")
    digits = "".join(digits.split())
    if not dot or rest.strip() or not _HEX.fullmatch(digits):
        raise ValueError("expected a block of hexadecimal digits followed by a dot")
    return bytes.fromhex(digits)


def _public_key(text: str) -> rsa.RSAPublicKey:
    bits, _, block = text.strip().partition("\n")
    try:
        data = _bytes_of(block)
        if bits.strip() != str(KEY_BITS) or len(data) != 2 * _NBYTES:
            raise ValueError(f"expected a key of {KEY_BITS} bits")
        modulus, exponent = (
            int.from_bytes(half, "big") for half in (data[:_NBYTES], data[_NBYTES:])
        )
        return rsa.RSAPublicNumbers(exponent, modulus).public_key()
    except ValueError as error:
        raise UnusableKey(f"not a valid BOINC public key: {error}") from error


def _md5_of_file(path: Path) -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, _md5).hexdigest()


def _md5_of_key(public_text: str) -> str:
    """Of the text as clients keep it: without white space around it."""
    return _md5(public_text.strip().encode()).hexdigest()


def _md5(data: bytes = b"") -> hashlib._Hash:
    return hashlib.md5(data, usedforsecurity=False)
