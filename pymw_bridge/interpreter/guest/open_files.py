"""File objects, the descriptor table and `open()` for the guest's in-memory file system."""

from __future__ import annotations

import errno
import io
import os
from collections.abc import Callable
from typing import Any

from pymw_bridge.interpreter.guest.files import File, Folder, MemoryFiles, Sink, os_error, status_of
from pymw_bridge.interpreter.guest.text_encoding import guess_encoding, is_guessed

MAX_OPEN = 64
_MODES = {"r": os.O_RDONLY, "w": os.O_WRONLY, "a": os.O_WRONLY, "x": os.O_WRONLY}
_FLAGS = {
    "r": 0,
    "w": os.O_CREAT | os.O_TRUNC,
    "a": os.O_CREAT | os.O_APPEND,
    "x": os.O_CREAT | os.O_EXCL,
}
_ACCESS = os.O_RDONLY | os.O_WRONLY | os.O_RDWR


class OpenFile(io.RawIOBase):
    """An open in-memory file with a position and an access mode, equivalent to `io.FileIO`."""

    def __init__(self, table: OpenFiles, file: File, name: Any, flags: int) -> None:
        self._number = -1  # Set first, because `close` runs even if no descriptor can be allocated.
        self._table = table
        self._file = file
        self.name = name
        self._may_read = flags & _ACCESS in (os.O_RDONLY, os.O_RDWR)
        self._may_write = flags & _ACCESS in (os.O_WRONLY, os.O_RDWR)
        self._appends = bool(flags & os.O_APPEND)
        self._position = len(file.data) if self._appends else 0
        self._number = table.allocate(self)
        file.opened += 1
        self.mode = (
            "rb+" if self._may_read and self._may_write else "rb" if self._may_read else "wb"
        )

    def readable(self) -> bool:
        return self._may_read

    def writable(self) -> bool:
        return self._may_write

    def seekable(self) -> bool:
        return True

    def fileno(self) -> int:
        self._check_open()
        return self._number

    def status(self) -> os.stat_result:
        return status_of(self._file)

    def encoding(self) -> str:
        return guess_encoding(self._file.data)

    def _check_open(self) -> None:
        if self.closed:
            raise ValueError("I/O operation on closed file")

    def readinto(self, buffer: Any, /) -> int:
        self._check_open()
        if not self._may_read:
            raise io.UnsupportedOperation("not readable")
        view = memoryview(buffer).cast("B")
        piece = self._file.data[self._position : self._position + len(view)]
        view[: len(piece)] = piece
        self._position += len(piece)
        return len(piece)

    def write(self, data: Any, /) -> int:
        """Write all of `data`. Raise `OSError` if the file system's write quota is used up."""
        self._check_open()
        if not self._may_write:
            raise io.UnsupportedOperation("not writable")
        piece = bytes(data)
        if isinstance(self._file, Sink):
            return len(piece)
        if self._appends:
            self._position = len(self._file.data)
        content = self._writable_content(max(self._position + len(piece), len(self._file.data)))
        content[self._position : self._position + len(piece)] = piece
        self._position += len(piece)
        return len(piece)

    def _writable_content(self, size: int) -> bytearray:
        """Return the content as a mutable copy of at least `size` bytes, charged to the quota."""
        data = self._file.data
        owned = isinstance(data, bytearray)
        self._table.files.charge(max(size - len(data), 0) + (0 if owned else len(data)))
        if not isinstance(data, bytearray):
            data = self._file.data = bytearray(data)
        if size > len(data):
            data.extend(bytes(size - len(data)))
        return data

    def seek(self, offset: int, whence: int = 0, /) -> int:
        self._check_open()
        start = {0: 0, 1: self._position, 2: len(self._file.data)}[whence]
        if start + offset < 0:
            raise os_error(errno.EINVAL)
        self._position = start + offset
        return self._position

    def truncate(self, size: int | None = None, /) -> int:
        self._check_open()
        if not self._may_write:
            raise io.UnsupportedOperation("not writable")
        size = self._position if size is None else size
        if size < 0 or isinstance(self._file, Sink):
            raise os_error(errno.EINVAL)
        if size == 0:
            self._table.files.empty(self._file)
        else:
            del self._writable_content(size)[size:]
        return size

    def close(self) -> None:
        if not self.closed:
            self._table.release(self._number)
            self._file.opened -= self._number >= 0
        super().close()


class OpenFiles:
    """A guest's file descriptor table. Descriptors 0, 1 and 2 are the standard streams."""

    def __init__(self, files: MemoryFiles) -> None:
        self.files = files
        self._open: dict[int, OpenFile] = {}

    def allocate(self, file: OpenFile) -> int:
        """Assign the lowest free descriptor to the file and return the descriptor."""
        number = next(n for n in range(3, 4 + len(self._open)) if n not in self._open)
        if number >= MAX_OPEN:
            raise os_error(errno.EMFILE)
        self._open[number] = file
        return number

    def release(self, number: int) -> None:
        self._open.pop(number, None)

    def at(self, number: int) -> OpenFile:
        """Return the open file for a descriptor. Raise `OSError` (EBADF) if there is none."""
        if number not in self._open:
            raise os_error(errno.EBADF)
        return self._open[number]

    def raw(self, path: Any, flags: int) -> OpenFile:
        """Open `path` with `os.open` flags and return the unbuffered file."""
        if flags & os.O_CREAT and os.fsdecode(path).endswith("/"):
            self.files.parent(path)
            raise os_error(errno.EISDIR, os.fsdecode(path))
        try:
            node: File | Folder = self.files.find(path)
        except FileNotFoundError:
            if not flags & os.O_CREAT:
                raise
            node = self.files.make_file(path)
        else:
            if flags & os.O_CREAT and flags & os.O_EXCL:
                raise os_error(errno.EEXIST, os.fsdecode(path))
        if isinstance(node, Folder):
            raise os_error(errno.EISDIR, os.fsdecode(path))
        if flags & os.O_TRUNC:
            self.files.empty(node)
        return OpenFile(self, node, path, flags)

    def open(
        self,
        file: Any,
        mode: str = "r",
        buffering: int = -1,
        encoding: str | None = None,
        errors: str | None = None,
        newline: str | None = None,
        closefd: bool = True,
        opener: Callable[[Any, int], int] | None = None,
    ) -> Any:
        """Open an in-memory file. This method replaces the built-in `open`."""
        kind, updating = _parse_mode(mode)
        if "b" in mode:
            _check_binary({"encoding": encoding, "errors": errors, "newline": newline})
        flags = _FLAGS[kind] | (os.O_RDWR if updating else _MODES[kind])
        if isinstance(file, int):
            raw = self.at(file)
        elif opener is not None:
            raw = self.at(opener(file, flags))
        else:
            raw = self.raw(os.fspath(file), flags)
        if "b" in mode:
            return raw if buffering == 0 else _buffered(raw)
        if buffering == 0:
            raise ValueError("can't have unbuffered text I/O")
        if is_guessed(mode, encoding, errors):
            encoding = raw.encoding()
        text = io.TextIOWrapper(_buffered(raw), encoding, errors, newline, buffering == 1)
        text.mode = mode  # type: ignore[misc]
        return text

    def open_code(self, path: str) -> Any:
        """Open a source file for the import system. This method replaces `io.open_code`."""
        return self.open(path, "rb")


def _parse_mode(mode: str) -> tuple[str, bool]:
    letters = set(mode)
    if letters - set("rwaxbt+") or len(letters) != len(mode):
        raise ValueError(f"invalid mode: {mode!r}")
    if {*"bt"} <= letters:
        raise ValueError("can't have text and binary mode at once")
    kind = letters & set(_MODES)
    if len(kind) != 1:
        raise ValueError("must have exactly one of create/read/write/append mode")
    return kind.pop(), "+" in letters


def _check_binary(options: dict[str, str | None]) -> None:
    for name, value in options.items():
        if value is not None:
            raise ValueError(f"binary mode doesn't take an {name} argument")


def _buffered(raw: OpenFile) -> Any:
    if raw.readable() and raw.writable():
        return io.BufferedRandom(raw)
    return io.BufferedReader(raw) if raw.readable() else io.BufferedWriter(raw)
