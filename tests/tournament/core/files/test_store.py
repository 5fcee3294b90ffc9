"""Tests for the content-addressed file store."""

from __future__ import annotations

import hashlib
import os
import stat
from concurrent.futures import ThreadPoolExecutor

import pytest

from tournament.core.files import store


def test_content_is_stored_under_its_hash():
    name = store.put(b"moves")
    assert name == hashlib.sha256(b"moves").hexdigest()
    assert store.get(name) == b"moves"
    assert store.path(name).read_bytes() == b"moves"


def test_identical_content_is_stored_once(settings):
    assert store.put(b"x") == store.put(b"x")
    assert len([p for p in settings.VAR.rglob("*") if p.is_file()]) == 1


def test_stored_files_are_readable_only_by_their_owner(settings):
    path = store.path(store.put(b"secret"))
    assert stat.S_IMODE(path.stat().st_mode) == 0o600
    assert stat.S_IMODE(path.parent.stat().st_mode) == 0o700


@pytest.mark.parametrize("name", ["0" * 64, "", "../secret_key", "A" * 64, "0" * 63, "/etc/passwd"])
def test_an_unknown_or_invalid_name_raises_missing(name):
    with pytest.raises(store.Missing):
        store.get(name)


def test_concurrent_writers_of_the_same_content_do_not_conflict(settings):
    data = b"z" * 200_000
    with ThreadPoolExecutor(8) as pool:
        names = set(pool.map(lambda _: store.put(data), range(32)))
    assert len(names) == 1
    assert store.get(names.pop()) == data
    assert [p.name for p in settings.VAR.rglob("new-*")] == []


def test_a_full_disk_leaves_nothing_behind(settings, monkeypatch):
    def full(descriptor: int) -> None:
        raise OSError(28, "No space left on device")

    monkeypatch.setattr("pymw_bridge.atomic_file.os.fsync", full)
    with pytest.raises(OSError, match="No space"):
        store.put(b"half")
    assert [p for p in settings.VAR.rglob("*") if p.is_file()] == []


def test_old_temporary_files_are_removed(settings):
    data = b"again"
    folder = store.path(store.put(data)).parent
    (folder / "new-old").touch()
    (folder / "new-fresh").touch()
    os.utime(folder / "new-old", (1e9, 1e9))
    store.path(hashlib.sha256(data).hexdigest()).unlink()
    store.put(data)
    assert {p.name for p in folder.glob("new-*")} == {"new-fresh"}
