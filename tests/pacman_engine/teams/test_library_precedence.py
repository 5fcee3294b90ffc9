"""Tests for which of a library's files a team gets beside its own."""

import hashlib

import pytest

from pacman_engine.teams.library import MAX_ANALYSED_BYTES, Library, sha256_of
from pacman_engine.teams.loader.team_folders import INSTALLED


def is_added(shared, own, folder):
    """Return whether a team with the file `own` and its main file in `folder` gets `shared`."""
    main = f"{folder}myTeam.py"
    team = {main: b"team", own: b"team"}
    files = Library({shared: b"library"}).beside(team, main)
    assert files in (team, {folder + shared: b"library", **team})
    return files != team


@pytest.mark.parametrize(("folder", "own_folder"), [("", ""), ("a/b/", "a/b/"), ("src/", "")])
@pytest.mark.parametrize(
    ("shared", "own", "expected"),
    [
        ("plans.py", "other.py", True),
        ("plans.py", "plans.py", False),
        ("plans.py", "plans/__init__.py", False),
        ("plans.py", "plans/attack.py", False),
        ("plans.py", "plans/red/attack.py", False),
        ("plans.py", "plans/notes.txt", True),
        ("plans/red/attack.py", "plans.py", False),
        ("plans/red/attack.py", "plans", False),
        ("plans/attack.py", "plans/notes.txt", True),
        ("table.txt", "table.txt", False),
    ],
)
def test_a_teams_module_package_or_file_hides_the_librarys(
    shared, own, expected, folder, own_folder
):
    assert is_added(shared, own_folder + own, folder) is expected


def test_only_a_package_beside_the_main_file_is_merged_with_the_librarys():
    assert is_added("plans/attack.py", "src/plans/defend.py", "src/")
    assert not is_added("plans/attack.py", "plans/defend.py", "src/")
    both = dict.fromkeys(["src/myTeam.py", "src/plans/defend.py", "plans/defend.py"], b"")
    assert "src/plans/attack.py" in Library({"plans/attack.py": b""}).beside(both, "src/myTeam.py")


def test_a_librarys_file_never_has_the_path_of_a_teams_folder():
    assert not is_added("data", "src/data/table.txt", "src/")
    assert is_added("data", "data/table.txt", "src/")


def test_the_folder_of_the_main_file_hides_nothing():
    assert is_added("src.py", "src/other.py", "src/")


@pytest.mark.parametrize(("extra", "markers"), [(b"", {}), (b"#", {f"plans/{INSTALLED}": b""})])
def test_a_package_counts_as_installed_if_its_source_exceeds_the_limit(extra, markers):
    full = b"#" * MAX_ANALYSED_BYTES
    files = {"plans/a.py": full, "plans/red/b.py": extra, "plans/c.txt": b"#", "d.py": full + b"#"}
    merged = Library(files).beside({}, "myTeam.py")
    assert {path: merged[path] for path in merged.keys() - files.keys()} == markers


def test_teams_can_import_only_the_top_level_modules_and_packages():
    paths = ["b.py", "a/c/d.py", "__init__.py", "my-notes.py", "data/table.txt"]
    assert Library(dict.fromkeys(paths, b"")).modules == ["a", "b"]


def test_a_library_is_named_by_the_digest_of_its_one_zip_file():
    data = (library := Library({"plans.py": b""})).to_zip()
    assert Library.parse(data) == library
    assert (sha256_of(library), sha256_of(None)) == (hashlib.sha256(data).hexdigest(), "")
