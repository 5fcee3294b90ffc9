"""Tests that an atomic write leaves either the complete new file or the unchanged old file."""

from __future__ import annotations

import os

import pytest

from pymw_bridge.atomic_file import PUBLIC, open_atomic, write_atomically


def test_a_write_replaces_the_file_and_leaves_no_temporary_file(tmp_path):
    path = tmp_path / "key"
    write_atomically(path, b"old", PUBLIC)
    assert path.stat().st_mode & 0o777 == 0o644
    write_atomically(path, b"new")
    assert path.read_bytes() == b"new"
    assert path.stat().st_mode & 0o777 == 0o600
    assert os.listdir(tmp_path) == ["key"]


def test_a_failed_write_changes_nothing(tmp_path):
    path = tmp_path / "key"
    write_atomically(path, b"old")
    with pytest.raises(TypeError), open_atomic(path) as file:
        file.writelines([b"ne", None])
    assert path.read_bytes() == b"old"
    assert os.listdir(tmp_path) == ["key"]


def test_the_file_and_its_directory_are_synced_around_the_rename(tmp_path, monkeypatch):
    calls = []
    sync, replace = os.fsync, os.replace
    monkeypatch.setattr(os, "fsync", lambda file: (calls.append("sync"), sync(file)))
    monkeypatch.setattr(os, "replace", lambda a, b: (calls.append("replace"), replace(a, b)))
    write_atomically(tmp_path / "key", b"content")
    assert calls == ["sync", "replace", "sync"]
