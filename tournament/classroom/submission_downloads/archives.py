"""Listing a zip or tar file as a tree, without loading it into memory.

The upload reader's `unzip` and `untar` load the whole archive, so they suit only one submission.
"""

from __future__ import annotations

import gzip
import io
import stat
import tarfile
import tempfile
import zipfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from functools import partial
from typing import IO, cast

from pacman_engine.teams.upload.errors import ArchiveError, quote_name
from pacman_engine.teams.upload.unzip import link_error
from tournament.classroom.submission_downloads.contents import DownloadError
from tournament.classroom.submission_downloads.decoding import DownloadDecoder
from tournament.classroom.submission_downloads.limits import Usage, too_many_entries
from tournament.classroom.submission_downloads.tree import Entry, special_file_error

_GZIP = b"\x1f\x8b"
_ZIP_ENTRY = b"PK\x01\x02"
_CHUNK = 1 << 20
_INDEX_BYTES_PER_ENTRY = 250
_IN_MEMORY = 16_000_000  # Temporary copies up to this size are not written to disk.


class TemporarySpaceError(DownloadError):
    """Raised when a temporary file cannot be written, for example because the disk is full."""


class _GuardedFile:
    """A file that limits how much `zipfile` and `tarfile` read at once while they list entries.

    Both modules read an index or a header in one call, whatever size the archive declares.
    """

    def __init__(self, stream: IO[bytes], path: str, usage: Usage) -> None:
        self._stream, self._path, self._limits = stream, path, usage.limits
        self.seek, self.tell, self.seekable = stream.seek, stream.tell, stream.seekable
        self.is_listing = True

    def read(self, size: int = -1) -> bytes:
        if not self.is_listing:
            return self._stream.read(size)
        if size > max(_CHUNK, self._limits.entries * _INDEX_BYTES_PER_ENTRY):
            raise too_many_entries(self._path, self._limits)
        data = self._stream.read(size)
        if size > _CHUNK and data.count(_ZIP_ENTRY) > self._limits.entries:
            raise too_many_entries(self._path, self._limits)
        return data


@contextmanager
def open_archive(file: Entry, usage: Usage, max_file: int) -> Iterator[Entry]:
    """Yield the contents of an archive as a folder with the archive's name and parent.

    `usage` must be empty, and receives the archive's totals. Files larger than `max_file` do not
    count in a zip, because they are never unpacked. Raises `DownloadError` if the archive is
    unreadable, unsupported or beyond a limit.
    """
    root = Entry(file.name, file.parent, own_decoder=DownloadDecoder(file.decoder.encoding))
    with ExitStack() as stack:
        try:
            stream = _seekable(file, stack, usage)
            head = stream.read(512)
            stream.seek(0)
            if head.startswith(_GZIP) or head[257:262] == b"ustar":
                if head.startswith(_GZIP):
                    # The default mode is the stream's, and a temporary copy is open for writing.
                    unpacked = stack.enter_context(gzip.GzipFile(fileobj=stream, mode="rb"))
                    stream = cast("IO[bytes]", unpacked)
                _list_tar(root, stream, stack, usage, file.size)
            elif head.startswith(b"PK") or (file.is_archive and zipfile.is_zipfile(stream)):
                _list_zip(root, stream, stack, usage, max_file)
                usage.check_ratio(root.path, file.size)
            else:
                raise DownloadError(
                    f"{root.path} is not a zip file, a .tar.gz file, a Python file or a folder. If "
                    "it is another kind of archive, extract it and use the folder."
                )
        except DownloadError:
            raise
        except PermissionError as error:
            raise DownloadError(f"{root.path} cannot be read: {error.strerror}.") from error
        except Exception as error:  # The archive modules raise many kinds for malformed data.
            raise DownloadError(
                f"{root.path} is damaged or incomplete. Download or create it again."
            ) from error
        yield root


def _seekable(file: Entry, stack: ExitStack, usage: Usage) -> IO[bytes]:
    """Open a file for random access, which needs a temporary copy if it is in a zip."""
    if file.fault or file.open is None:
        raise DownloadError(f"{file.path} cannot be read. {file.fault}")
    stream = stack.enter_context(file.open())
    if not isinstance(stream, zipfile.ZipExtFile):
        return stream
    Usage(usage.limits).add(file.path, size=file.size)
    copy = stack.enter_context(tempfile.SpooledTemporaryFile(_IN_MEMORY))  # noqa: SIM115
    _copy(stream, copy)
    copy.seek(0)
    return copy


def _copy(source: IO[bytes], target: IO[bytes]) -> None:
    while chunk := source.read(_CHUNK):
        try:
            target.write(chunk)
            target.flush()
        except OSError as error:
            raise TemporarySpaceError(
                f"Cannot write a temporary file: {error.strerror}. Free some disk space, or set "
                "TMPDIR to a folder on another disk."
            ) from error


def _list_zip(
    root: Entry, stream: IO[bytes], stack: ExitStack, usage: Usage, max_file: int
) -> None:
    path = root.path
    guarded = _GuardedFile(stream, path, usage)
    archive = stack.enter_context(zipfile.ZipFile(cast("IO[bytes]", guarded)))
    guarded.is_listing = False
    infos = archive.infolist()
    usage.add(path, len(infos), sum(i.file_size for i in infos if i.file_size <= max_file))
    if sum(info.compress_size for info in infos) > stream.seek(0, io.SEEK_END):
        raise zipfile.BadZipFile("Entries overlap.")
    files = [info for info in infos if info.file_size]
    if files and all(info.flag_bits & 1 for info in files):
        raise DownloadError(f"{path} needs a password. Extract it and use the folder.")
    for name, info in zip(root.decoder.zip_paths(infos), infos, strict=True):
        file = None
        if not name.endswith(("/", "\\")):
            fault = _zip_fault(name, info, usage.limits.ratio, max_file)
            file = Entry("", size=info.file_size, open=partial(archive.open, info), fault=fault)
        root.add(name, file, usage.limits.folder_depth)


def _zip_fault(name: str, info: zipfile.ZipInfo, ratio: int, max_file: int) -> ArchiveError | None:
    if stat.S_ISLNK(info.external_attr >> 16):
        return link_error(name)
    if info.flag_bits & 1:
        problem = "needs a password"
    elif info.compress_type not in (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED):
        problem = "uses an unsupported compression method. Extract the download and use the folder"
    elif info.file_size > max(max_file, ratio * info.compress_size):
        problem = f"expands to more than {ratio} times its compressed size, which is the limit"
    else:
        return None
    return ArchiveError("unreadable", f"{quote_name(name)} {problem}.")


def _list_tar(root: Entry, stream: IO[bytes], stack: ExitStack, usage: Usage, packed: int) -> None:
    """Copy the files into one temporary file, because gzip has no random access."""
    path = root.path
    copy = stack.enter_context(tempfile.SpooledTemporaryFile(_IN_MEMORY))  # noqa: SIM115
    guarded = cast("IO[bytes]", _GuardedFile(stream, path, usage))
    with tarfile.TarFile(fileobj=guarded, encoding="utf-8") as archive:
        for info in archive:
            usage.add(path, 1, max(info.size, 0) + info.offset_data - info.offset)
            usage.check_ratio(path, packed)
            name, file = root.decoder.path(info.name.encode(errors="surrogateescape")), None
            if info.isreg() and (source := archive.extractfile(info)):
                file = Entry("", size=info.size, open=partial(_part, copy, copy.tell(), info.size))
                _copy(source, copy)
            elif not info.isdir():
                is_link = info.issym() or info.islnk()
                file = Entry("", fault=link_error(name) if is_link else special_file_error(name))
            root.add(name, file, usage.limits.folder_depth)
        # `tarfile` takes a damaged header for the end of the archive. Only padding may follow.
        if stream.read(_CHUNK).strip(b"\0"):
            raise tarfile.ReadError("Data follows the last entry.")


class _Part(io.RawIOBase):
    def __init__(self, whole: IO[bytes], start: int, size: int) -> None:
        self._whole, self._start, self._size, self._position = whole, start, size, 0

    def seekable(self) -> bool:
        return True

    def seek(self, offset: int, whence: int = io.SEEK_SET) -> int:
        self._position = max(0, offset + (0, self._position, self._size)[whence])
        return self._position

    def read(self, size: int = -1) -> bytes:
        left = max(0, self._size - self._position)
        self._whole.seek(self._start + self._position)
        data = self._whole.read(left if size < 0 else min(size, left))
        self._position += len(data)
        return data


def _part(whole: IO[bytes], start: int, size: int) -> IO[bytes]:
    return cast("IO[bytes]", _Part(whole, start, size))
