"""Tests for decoding the names of the files in an archive."""

import io
import struct
import zipfile
import zlib

import pytest

from pacman_engine.teams.upload.name_decoding import NameDecoder
from pacman_engine.teams.upload.safe_paths import check_clashes, check_name


def entries(stored, extra=b""):
    """Return the entries of a zip whose only file has the name `stored`, without the UTF-8 flag."""
    info, buffer = zipfile.ZipInfo("?" * len(stored)), io.BytesIO()
    info.extra = extra
    with zipfile.ZipFile(buffer, "w") as archive:
        archive.writestr(info, b"")
    data = buffer.getvalue().replace(info.filename.encode(), stored)
    return zipfile.ZipFile(io.BytesIO(data)).infolist()


@pytest.mark.parametrize("chosen", ["", "cp949"])
def test_utf_8_needs_no_flag(chosen):
    assert NameDecoder(chosen).zip_paths(entries("猫/größe.py".encode())) == ["猫/größe.py"]


@pytest.mark.parametrize(("name", "encoding"), [("отчёт.py", "cp866"), ("Müller.py", "cp437")])
def test_the_unicode_path_field_needs_no_encoding(name, encoding):
    stored, decoder = name.encode(encoding), NameDecoder()
    field = struct.pack("<BL", 1, zlib.crc32(stored)) + name.encode()
    extra = struct.pack("<HH", 0x7075, len(field)) + field
    assert decoder.zip_paths(entries(stored, extra)) == [name]
    assert not decoder.undecoded


@pytest.mark.parametrize("separator", ["/", "\\"])
def test_only_the_parts_that_are_not_unicode_are_undecoded(separator):
    decoder, name = NameDecoder(), "김민준".encode("cp949")
    path = decoder.path(separator.encode().join([b"teams", name + b"1", b"myTeam.py"]))
    assert decoder.undecoded == {path.split(separator)[1]: name + b"1"}


def test_placeholders_are_valid_and_distinct_file_names():
    decoder = NameDecoder()
    names = [decoder.path(f"{name}.py".encode("cp932")) for name in ("ポ", "表", "ア", "ヂ")]
    check_clashes(names)
    for name in names:
        check_name(name, depth=1)
