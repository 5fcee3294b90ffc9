"""A file that is kept is there whole, as its owner closed it, or as it was before."""

from __future__ import annotations

import os

import pytest

from pymw_bridge.atomic_file import PUBLIC, replacing, write_whole


def test_the_new_content_takes_the_place_of_the_old_and_leaves_nothing_beside_it(tmp_path):
    path = tmp_path / "key"
    write_whole(path, b"old", PUBLIC)
    assert path.stat().st_mode & 0o777 == 0o644
    write_whole(path, b"new")
    assert path.read_bytes() == b"new"
    assert path.stat().st_mode & 0o777 == 0o600
    assert os.listdir(tmp_path) == ["key"]


def test_what_cannot_be_written_to_its_end_changes_nothing(tmp_path):
    path = tmp_path / "key"
    write_whole(path, b"old")
    with pytest.raises(TypeError), replacing(path) as file:
        file.writelines([b"ne", None])
    assert path.read_bytes() == b"old"
    assert os.listdir(tmp_path) == ["key"]


def test_content_and_name_are_on_the_disk_before_it_counts_as_written(tmp_path, monkeypatch):
    told = []
    sync, replace = os.fsync, os.replace
    monkeypatch.setattr(os, "fsync", lambda file: (told.append("sync"), sync(file)))
    monkeypatch.setattr(os, "replace", lambda a, b: (told.append("replace"), replace(a, b)))
    write_whole(tmp_path / "key", b"content")
    assert told == ["sync", "replace", "sync"]
