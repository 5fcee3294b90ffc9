"""Reading an untrusted zip file into memory within size limits."""

from __future__ import annotations

import io
import stat
import struct
import zipfile
import zlib
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial

from pacman_engine.teams.upload.errors import ArchiveError, quote_name
from pacman_engine.teams.upload.sizes import format_size

RATIO_FLOOR = 200_000  # Files up to this many bytes may have any compression ratio.
MAX_ENTRIES_FACTOR = 100  # Cap on all entries, even skipped ones, as a multiple of `Limits.files`.
_ENTRY = b"PK\x01\x02"
_KNOWN_METHODS = (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED)
# Exceptions that `zipfile` can raise for malformed data.
_BROKEN = (
    *(zipfile.BadZipFile, zlib.error, struct.error, EOFError, OSError),
    *(ValueError, OverflowError, NotImplementedError, RuntimeError, IndexError),
)
Names = Callable[[Sequence[zipfile.ZipInfo]], list[str]]


@dataclass(frozen=True)
class Limits:
    """Size limits for an upload.

    `upload_bytes` limits the uploaded file. `unpacked_bytes`, `files` and `depth` (path levels)
    limit the files that are kept. `ratio` is the maximum compression ratio of a single file.
    """

    upload_bytes: int = 50_000_000
    unpacked_bytes: int = 20_000_000
    files: int = 500
    depth: int = 8
    ratio: int = 100


@dataclass(frozen=True)
class Member:
    """A file in an upload that has not been read yet.

    If the file is unacceptable, `fault` is the error to raise, and `read` must not be called.
    """

    path: str
    size: int
    read: Callable[[], bytes]
    fault: ArchiveError | None = None


def as_written(infos: Sequence[zipfile.ZipInfo]) -> list[str]:
    """Return the entries' names as `zipfile` decoded them, without normalisation."""
    return [info.orig_filename for info in infos]


def members(data: bytes, limits: Limits, names: Names = as_written) -> list[Member]:
    """Return the files of a zip archive, in archive order.

    Raises `ArchiveError` if the data is not a valid zip or has far too many entries.
    """
    entries = data.count(_ENTRY)  # Count before `zipfile` creates an object per entry.
    if entries > MAX_ENTRIES_FACTOR * limits.files:
        raise too_many(entries, limits)
    try:
        archive = zipfile.ZipFile(io.BytesIO(data))
    except _BROKEN as error:
        raise _damaged() from error
    infos = archive.infolist()
    return [
        Member(path, info.file_size, partial(_read, archive, info), _fault(info, limits))
        for path, info in zip(names(infos), infos, strict=True)
        if not path.endswith(("/", "\\"))
    ]


def too_many(count: int, limits: Limits, hint: str = "") -> ArchiveError:
    return ArchiveError(
        "count",
        f"The upload contains {count} files{hint}, and the limit is {limits.files} files. Remove "
        "the files that your agents do not need.",
    )


def too_large(total: int, limits: Limits, hint: str = "") -> ArchiveError:
    return ArchiveError(
        "unpacked",
        f"The files add up to {format_size(total)}{hint}, and the limit is "
        f"{format_size(limits.unpacked_bytes)}. Remove the files that your agents do not need.",
    )


def _fault(info: zipfile.ZipInfo, limits: Limits) -> ArchiveError | None:
    name = quote_name(info.filename)
    kind = stat.S_IFMT(info.external_attr >> 16)
    if info.flag_bits & 0x1:
        return ArchiveError(
            "encrypted", f"{name} is encrypted. Create the zip file again without a password."
        )
    if kind == stat.S_IFLNK:
        return link_error(info.filename)
    if kind not in (0, stat.S_IFREG, stat.S_IFDIR):
        return ArchiveError("special", f"{name} is not a regular file. Remove it from the archive.")
    if info.compress_type not in _KNOWN_METHODS:
        return ArchiveError(
            "method",
            f"{name} uses an unsupported compression method. Create the zip file again with "
            "the standard method (Deflate).",
        )
    if info.file_size > RATIO_FLOOR and info.file_size > limits.ratio * info.compress_size:
        return ArchiveError(
            "ratio",
            f"{name} expands to more than {limits.ratio} times its compressed size, which is not "
            "allowed. Remove the file, or generate its contents in your code.",
        )
    return None


def link_error(name: str) -> ArchiveError:
    """Return the error for a link in an upload. Links are rejected whatever their target."""
    return ArchiveError(
        "link",
        f"{quote_name(name)} is a link to another file. Replace the link with a copy of that file.",
    )


def _read(archive: zipfile.ZipFile, info: zipfile.ZipInfo) -> bytes:
    """Return the contents of a zip entry, never more than the size that its header declares."""
    try:
        with archive.open(info) as stream:
            data = stream.read(info.file_size + 1)
    except _BROKEN as error:
        raise _damaged() from error
    if len(data) != info.file_size:
        raise ArchiveError(
            "damaged",
            f"The zip file is damaged: {quote_name(info.filename)} has the wrong size. Create the "
            "zip file again.",
        )
    return data


def _damaged() -> ArchiveError:
    return ArchiveError(
        "damaged", "The zip file is damaged. Create it again and upload the new file."
    )
