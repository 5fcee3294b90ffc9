"""Code signing as BOINC clients verify it: 1024-bit RSA over an MD5 hex digest.

BOINC dictates both algorithms, and its buffers cannot hold a longer key. The signature is therefore
only an integrity check on top of HTTPS. Keep the private key on a machine that is not a server.

Keys and signatures use BOINC's text format. A public key is its bit count, followed by the modulus
and the exponent in hex. A signature is its bytes in hex. Both have 64 digits per line and end with
a line that contains a single dot. Surrounding whitespace is ignored.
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

__all__ = ["KEY_BITS", "SigningKey", "UnusableKey", "verify", "verify_file", "verify_successor"]

KEY_BITS = 1024
_NBYTES = KEY_BITS // 8
_PUBLIC_EXPONENT = 65_537
_HEX = re.compile(r"(?:[0-9a-f]{2})*")


class UnusableKey(ValueError):
    """The text or file is not a key that BOINC clients can use."""


@dataclass(frozen=True, slots=True)
class SigningKey:
    """A project's private code-signing key. Create instances with `generate` or `load`."""

    _key: rsa.RSAPrivateKey = field(repr=False)

    @classmethod
    def generate(cls) -> SigningKey:
        return cls(rsa.generate_private_key(_PUBLIC_EXPONENT, KEY_BITS))

    @classmethod
    def load(cls, pem: bytes) -> SigningKey:
        """Load a key in the format of `dump` (unencrypted PKCS#8 PEM). Raises UnusableKey."""
        try:
            key = serialization.load_pem_private_key(pem, password=None)
        except (ValueError, TypeError) as error:
            raise UnusableKey("expected an unencrypted private key in PEM format") from error
        if not isinstance(key, rsa.RSAPrivateKey) or key.key_size != KEY_BITS:
            raise UnusableKey(f"BOINC clients need an RSA key of {KEY_BITS} bits")
        return cls(key)

    def dump(self) -> bytes:
        """Return the private key as unencrypted PEM. Store it where only its owner can read it."""
        return self._key.private_bytes(
            serialization.Encoding.PEM,
            serialization.PrivateFormat.PKCS8,
            serialization.NoEncryption(),
        )

    @property
    def public_text(self) -> str:
        """The public key in BOINC's text format."""
        numbers = self._key.public_key().public_numbers()
        both = (number.to_bytes(_NBYTES, "big") for number in (numbers.n, numbers.e))
        return f"{KEY_BITS}\n{_to_hex_block(b''.join(both))}"

    def sign(self, md5: str) -> str:
        """Return the signature of an MD5 digest, given as 32 lower-case hex digits."""
        return _to_hex_block(self._key.sign(md5.encode("ascii"), PKCS1v15(), NoDigestInfo()))

    def sign_file(self, path: Path) -> str:
        return self.sign(_md5_of_file(path))

    def sign_successor(self, public_text: str) -> str:
        """Sign a new public key, so that clients which trust the current key accept the new key."""
        return self.sign(_md5_of_key(public_text))


def verify(public_text: str, md5: str, signature: str) -> bool:
    """Return True if a client with this public key would accept `signature` for the digest `md5`.

    A malformed signature returns False. An invalid public key raises UnusableKey.
    """
    key = _public_key(public_text)
    try:
        signed = key.recover_data_from_signature(_from_hex_block(signature), PKCS1v15(), None)
    except InvalidSignature, ValueError:
        return False
    return signed == md5.encode("ascii")


def verify_file(public_text: str, path: Path, signature: str) -> bool:
    """Return True if `signature` is valid for the file. An invalid key raises UnusableKey."""
    return verify(public_text, _md5_of_file(path), signature)


def verify_successor(former_text: str, public_text: str, signature: str) -> bool:
    """Return True if `signature` makes clients that trust `former_text` accept `public_text`."""
    return verify(former_text, _md5_of_key(public_text), signature)


def _to_hex_block(data: bytes) -> str:
    digits = data.hex()
    lines = [digits[at : at + 64] for at in range(0, len(digits), 64)]
    return "\n".join([*lines, ".", ""])


def _from_hex_block(block: str) -> bytes:
    digits, dot, rest = block.partition(".")
    digits = "".join(digits.split())
    if not dot or rest.strip() or not _HEX.fullmatch(digits):
        raise ValueError("expected a block of hexadecimal digits followed by a dot")
    return bytes.fromhex(digits)


def _public_key(text: str) -> rsa.RSAPublicKey:
    bits, _, block = text.strip().partition("\n")
    try:
        data = _from_hex_block(block)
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
    """Return the MD5 hex digest of the key as clients store it, without outer whitespace."""
    return _md5(public_text.strip().encode()).hexdigest()


def _md5(data: bytes = b"") -> hashlib._Hash:
    return hashlib.md5(data, usedforsecurity=False)
