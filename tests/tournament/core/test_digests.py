"""Tests for the digests of values."""

import hashlib

from tournament.core.digests import repr_digest


def test_a_digest_keeps_the_value_that_earlier_releases_stored():
    assert repr_digest(("é", 1, None)) == hashlib.sha256(b"('\xc3\xa9', 1, None)").hexdigest()
    assert repr_digest("1") != repr_digest(1)
