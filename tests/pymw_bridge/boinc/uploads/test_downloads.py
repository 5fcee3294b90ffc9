"""Tests for resolving download URLs: public and private files, compression and byte ranges."""

from __future__ import annotations

import errno
import gzip
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pymw_bridge.boinc.rows import InputFile
from pymw_bridge.boinc.transfer.compression import compress, compressed_copy
from pymw_bridge.boinc.transfer.downloads import ByteRange, Downloads, parse_range
from pymw_bridge.boinc.transfer.tokens import download_token, upload_token
from tests.pymw_bridge.boinc.sqlite_project import IMAGE, SETTINGS, SqliteProject, an_app, task_file


@pytest.fixture
def downloads(world: SqliteProject) -> Downloads:
    files = world.folder / "files"
    files.mkdir()
    for name in (IMAGE.name, task_file(1).name, an_app().files[0].name):
        (files / name).write_bytes(b"0123456789")

    def locate(file: InputFile) -> Path:
        return files / file.name

    return Downloads(world.store, SETTINGS, locate)


def test_public_files_need_no_token(downloads: Downloads, job: str) -> None:
    for name in (IMAGE.name, an_app().files[0].name):
        found = downloads.public(name)
        assert found is not None
        assert (found.path.name, found.nbytes, found.private) == (name, 10, False)


def test_a_public_file_is_available_gzipped_once_compressed(downloads: Downloads, job: str) -> None:
    (original,) = (found.path for found in [downloads.public(IMAGE.name)] if found)
    assert downloads.public(IMAGE.name + ".gz") is None
    assert downloads.gzipped_nbytes(IMAGE) == 0
    content = b"0123456789" * 10_000
    original.write_bytes(content)
    compress(original)
    copy = downloads.public(IMAGE.name + ".gz")
    assert copy is not None
    assert gzip.decompress(copy.path.read_bytes()) == content
    assert copy.nbytes == downloads.gzipped_nbytes(IMAGE) < len(content)


def test_compressing_twice_changes_nothing_and_small_files_stay_as_they_are(tmp_path: Path) -> None:
    large, small = tmp_path / "large", tmp_path / "small"
    large.write_bytes(b"x" * 100_000)
    small.write_bytes(b"x")
    compress(small)
    compress(large)
    made = compressed_copy(large)
    assert made is not None
    before = made.stat()
    compress.cache_clear()
    compress(large)
    assert made.stat() == before
    assert compressed_copy(small) is None


def test_a_file_is_served_uncompressed_if_the_copy_cannot_be_stored(
    tmp_path: Path, caplog: pytest.LogCaptureFixture
) -> None:
    (tmp_path / "image").write_bytes(b"x" * 100_000)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("tempfile.mkstemp", _raise_disk_full)
        compress(tmp_path / "image")
    assert "uncompressed: No space left" in caplog.text
    assert compressed_copy(tmp_path / "image") is None


def _raise_disk_full(**_: object) -> None:
    raise OSError(errno.ENOSPC, "No space left on device")


def test_a_private_file_is_not_public(downloads: Downloads, job: str) -> None:
    assert downloads.public(task_file(1).name) is None


def test_a_token_grants_access_to_the_private_files_of_its_result(
    downloads: Downloads, job: str
) -> None:
    token = download_token(SETTINGS.secret, job)
    found = downloads.private(job, token, task_file(1).name)
    assert found is not None
    assert (found.nbytes, found.private) == (10, True)


def test_a_token_expires_when_its_result_is_over(
    world: SqliteProject, downloads: Downloads
) -> None:
    world.submit()
    ada = world.volunteer("ada")
    (job,) = ada.fetch()
    token = download_token(SETTINGS.secret, job)
    assert downloads.private(job, token, task_file(1).name)
    ada.compute(job)
    assert downloads.private(job, token, task_file(1).name) is None


def test_a_token_is_invalid_before_its_result_is_sent(
    world: SqliteProject, downloads: Downloads
) -> None:
    (unit,) = world.submit()
    name = f"{unit.name}_0"
    token = download_token(SETTINGS.secret, name)
    assert downloads.private(name, token, task_file(1).name) is None


@pytest.mark.parametrize("token", ["", "0" * 32, upload_token(SETTINGS.secret, "any")])
def test_a_wrong_token_grants_no_access(downloads: Downloads, job: str, token: str) -> None:
    assert downloads.private(job, token, task_file(1).name) is None


def test_the_token_of_another_result_grants_no_access(
    world: SqliteProject, downloads: Downloads
) -> None:
    world.submit(2)
    first, second = world.volunteer("ada").fetch()
    token = download_token(SETTINGS.secret, first)
    names = [task_file(1).name, task_file(2).name]
    assert [downloads.private(second, token, name) for name in names] == [None, None]
    assert len([name for name in names if downloads.private(first, token, name)]) <= 1


@pytest.mark.parametrize("name", ["../boinc.sqlite", "..", "", "a/b", "/etc/passwd", "\x00", "é"])
def test_path_traversal_finds_no_file(downloads: Downloads, job: str, name: str) -> None:
    token = download_token(SETTINGS.secret, job)
    assert downloads.public(name) is None
    assert downloads.private(job, token, name) is None


def test_a_file_that_has_gone_is_not_found(
    world: SqliteProject, downloads: Downloads, job: str
) -> None:
    (world.folder / "files" / IMAGE.name).unlink()
    assert downloads.public(IMAGE.name) is None


@pytest.mark.parametrize(
    ("wanted", "part"),
    [
        ("", ByteRange(200, 0, 10)),
        ("bytes=0-", ByteRange(206, 0, 10)),
        ("bytes=4-", ByteRange(206, 4, 10)),
        ("bytes=4-6", ByteRange(206, 4, 7)),
        ("bytes=4-99", ByteRange(206, 4, 10)),
        ("bytes=-3", ByteRange(206, 7, 10)),
        ("bytes=-99", ByteRange(206, 0, 10)),
        ("bytes=10-", ByteRange(416, 0, 0)),
        ("bytes=-0", ByteRange(416, 0, 0)),
        ("bytes=6-4", ByteRange(200, 0, 10)),
        ("bytes=0-1,3-4", ByteRange(200, 0, 10)),
        ("lines=0-1", ByteRange(200, 0, 10)),
        ("bytes=-", ByteRange(200, 0, 10)),
        ("bytes=" + "9" * 30 + "-", ByteRange(200, 0, 10)),
        ("bytes=٣-", ByteRange(200, 0, 10)),
    ],
)
def test_range_headers_are_parsed(wanted: str, part: ByteRange) -> None:
    assert parse_range(10, wanted) == part


def test_a_range_of_an_empty_file_is_unsatisfiable() -> None:
    assert parse_range(0, "") == ByteRange(200, 0, 0)
    assert parse_range(0, "bytes=0-").status == 416


def test_content_range_is_formatted_correctly() -> None:
    assert parse_range(10, "bytes=4-6").content_range(10) == "bytes 4-6/10"
    assert parse_range(10, "bytes=10-").content_range(10) == "bytes */10"
    assert parse_range(10, "").content_range(10) == ""


@given(nbytes=st.integers(0, 10**12), wanted=st.text(max_size=40))
def test_a_parsed_range_never_exceeds_the_file(nbytes: int, wanted: str) -> None:
    for header in (wanted, f"bytes={wanted}"):
        part = parse_range(nbytes, header)
        assert 0 <= part.start <= part.end <= nbytes
