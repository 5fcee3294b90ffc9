"""Tests for compressed files in the file store."""

from __future__ import annotations

import gzip
import hashlib

import pytest

from tournament.core.files import store

DATA = b'{"moves": "' + b"NSEW" * 5000 + b'"}'


def test_a_compressed_file_has_the_digest_and_content_of_the_original():
    name = store.put(DATA, compress=True)
    assert name == hashlib.sha256(DATA).hexdigest()
    assert store.get(name) == DATA
    assert store.has(name)
    assert store.names() == {name}
    ((listed, path),) = store.files()
    assert listed == name
    assert path.stat().st_size < len(DATA) / 10
    assert gzip.decompress(path.read_bytes()) == DATA


def test_an_uncompressed_file_is_not_stored_again_in_compressed_form():
    name = store.put(DATA)
    store.put(DATA, compress=True)
    assert store.paths(name) == [store.path(name)]


def test_storing_without_compression_always_provides_a_path():
    store.put(DATA, compress=True)
    assert store.path(store.put(DATA)).read_bytes() == DATA


@pytest.mark.parametrize("compress", [False, True])
@pytest.mark.parametrize("length", [0, 1, 40])
def test_a_truncated_file_is_not_intact(compress, length):
    (path,) = store.paths(name := store.put(DATA, compress=compress))
    assert store.is_intact(name, path)
    path.write_bytes(path.read_bytes()[:length])
    assert not store.is_intact(name, path)


def test_a_damaged_compressed_file_counts_as_missing():
    (path,) = store.paths(name := store.put(DATA, compress=True))
    path.write_bytes(path.read_bytes()[:40])
    with pytest.raises(store.Missing):
        store.get(name)
