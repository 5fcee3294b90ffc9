"""Tests that verification accepts only complete backups, and that saving one damages nothing."""

from __future__ import annotations

import io
import json
import tarfile

import pytest

from tournament.core.files import store
from tournament.processes.backup import archive, destination, manifest
from tournament.processes.backup.archive import BackupError
from tournament.processes.backup.manifest import Manifest, Table

STORED = f"store/ab/{'c' * 62}"
DESCRIPTION = Manifest("2027-01-31", "0.2.0", "https://contest.example", "", [], [])


def packed(*names: str, description: bytes = DESCRIPTION.dump()) -> bytes:
    file = io.BytesIO()
    writer = archive.Writer(file, io.BytesIO())
    writer.add_bytes(archive.MANIFEST, description)
    for name in names:
        writer.add_bytes(name, b"content" * 100)
    writer.finish()
    return file.getvalue()


def assert_refused(content: bytes) -> str:
    with pytest.raises(BackupError) as refusal:
        manifest.verify(io.BytesIO(content))
    return str(refusal.value)


def test_a_complete_backup_is_accepted():
    assert manifest.verify(io.BytesIO(packed(STORED, "keys/secret_key"))) == DESCRIPTION


def test_a_backup_that_is_cut_off_anywhere_is_refused():
    content = packed(STORED, "keys/secret_key")
    end = len(content.rstrip(b"\0"))
    for length in {*range(0, end, 64), *range(1, end, 512), end - 1}:
        assert_refused(content[:length])


def test_a_backup_with_a_changed_byte_is_refused():
    content = packed(STORED)
    for index in (index for index in range(0, len(content), 7) if content[index] > 32):
        assert_refused(content[:index] + bytes([content[index] ^ 1]) + content[index + 1 :])


@pytest.mark.parametrize(
    "name",
    ["/tmp/x", "../x", "boinc/../x", "boinc//x", "store/deletion.lock", "images/compiled/x", "x"],
)
def test_a_name_that_no_backup_contains_is_refused(name):
    assert_refused(packed(name))


def test_a_link_is_refused():
    file = io.BytesIO(packed())
    with tarfile.open(fileobj=file) as tar:
        file.seek(tar.getmember(archive.CHECKSUMS).offset)
    link = tarfile.TarInfo("boinc/uploads")
    link.type, link.linkname = tarfile.SYMTYPE, "elsewhere"
    file.write(link.tobuf())
    assert link.name in assert_refused(file.getvalue())


@pytest.mark.parametrize("description", [b"", b"[]", b'{"format": "other/1"}'])
def test_another_programs_manifest_is_refused(description):
    assert_refused(packed(description=description))


def test_a_later_format_is_refused():
    later = json.loads(DESCRIPTION.dump()) | {"format": "pacman-backup/2"}
    assert "pacman-backup/2" in assert_refused(packed(description=json.dumps(later).encode()))


def test_a_backup_that_lacks_a_table_is_refused():
    with_table = Manifest("", "", "", "", [], [Table("people", ["id"], 0, None)])
    assert_refused(packed(description=with_table.dump()))


def test_only_a_backup_or_a_new_file_outside_the_store_is_a_destination(settings, tmp_path):
    store.put(b"a file")
    (tmp_path / "notes.txt").write_text("important")
    (settings.VAR / "site.lock").touch()
    inside = (store.root() / "a.tar", settings.VAR / "site.lock")
    for path in (tmp_path, tmp_path / "notes.txt", tmp_path / "missing/a.tar", *inside):
        with pytest.raises(BackupError):
            destination.check(path.resolve())
    (tmp_path / "a.tar").write_bytes(packed())
    destination.check(tmp_path / "a.tar")


def test_two_backups_can_be_written_to_one_folder_at_once(tmp_path):
    with destination.writing(tmp_path / "a") as first:
        first.write(b"first")
        with destination.writing(tmp_path / "b") as second:
            second.write(b"second")
    assert sorted(path.read_bytes() for path in tmp_path.iterdir()) == [b"first", b"second"]
