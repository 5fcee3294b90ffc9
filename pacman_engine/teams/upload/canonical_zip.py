"""`TeamArchive`, a team's files in memory, and the zip format used to store and transfer them.

The format is canonical: the same files always give the same bytes.
"""

from __future__ import annotations

import hashlib
import io
import zipfile
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path

from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.main_file import main_file
from pacman_engine.teams.upload.safe_paths import check_clashes, check_name
from pacman_engine.teams.upload.unzip import Limits, members

_EPOCH = (1980, 1, 1, 0, 0, 0)
_LIMITS = Limits(upload_bytes=50_000_000, unpacked_bytes=50_000_000, files=5000, depth=32)


@dataclass(frozen=True)
class TeamArchive:
    """A team's files and the path of its main file, which defines `createTeam`.

    `files` maps each path, with forward slashes, to its contents. `remarks` are messages for the
    student about how the upload was read.
    """

    files: Mapping[str, bytes]
    main: str
    remarks: tuple[str, ...] = field(default=(), compare=False)

    def to_zip(self) -> bytes:
        """Return the canonical zip. Its comment names the main file, unless that is the default."""
        return pack(self.files, "" if self.main == _default_main(self.files) else self.main)

    @cached_property
    def sha256(self) -> str:
        """The SHA-256 hex digest of the canonical zip, which identifies the submission."""
        return hashlib.sha256(self.to_zip()).hexdigest()

    @cached_property
    def notes(self) -> tuple[str, ...]:
        """Messages for the student about files that were changed, skipped or look like Python 2."""
        from pacman_engine.teams.diagnosis.python2 import python2_lines  # slow to import

        old = (
            f"{name}, line {line}, looks like Python 2 code. Convert the file to Python 3, for "
            "example with the 2to3 tool."
            for name, line in python2_lines(self.files, self.main)
        )
        return (*self.remarks, *old)

    def extract(self, folder: Path) -> None:
        """Write all files under `folder`, which must be empty and private to this process."""
        for name, data in self.files.items():
            target = folder / name
            target.parent.mkdir(parents=True, exist_ok=True)
            target.write_bytes(data)


def _default_main(files: Mapping[str, bytes]) -> str:
    try:
        return main_file(files)
    except ArchiveError:
        return ""


def read_archive(path: Path) -> TeamArchive:
    """Read a team from a canonical zip file. Raises `ArchiveError` if `to_zip` did not write it."""
    return parse_archive(path.read_bytes())


def parse_archive(data: bytes) -> TeamArchive:
    """Read a team from the bytes of a canonical zip. Raises `ArchiveError` for any other data."""
    files, comment = unpack(data)
    team = TeamArchive(files, comment or main_file(files))
    if team.main not in files or team.to_zip() != data:
        raise not_canonical()
    return team


def looks_canonical(data: bytes) -> bool:
    """Return True if a zip's first entry has the method, time and date that `pack` writes."""
    return data[8:14] == bytes((0, 0, 0, 0, 0x21, 0))


def pack(files: Mapping[str, bytes], comment: str = "") -> bytes:
    """Return a zip whose entries are sorted, uncompressed and have a fixed timestamp."""
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w", zipfile.ZIP_STORED) as archive:
        for name in sorted(files):
            info = zipfile.ZipInfo(name, date_time=_EPOCH)
            info.create_system = 3
            info.external_attr = 0o100644 << 16
            archive.writestr(info, files[name])
        archive.comment = comment.encode()
    return buffer.getvalue()


def unpack(data: bytes) -> tuple[dict[str, bytes], str]:
    """Return the files and the comment of an uncompressed zip. Raises `ArchiveError`."""
    found = members(data, _LIMITS)
    if sum(member.size for member in found) > len(data):  # The entries are compressed.
        raise not_canonical()
    for member in found:
        check_name(member.path, _LIMITS.depth)
        if member.fault:
            raise member.fault
    check_clashes(member.path for member in found)
    files = {member.path: member.read() for member in found}
    with zipfile.ZipFile(io.BytesIO(data)) as archive:
        return files, archive.comment.decode("utf-8", "replace")


def not_canonical() -> ArchiveError:
    return ArchiveError(
        "not_canonical",
        "This zip file is not in the format that the site uses to store submissions.",
    )
