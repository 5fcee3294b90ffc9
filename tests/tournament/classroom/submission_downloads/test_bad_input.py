"""Unreadable downloads, damaged submissions and limits."""

import errno
import os
import tracemalloc
import zipfile

import pytest

from pacman_engine.teams.upload.unzip import Limits
from tests.tournament.classroom.submission_downloads.downloads import (
    SAMPLES,
    Result,
    agent,
    tarred,
    write,
    zipped,
)
from tournament.classroom.submission_downloads.contents import DownloadError
from tournament.classroom.submission_downloads.limits import DownloadLimits
from tournament.classroom.submission_downloads.reader import read_downloads

TEAMS = {f"{name}/myTeam.py": agent(name) for name in "abc"}
UNREADABLE = {
    "missing.zip": None,
    "empty.zip": b"",
    "no-files.zip": zipped({}),
    "no-teams.zip": zipped({"README.md": b"x"}),
    "cut.zip": zipped(TEAMS)[:-30],
    "cut.tar.gz": tarred(TEAMS)[:-30],
    "login-page.zip": b"<html>",
    "class.rar": b"Rar!",
}


@pytest.mark.parametrize("name", UNREADABLE)
def test_unreadable_path_is_named_in_the_error(tmp_path, name):
    if UNREADABLE[name] is not None:
        (tmp_path / name).write_bytes(UNREADABLE[name])
    with pytest.raises(DownloadError, match=name):
        read_downloads([tmp_path / name])


@pytest.mark.parametrize("name", ["big.zip", "big.tar.gz", "big"])
@pytest.mark.parametrize("limit", [{"entries": 2}, {"total_bytes": 100}, {"submissions": 2}])
def test_download_beyond_a_limit_is_refused(tmp_path, name, limit):
    with pytest.raises(DownloadError, match="limit"):
        read_downloads([write(tmp_path / name, TEAMS)], download_limits=DownloadLimits(**limit))


@pytest.mark.parametrize("name", ["bomb.zip", "bomb.tar.gz"])
def test_highly_compressed_download_is_refused_before_reading(tmp_path, name):
    limits = DownloadLimits(ratio_floor=1_000_000)
    path = write(tmp_path / name, TEAMS | {f"{n}/q.bin": bytes(500_000) for n in "abc"})
    with pytest.raises(DownloadError, match="limit"):
        read_downloads([path], save=pytest.fail, download_limits=limits)


def peak_memory(function):
    tracemalloc.start()
    try:
        function()
        return tracemalloc.get_traced_memory()[1]
    finally:
        tracemalloc.stop()


def test_huge_index_is_not_loaded(tmp_path):
    path = write(tmp_path / "index.zip", {f"{n:0>1000}": b"" for n in range(2000)})

    def read():
        with pytest.raises(DownloadError, match="limit"):
            read_downloads([path], download_limits=DownloadLimits(entries=100))

    assert peak_memory(read) < path.stat().st_size / 10


def test_one_submission_is_in_memory_at_a_time(tmp_path):
    files = {"myTeam.py": agent(), "weights.bin": os.urandom(200_000)}
    path = write(
        tmp_path / "all.zip", {f"t{n}/{k}": v for n in range(60) for k, v in files.items()}
    )
    assert peak_memory(lambda: read_downloads([path])) < path.stat().st_size / 3


def test_damaged_member_skips_only_its_team(tmp_path):
    data = zipped(TEAMS, zipfile.ZIP_STORED).replace(b"# b", b"# x")
    (tmp_path / "teams.zip").write_bytes(data)
    result = Result(tmp_path / "teams.zip")
    assert (result.names, result.skipped) == ({"a", "c"}, ["b"])


@pytest.mark.parametrize(
    "files",
    [
        {"x/../../myTeam.py": agent()},
        {"x/" + "d/" * 2000 + "myTeam.py": agent()},
        {"x.zip": zipped({"1.zip": zipped({"2.zip": zipped({"3.zip": zipped(TEAMS)})})})},
        {"x.zip": zipped({"myTeam.py": agent() + b" " * 5_000_000})},
        {"x/myTeam.py": agent(head="open('q.bin')"), "x/q.bin": bytes(2_000_000)},
        {"x.tar.gz": tarred(TEAMS)[:-30]},
        {"x.py": b""},
        {"x.zip": zipped({"report.pdf": b"%PDF"})},
    ],
    ids=["parent", "folders", "archives", "ratio", "size", "tar", "empty", "no agent"],
)
def test_bad_submission_does_not_stop_the_others(tmp_path, files):
    path = write(tmp_path / "teams.zip", TEAMS | files)
    result = Result(path, limits=Limits(upload_bytes=1_000_000))
    assert (result.names, len(result.skipped)) == (set("abc"), 1)


def test_large_file_that_the_agent_does_not_use_is_left_out(tmp_path):
    files = TEAMS | {"a/games.bin": bytes(2_000_000), "a/video.mp4": bytes(2_000_000)}
    result = Result(write(tmp_path / "teams", files), limits=Limits(upload_bytes=1_000_000))
    assert set(result.files("a")) == {"myTeam.py"}
    assert len(result.teams["a"].remarks) == 2


def test_links_and_special_files_are_never_opened(tmp_path):
    outside = write(tmp_path / "outside", {"myTeam.py": agent("outside")})
    folder = write(tmp_path / "teams", TEAMS | {"d/notes.txt": b"", "e/notes.txt": b""})
    (folder / "a/lib").symlink_to(outside)
    (folder / "d/myTeam.py").symlink_to(outside / "myTeam.py")
    (folder / "linked").symlink_to(outside)
    for name in ("b/pipe", "e/myTeam.py", "pipe.zip"):
        os.mkfifo(folder / name)
    result = Result(folder)
    assert {name: set(result.files(name)) for name in result.names} == {
        name: {"myTeam.py"} for name in "abc"
    }
    assert result.skipped == ["d", "e", "linked", "pipe.zip"]
    with pytest.raises(DownloadError):
        read_downloads([folder / "pipe.zip"])


def test_control_characters_do_not_reach_messages(read):
    result = read(TEAMS | {"x\x1b[2J\n/notes.txt": b"x", "y\x07/myTeam.py": agent()})
    assert result.names == set("abcy")
    assert result.skipped[0].isprintable()


def test_failure_to_save_is_not_blamed_on_a_submission():
    def save(data):
        raise OSError(errno.ENOSPC, "No space left on device")

    with pytest.raises(OSError, match="No space"):
        read_downloads([SAMPLES / "canvas.zip"], save=save)
