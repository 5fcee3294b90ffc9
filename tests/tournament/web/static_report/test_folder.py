"""Tests for checking and updating output folders."""

from __future__ import annotations

import errno
import json

import pytest

from tournament.web.static_report.folder import (
    REPORT,
    FolderError,
    OutputFile,
    check_folder,
    is_report,
    update_folder,
)


def write(folder, contents):
    update_folder(folder, REPORT, {path: OutputFile.of(data) for path, data in contents.items()})


def fail():
    raise OSError(errno.ENOSPC, "No space left on device")


def test_a_new_or_empty_folder_is_accepted(tmp_path):
    (tmp_path / ".git").mkdir()
    check_folder(tmp_path)
    check_folder(tmp_path / "new" / "results")
    assert not is_report(tmp_path)


@pytest.mark.parametrize("path", ["", "notes.txt", "notes.txt/results"])
def test_a_file_or_a_folder_with_other_files_is_refused(tmp_path, path):
    (tmp_path / "notes.txt").write_text("mine")
    with pytest.raises(FolderError, match=r"notes\.txt"):
        check_folder(tmp_path / path)


@pytest.mark.parametrize("text", ["", "[]", '{"format": "other/1"}'])
def test_a_foreign_manifest_does_not_make_a_report(tmp_path, text):
    (tmp_path / REPORT.manifest).write_text(text)
    with pytest.raises(FolderError):
        check_folder(tmp_path)


def test_an_update_deletes_only_its_own_obsolete_files(tmp_path):
    write(tmp_path, {"a/old.txt": b"1", "b/c/old.txt": b"2"})
    (tmp_path / "a" / "mine.txt").write_text("mine")
    check_folder(tmp_path)
    write(tmp_path, {"new.txt": b"3"})
    left = {path.relative_to(tmp_path).as_posix() for path in tmp_path.rglob("*")}
    assert left == {"a", "a/mine.txt", "new.txt", REPORT.manifest}


def test_only_changed_missing_and_empty_files_are_built_again(tmp_path):
    write(tmp_path, dict.fromkeys(["same", "changed", "missing", "empty"], b"1"))
    (tmp_path / "missing").unlink()
    (tmp_path / "empty").write_bytes(b"")
    one = OutputFile.of(b"1")
    files = {"same": OutputFile(one.key, fail), "changed": OutputFile.of(b"2")}
    update_folder(tmp_path, REPORT, files | {"missing": one, "empty": one})
    assert [(tmp_path / n).read_text() for n in ("changed", "missing", "empty")] == ["2", "1", "1"]


def test_an_interrupted_update_is_repaired(tmp_path):
    write(tmp_path, {"page": b"old"})
    files = {"page": OutputFile.of(b"new"), "extra": OutputFile.of(b"1")}
    with pytest.raises(OSError, match="No space"):
        update_folder(tmp_path, REPORT, files | {"last": OutputFile("key", fail)})
    check_folder(tmp_path)
    write(tmp_path, {"page": b"old"})
    assert (tmp_path / "page").read_bytes() == b"old"
    assert {path.name for path in tmp_path.iterdir()} == {"page", REPORT.manifest}


def test_a_manifest_cannot_delete_files_outside_the_folder(tmp_path):
    folder, outside = tmp_path / "out", tmp_path / "keep.txt"
    outside.write_text("mine")
    write(folder, {"page": b"1"})
    (folder / "link").symlink_to(tmp_path)
    paths = dict.fromkeys(["../keep.txt", str(outside), "link/keep.txt"], "")
    (folder / REPORT.manifest).write_text(json.dumps({"format": REPORT.format, "files": paths}))
    write(folder, {"page": b"1"})
    assert outside.exists()
