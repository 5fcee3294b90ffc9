"""Tests that code signatures match, bit for bit, the format that BOINC clients verify."""

from __future__ import annotations

import hashlib
from pathlib import Path

import pytest
from cryptography.hazmat.primitives.asymmetric import ec, rsa
from cryptography.hazmat.primitives.serialization import (
    Encoding,
    NoEncryption,
    PrivateFormat,
    load_pem_private_key,
)

from pymw_bridge.boinc.signing import SigningKey, UnusableKey, verify, verify_file, verify_successor

FOLDER = Path(__file__).parents[2] / "data" / "boinc"
# A key generated for these tests, with its expected public key and signature.
PEM = (FOLDER / "test_key.pem").read_bytes()
PUBLIC = (FOLDER / "test_key_public.txt").read_text()
PROGRAM = b"#!/bin/sh\necho a program\n"
SIGNATURE = (FOLDER / "test_key_signature.txt").read_text()


@pytest.fixture(scope="module")
def key() -> SigningKey:
    return SigningKey.load(PEM)


@pytest.fixture(scope="module")
def other() -> SigningKey:
    return SigningKey.generate()


@pytest.fixture
def program(tmp_path: Path) -> Path:
    path = tmp_path / "program.sh"
    path.write_bytes(PROGRAM)
    return path


def test_the_public_key_has_boincs_form(key: SigningKey) -> None:
    lines = key.public_text.split("\n")
    assert lines[0] == "1024"
    assert [len(line) for line in lines[1:9]] == [64] * 8
    assert lines[5:8] == ["0" * 64] * 3
    assert lines[8:] == ["0" * 59 + "10001", ".", ""]
    assert key.public_text == PUBLIC


def test_a_known_file_has_its_known_signature(key: SigningKey, program: Path) -> None:
    assert key.sign_file(program) == SIGNATURE
    assert [len(line) for line in SIGNATURE.split("\n")] == [64] * 4 + [1, 0]


def test_a_signature_is_the_padded_md5_to_the_power_of_the_key(key: SigningKey) -> None:
    """Compute the RSA signature with plain integer arithmetic, independently of the library."""
    numbers = load_pem_private_key(PEM, None).private_numbers()  # type: ignore[union-attr]
    md5 = hashlib.md5(PROGRAM).hexdigest().encode()
    padded = b"\x00\x01" + b"\xff" * (128 - 3 - len(md5)) + b"\x00" + md5
    message = int.from_bytes(padded, "big")
    signature = pow(message, numbers.d, numbers.public_numbers.n)
    assert int("".join(SIGNATURE.rstrip(".\n").split()), 16) == signature
    assert pow(signature, 65_537, numbers.public_numbers.n) == message
    assert key.sign(md5.decode()) == SIGNATURE


def test_clients_accept_what_was_signed(key: SigningKey, program: Path) -> None:
    assert verify_file(PUBLIC, program, key.sign_file(program))
    assert verify_file(f"\n{PUBLIC}  ", program, f"\n  {SIGNATURE}\n")


def test_clients_refuse_another_file_or_another_key(other: SigningKey, program: Path) -> None:
    assert not verify_file(other.public_text, program, SIGNATURE)
    program.write_bytes(PROGRAM + b"rm -rf /\n")
    assert not verify_file(PUBLIC, program, SIGNATURE)


@pytest.mark.parametrize(
    "signature",
    [
        *["", ".", "zz.", "0" * 256, SIGNATURE[:-3], SIGNATURE + "more", "00" * 127 + "."],
        *["00" * 129 + ".", "ff" * 128 + ".", SIGNATURE.replace(SIGNATURE[0], "x")],
    ],
)
def test_a_malformed_signature_fails_verification_without_raising(signature: str) -> None:
    assert verify(PUBLIC, hashlib.md5(PROGRAM).hexdigest(), signature) is False


def test_a_key_can_sign_its_successor(key: SigningKey, other: SigningKey) -> None:
    introduction = key.sign_successor(other.public_text)
    assert verify_successor(PUBLIC, other.public_text, introduction)
    # Clients strip whitespace from the key that they receive.
    assert verify_successor(PUBLIC, f"\n{other.public_text}\n", introduction)
    assert introduction == key.sign(hashlib.md5(other.public_text.strip().encode()).hexdigest())


def test_a_successor_key_must_be_signed_by_the_previous_key(
    key: SigningKey, other: SigningKey
) -> None:
    assert not verify_successor(PUBLIC, other.public_text, other.sign_successor(other.public_text))
    assert not verify_successor(PUBLIC, PUBLIC, key.sign_successor(other.public_text))


def test_a_key_survives_dump_and_load(other: SigningKey) -> None:
    assert SigningKey.load(other.dump()).public_text == other.public_text


def test_the_repr_of_a_key_hides_the_key_material(key: SigningKey) -> None:
    assert repr(key) == "SigningKey()"


def pem_of(key: rsa.RSAPrivateKey | ec.EllipticCurvePrivateKey) -> bytes:
    return key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())


@pytest.mark.parametrize(
    ("pem", "reason"),
    [
        (b"", "private key in PEM"),
        (PUBLIC.encode(), "private key in PEM"),
        (PEM[:-100], "private key in PEM"),
        (pem_of(rsa.generate_private_key(65_537, 2048)), "RSA key of 1024 bits"),
        (pem_of(ec.generate_private_key(ec.SECP256R1())), "RSA key of 1024 bits"),
    ],
    ids=["nothing", "a public key", "half a key", "a longer key", "another kind of key"],
)
def test_an_unusable_private_key_is_rejected_with_a_reason(pem: bytes, reason: str) -> None:
    with pytest.raises(UnusableKey, match=reason):
        SigningKey.load(pem)


@pytest.mark.parametrize(
    "text", ["", "1024", "2048\n" + PUBLIC[5:], PUBLIC[:-3], PUBLIC.replace("\n", " ")]
)
def test_a_malformed_public_key_is_rejected(text: str) -> None:
    with pytest.raises(UnusableKey, match="not a valid BOINC public key"):
        verify(text, "0" * 32, SIGNATURE)
