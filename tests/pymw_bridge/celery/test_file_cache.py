"""Tests for a Celery worker's file cache: files are fetched once, verified and later evicted."""

from __future__ import annotations

import hashlib
import os

import pytest

from pymw_bridge.celery.file_cache import FileCache, Gone
from pymw_bridge.interpreter.images import ImageStore

CONTENTS = {hashlib.sha256(data).hexdigest(): data for data in (b"one", b"two")}
ONE, TWO = CONTENTS


@pytest.fixture
def cache(tmp_path):
    return FileCache(tmp_path / "files", ImageStore(tmp_path / "images"))


def fail_if_waiting() -> None:
    raise AssertionError("nobody has to wait")


@pytest.mark.parametrize("kind", ["file", "image"])
def test_a_file_is_fetched_once(cache, kind):
    fetched = []

    def fetch(sha256):
        fetched.append(sha256)
        return CONTENTS[sha256]

    for _ in range(2):
        found = getattr(cache, kind)(ONE, fetch, fail_if_waiting)
        assert getattr(found, "path", found).read_bytes() == b"one"
    assert fetched == [ONE]


def test_a_file_with_the_wrong_digest_is_rejected(cache, tmp_path):
    with pytest.raises(Gone, match="corrupted in transfer"):
        cache.file(ONE, lambda sha256: b"two", fail_if_waiting)
    assert list((tmp_path / "files").iterdir()) == []


def test_data_files_unused_for_an_hour_are_removed(cache):
    one = cache.file(ONE, CONTENTS.__getitem__, fail_if_waiting)
    os.utime(one, (0, 0))
    two = cache.file(TWO, CONTENTS.__getitem__, fail_if_waiting)
    assert (one.exists(), two.exists()) == (False, True)
    assert cache.file(ONE, CONTENTS.__getitem__, fail_if_waiting).read_bytes() == b"one"
