"""Tests for the format of personal access tokens, and for its description in the guide."""

import random
import re
import string
import zlib
from pathlib import Path
from urllib.parse import quote

import pytest

from pacman_engine.client import token_format
from pacman_engine.client.token_format import is_well_formed, new_token, redact, was_issued_by

SITE = "https://contest.example"
DIGITS = string.digits + string.ascii_uppercase + string.ascii_lowercase
GUIDE = Path(__file__).parents[3] / "docs" / "rest-api.md"


@pytest.fixture
def tokens(monkeypatch):
    """Return the same 100 tokens in every run."""
    monkeypatch.setattr(token_format.secrets, "choice", random.Random(40).choice)
    return [new_token(SITE) for _ in range(100)]


def test_every_token_is_different():
    assert len({new_token(SITE) for _ in range(100)}) == 100


def test_the_format_of_issued_tokens_does_not_change():
    token = token_format.PREFIX + "zfm3QcvBddRypiFBVohEuKGJOHdkflqbelQRiHakKidQ1aGcsk"
    assert is_well_formed(token)
    assert was_issued_by(token, SITE)


def test_a_scanner_that_follows_the_guide_finds_and_confirms_tokens(tokens):
    (pattern,) = re.findall(r"```text\n(.+)\n```", GUIDE.read_text(encoding="utf-8"))
    assert re.findall(pattern, "\n".join(f'TOKEN="{one}"' for one in tokens)) == tokens
    for token in tokens:
        checksum = sum(DIGITS.index(one) * 62**n for n, one in enumerate(reversed(token[-6:])))
        assert checksum == zlib.crc32(token[:-6].encode())


def test_every_typing_mistake_is_detected(tokens):
    choose = random.Random(40)
    for token in tokens:
        assert is_well_formed(token)
        for at in choose.sample(range(len(token)), 10):
            start, here, rest = token[:at], token[at], token[at + 1 :]
            other = choose.choice(DIGITS + " _\n\0é\ud800")
            swapped = start + rest[:1] + here + rest[1:]
            mistakes = {start, start + rest, start + other + rest, start + other + here + rest}
            assert not any(map(is_well_formed, {*mistakes, swapped, f"{token}\n"} - {token}))


@pytest.mark.parametrize(
    ("issuer", "url", "is_same"),
    [
        (SITE, "HTTPS://Contest.Example:443/courses/ai/?page=2", True),
        (SITE, "http://contest.example", False),
        (SITE, "https://contest.example:8443", False),
        (SITE, "https://contest.example.other.example", False),
        (SITE, "https://contest.example@other.example", False),
        ("http://127.0.0.1:8000", "http://localhost:8000", True),
        ("http://127.0.0.1:8000", "http://[::1]:8000", True),
        ("http://127.0.0.1:8000", "http://127.0.0.1:8001", False),
        ("http://127.0.0.1:8000", "http://localhost.other.example:8000", False),
    ],
)
def test_a_token_belongs_to_one_scheme_host_and_port(issuer, url, is_same):
    assert was_issued_by(new_token(issuer), url) == is_same


def test_redaction_removes_tokens_and_keeps_the_other_text(tokens):
    for token in tokens:
        encoded = token.replace("_", "%5f")
        for written in (token, token[:-9], token.upper(), encoded, quote(encoded)):
            line = redact(f"GET /a/{written}/?token={written}&b=1")
            assert line == "GET /a/{0}/?token={0}&b=1".format("pacman_pat_[redacted]")
            assert redact(line) == line
