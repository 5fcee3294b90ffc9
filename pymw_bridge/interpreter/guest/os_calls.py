"""Replacements for the `os` functions that work on the guest's in-memory file system.

Functions that a guest does not need raise `OSError` (ENOSYS).
"""

from __future__ import annotations

import errno
import os
import stat as kinds
from collections.abc import Callable, Iterator
from typing import Any

from pymw_bridge.interpreter.guest.files import Link, MemoryFiles, os_error
from pymw_bridge.interpreter.guest.open_files import OpenFiles

UNSUPPORTED = [
    "closerange",
    "device_encoding",
    "dup",
    "fdatasync",
    "fpathconf",
    "get_blocking",
    "get_inheritable",
    "link",
    "pathconf",
    "posix_fadvise",
    "pread",
    "pwrite",
    "readinto",
    "set_blocking",
    "set_inheritable",
    "symlink",
]


class Entry:
    """Replacement for `os.DirEntry`, as yielded by `os.scandir`."""

    def __init__(self, system: System, folder: str, name: str) -> None:
        self._system = system
        self.name = name
        self.path = os.path.join(folder, name)

    def stat(self, *, follow_symlinks: bool = True) -> os.stat_result:
        status: os.stat_result = self._system.stat(self.path, follow_symlinks=follow_symlinks)
        return status

    def is_dir(self, *, follow_symlinks: bool = True) -> bool:
        return kinds.S_ISDIR(self.stat(follow_symlinks=follow_symlinks).st_mode)

    def is_file(self, *, follow_symlinks: bool = True) -> bool:
        return kinds.S_ISREG(self.stat(follow_symlinks=follow_symlinks).st_mode)

    def is_symlink(self) -> bool:
        return kinds.S_ISLNK(self.stat(follow_symlinks=False).st_mode)

    def is_junction(self) -> bool:
        return False

    def inode(self) -> int:
        return self.stat(follow_symlinks=False).st_ino

    def __fspath__(self) -> str:
        return self.path

    def __repr__(self) -> str:
        return f"<DirEntry {self.name!r}>"


class _Scan:
    """The iterator that `os.scandir` returns. It is also a context manager."""

    def __init__(self, entries: list[Entry]) -> None:
        self._entries = iter(entries)

    def __iter__(self) -> Iterator[Entry]:
        return self

    def __next__(self) -> Entry:
        return next(self._entries)

    def __enter__(self) -> _Scan:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    def close(self) -> None:
        """Do nothing, because the iterator holds no resources."""


class System:
    """Emulation of the `os` module. Each public method replaces the `os` function of that name."""

    def __init__(self, files: MemoryFiles, streams: Callable[[int, bytes], None]) -> None:
        self._files = files
        self._streams = streams
        self.opened = OpenFiles(files)

    def functions(self) -> dict[str, Callable[..., Any]]:
        own = {
            name: getattr(self, name)
            for name in dir(type(self))
            if not name.startswith("_") and name != "functions"
        }
        return {**dict.fromkeys(UNSUPPORTED, _unsupported), **own}

    def stat(self, path: Any, *, dir_fd: None = None, follow_symlinks: bool = True) -> Any:
        if isinstance(path, int):
            return self.fstat(path)
        return self._files.status(path) if follow_symlinks else self._files.status_of_entry(path)

    def lstat(self, path: Any, *, dir_fd: None = None) -> Any:
        return self._files.status_of_entry(path)

    def fstat(self, fd: int) -> os.stat_result:
        if fd in (0, 1, 2):
            return os.stat_result((kinds.S_IFCHR | 0o620, 1, 1, 1, 0, 0, 0, 0, 0, 0))
        return self.opened.at(fd).status()

    def listdir(self, path: Any = ".") -> list[Any]:
        """Emulate `os.listdir`, returning the names in sorted order."""
        names = self._files.names(path)
        return [os.fsencode(n) for n in names] if isinstance(path, bytes) else list(names)

    def scandir(self, path: Any = ".") -> _Scan:
        """Emulate `os.scandir`, yielding the entries in sorted order."""
        folder = os.fsdecode(path)
        return _Scan([Entry(self, folder, name) for name in self._files.names(path)])

    def mkdir(self, path: Any, mode: int = 0o777, *, dir_fd: None = None) -> None:
        self._files.make_folder(path)

    def rmdir(self, path: Any, *, dir_fd: None = None) -> None:
        self._files.remove_folder(path)

    def unlink(self, path: Any, *, dir_fd: None = None) -> None:
        self._files.remove(path)

    remove = unlink

    def rename(
        self, src: Any, dst: Any, *, src_dir_fd: None = None, dst_dir_fd: None = None
    ) -> None:
        self._files.rename(src, dst)

    replace = rename

    def readlink(self, path: Any, *, dir_fd: None = None) -> str:
        entry = self._files.entry(path)
        if isinstance(entry, Link):
            return entry.target
        raise os_error(errno.EINVAL, os.fsdecode(path))

    def access(self, path: Any, mode: int, **options: Any) -> bool:
        """Emulate `os.access`. Every existing path is accessible in every mode."""
        try:
            self._files.find(path)
        except OSError:
            return False
        return True

    def utime(self, path: Any, times: Any = None, **options: Any) -> None:
        """Emulate `os.utime`. Timestamps are fixed, so this only checks that the path exists."""
        self._files.find(path)

    def chmod(self, path: Any, mode: int, **options: Any) -> None:
        """Emulate `os.chmod`. Permissions are fixed, so this only checks that the path exists."""
        self._files.find(path)

    def chdir(self, path: Any) -> None:
        self._files.enter(path)

    def getcwd(self) -> str:
        return self._files.here

    def getcwdb(self) -> bytes:
        return os.fsencode(self._files.here)

    def open(self, path: Any, flags: int, mode: int = 0o777, *, dir_fd: None = None) -> int:
        return self.opened.raw(os.fspath(path), flags).fileno()

    def close(self, fd: int) -> None:
        if fd not in (0, 1, 2):
            self.opened.at(fd).close()

    def read(self, fd: int, length: int) -> bytes:
        """Emulate `os.read`. Standard input is always empty."""
        return b"" if fd == 0 else self.opened.at(fd).read(length) or b""

    def write(self, fd: int, data: Any) -> int:
        if fd in (1, 2):
            self._streams(fd, bytes(data))
            return len(bytes(data))
        return self.opened.at(fd).write(data)

    def lseek(self, fd: int, position: int, whence: int) -> int:
        return self.opened.at(fd).seek(position, whence)

    def fsync(self, fd: int) -> None:
        """Do nothing, because in-memory files need no flushing."""

    def ftruncate(self, fd: int, length: int) -> None:
        self.opened.at(fd).truncate(length)

    def truncate(self, path: Any, length: int) -> None:
        with self.opened.raw(path, os.O_WRONLY) as file:
            file.truncate(length)

    def isatty(self, fd: int) -> bool:
        return False

    def getpid(self) -> int:
        return 2

    def cpu_count(self) -> int:
        return 1

    def system(self, command: Any) -> int:
        """Return the shell's "command not found" status, because a guest cannot run programs."""
        return 127 << 8

    def umask(self, mask: int) -> int:
        return 0o022


def _unsupported(*arguments: Any, **options: Any) -> Any:
    raise os_error(errno.ENOSYS)
