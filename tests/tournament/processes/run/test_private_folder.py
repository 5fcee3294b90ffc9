"""Tests that a run uses only folders that are new, empty or its own."""

from __future__ import annotations

import pytest

from tournament.processes.run.errors import RunError
from tournament.processes.run.private_folder import claim_folders
from tournament.web.static_report.folder import FolderError


def claim(out, private):
    with claim_folders(out, private) as folder:
        return folder


def test_the_private_folder_is_readable_only_by_its_owner_and_can_be_used_again(tmp_path):
    (tmp_path / "private").mkdir(mode=0o755)
    claim(tmp_path / "out", tmp_path / "private").skipped.write_text("")
    assert claim(tmp_path / "out", tmp_path / "private").path.stat().st_mode & 0o777 == 0o700


@pytest.mark.parametrize("occupied", ["out", "private"])
@pytest.mark.parametrize("path", ["{}", "{}/thesis.tex"], ids=["file", "folder"])
def test_other_files_are_left_alone(tmp_path, occupied, path):
    file = tmp_path / path.format(occupied)
    file.parent.mkdir(exist_ok=True)
    file.write_text("mine")
    before = set(tmp_path.rglob("*"))
    with pytest.raises((RunError, FolderError), match=occupied):
        claim(tmp_path / "out", tmp_path / "private")
    assert (set(tmp_path.rglob("*")), file.read_text()) == (before, "mine")


@pytest.mark.parametrize(("out", "private"), [("a", "a"), ("a", "a/b"), ("a/b", "a")])
def test_neither_folder_may_contain_the_other(tmp_path, out, private):
    with pytest.raises(RunError):
        claim(tmp_path / out, tmp_path / private)
    assert not any(tmp_path.iterdir())
