"""The container of a backup: an uncompressed tar file that is written and read as a stream.

The first member is the manifest. The last member lists the SHA-256 of all the others in the format
of `sha256sum`, so a file that is cut off or changed anywhere fails verification.
"""

from __future__ import annotations

import hashlib
import io
import os
import re
import tarfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import IO, Any, cast

MANIFEST, CHECKSUMS = "manifest.json", "SHA256SUMS"
CHUNK = 1 << 20
_PART = r"\w[\w.+-]{0,199}"
_NAME = re.compile(
    r"store/[0-9a-f]{2}/[0-9a-f]{62}(\.gz)?"
    r"|images/[0-9a-f]{64}\.wasm|images/recipes/[0-9a-f]{64}"
    rf"|database/[\w%.~-]+\.jsonl\.gz|keys/{_PART}|boinc(/{_PART})+",
    re.ASCII,
)


class BackupError(Exception):
    """A problem that stops a backup or a restore. The message is for the operator."""


class Damaged(BackupError):
    def __init__(self, reason: str) -> None:
        super().__init__(f"The backup is damaged or incomplete: {reason}.")


def is_valid_name(name: str) -> bool:
    """Return True if a backup may contain a file with this name. Such a name is safe to unpack."""
    return _NAME.fullmatch(name) is not None


class Member(io.RawIOBase):
    """A file in a backup, which computes its checksum while it is read."""

    def __init__(self, info: tarfile.TarInfo, source: IO[bytes]) -> None:
        self.name, self.size, self.mtime = info.name, info.size, info.mtime
        self._source, self._hash = source, hashlib.sha256()

    def readable(self) -> bool:
        return True

    def read(self, size: int = -1, /) -> bytes:
        try:
            data = self._source.read(size)
        except tarfile.TarError as error:
            raise Damaged(f"it ends in the middle of {self.name}") from error
        self._hash.update(data)
        return data

    def sha256(self) -> str:
        """Read to the end, and return the checksum of the whole member."""
        while self.read(CHUNK):
            pass
        return self._hash.hexdigest()


class Writer:
    """A writer of one backup. `scratch` is an empty temporary file that collects the checksums.

    `file` may be a pipe. `check` runs once per `CHUNK` bytes, and may raise to stop the backup.
    """

    def __init__(
        self, file: IO[bytes], scratch: IO[bytes], check: Callable[[], None] = lambda: None
    ) -> None:
        self._output = _Counting(file, check)
        output = cast(IO[bytes], self._output)
        self._tar: Any = tarfile.TarFile(fileobj=output, mode="w", format=tarfile.GNU_FORMAT)
        self._checksums = scratch

    def add(self, name: str, source: IO[bytes], size: int, mtime: float | None = None) -> None:
        info = tarfile.TarInfo(name)
        info.size, info.mode, info.mtime = size, 0o600, int(mtime or time.time())
        limited = _Hashing(source)
        self._tar.addfile(info, limited)
        self._tar.members.clear()  # `tarfile` would keep every header in memory.
        if name != CHECKSUMS:
            self._checksums.write(_checksum_line(limited.hash.hexdigest(), name))

    def add_bytes(self, name: str, data: bytes) -> None:
        self.add(name, io.BytesIO(data), len(data))

    def add_file(self, name: str, path: Path) -> None:
        with path.open("rb") as source:
            status = os.fstat(source.fileno())
            self.add(name, source, status.st_size, status.st_mtime)

    def finish(self) -> int:
        """Add the checksums, which `restore` requires, and return the backup's size in bytes."""
        size = self._checksums.tell()
        self._checksums.seek(0)
        self.add(CHECKSUMS, self._checksums, size)
        self._tar.close()
        return self._output.tell()


class _Counting:
    """An output that knows its position, which `tarfile` needs and a pipe cannot report."""

    def __init__(self, file: IO[bytes], check: Callable[[], None]) -> None:
        self._file, self._check, self._size = file, check, 0

    def write(self, data: bytes) -> None:
        if self._size % CHUNK + len(data) >= CHUNK:
            self._check()
        self._file.write(data)
        self._size += len(data)

    def tell(self) -> int:
        return self._size


class _Hashing:
    def __init__(self, source: IO[bytes]) -> None:
        self._source, self.hash = source, hashlib.sha256()

    def read(self, size: int) -> bytes:
        data = self._source.read(size)
        self.hash.update(data)
        return data


def members(file: IO[bytes]) -> Iterator[Member]:
    """Yield the members of a backup, starting with the manifest. Raises BackupError.

    The checksums are compared after the last member, so read to the end before trusting any member.
    """
    tar = _open(file)
    lines = hashlib.sha256()
    member: Member | None = _next(tar)
    if member is None or member.name != MANIFEST:
        raise _foreign()
    while member is not None and member.name != CHECKSUMS:
        yield member
        lines.update(_checksum_line(member.sha256(), member.name))
        member = _next(tar)
        if member is not None and member.name != CHECKSUMS and not is_valid_name(member.name):
            raise Damaged(f"it contains the unexpected name {member.name!r}")
    if member is None:
        raise Damaged("its last part is missing")
    if member.sha256() != lines.hexdigest() or _next(tar) is not None:
        raise Damaged("its contents do not match its checksums")


def find(file: IO[bytes], name: str) -> Member:
    """Return one member without reading or verifying the others. Raises BackupError."""
    tar = _open(file)
    while (member := _next(tar)) is not None:
        if member.name == name:
            return member
    raise Damaged(f"it lacks {name}")


def looks_like_backup(path: Path) -> bool:
    """Return True if the file starts like a backup, even if the rest is damaged."""
    with path.open("rb") as file:
        return file.read(len(MANIFEST) + 1) == f"{MANIFEST}\0".encode()


def _open(file: IO[bytes]) -> Any:
    file.seek(0)
    try:
        return tarfile.TarFile(fileobj=file)
    except tarfile.TarError as error:
        raise _foreign() from error


def _next(tar: Any) -> Member | None:
    try:
        info = tar.next()
    except tarfile.TarError as error:
        raise Damaged(str(error)) from error
    tar.members.clear()
    if info is None:
        return None
    if info.type != tarfile.REGTYPE:
        raise Damaged(f"{info.name!r} is not a regular file")
    return Member(info, tar.extractfile(info))


def _checksum_line(sha256: str, name: str) -> bytes:
    return f"{sha256}  {name}\n".encode()


def _foreign() -> BackupError:
    return BackupError(
        "The file was not made by `manage.py backup`. If you compressed or encrypted a backup, "
        "convert it back first."
    )
