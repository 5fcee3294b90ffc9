"""Reading an untrusted tar file, optionally gzipped, into memory within size limits."""

from __future__ import annotations

import io
import tarfile
import zlib
from functools import partial
from itertools import islice

from pacman_engine.teams.upload.errors import ArchiveError, quote_name
from pacman_engine.teams.upload.unzip import (
    MAX_ENTRIES_FACTOR,
    Limits,
    Member,
    link_error,
    too_large,
    too_many,
)

_GZIP = b"\x1f\x8b"
_MAGIC = slice(257, 262)
_BROKEN = (tarfile.TarError, ValueError, OverflowError, EOFError, OSError)


def is_tar(data: bytes) -> bool:
    if data.startswith(_GZIP):
        data = _unpacked(data, 512)
    return data[_MAGIC] == b"ustar"


def tar_members(data: bytes, limits: Limits) -> list[Member]:
    """Return the files of a tar archive, in archive order.

    Raises `ArchiveError` if the archive is damaged, too large or has far too many entries.
    """
    if data.startswith(_GZIP):
        # The tar may exceed the limit on kept files, because it also contains junk and documents.
        max_bytes, packed = 2 * limits.upload_bytes, len(data)
        data = _unpacked(data, max_bytes + 1)
        bomb = len(data) > max(limits.unpacked_bytes, limits.ratio * packed)
        if bomb or len(data) > max_bytes:
            raise too_large(len(data), limits)
    try:
        archive = tarfile.TarFile(fileobj=io.BytesIO(data))
        infos = list(islice(archive, MAX_ENTRIES_FACTOR * limits.files + 1))
    except (*_BROKEN, RecursionError) as error:
        raise _damaged() from error
    if len(infos) > MAX_ENTRIES_FACTOR * limits.files:
        raise too_many(len(infos), limits)
    return [
        Member(info.name, info.size, partial(_read, archive, info), _fault(info))
        for info in infos
        if not info.isdir()
    ]


def _unpacked(data: bytes, max_bytes: int) -> bytes:
    try:
        return zlib.decompressobj(wbits=31).decompress(data, max_bytes)
    except zlib.error as error:
        raise _damaged() from error


def _fault(info: tarfile.TarInfo) -> ArchiveError | None:
    if info.islnk() or info.issym():
        return link_error(info.name)
    if not info.isreg():
        return ArchiveError(
            "special", f"{quote_name(info.name)} is not a regular file. Remove it from the archive."
        )
    return None


def _read(archive: tarfile.TarFile, info: tarfile.TarInfo) -> bytes:
    try:
        stream = archive.extractfile(info)
        data = stream.read(info.size) if stream else b""
    except _BROKEN as error:
        raise _damaged() from error
    if len(data) != info.size:
        raise _damaged()
    return data


def _damaged() -> ArchiveError:
    return ArchiveError(
        "damaged", "The tar file is damaged. Create the archive again, preferably as a zip file."
    )
