"""The guest's in-memory file system, which has no access to the host's files.

Mounted files can be read. Writes go to an overlay of limited size, which is discarded with the
guest. Directory listings are sorted and timestamps are fixed, so a program sees the same file
system on every machine.
"""

from __future__ import annotations

import errno
import os
import posixpath
import stat as kinds

OVERLAY_BYTES = 16_000_000
MAX_ENTRIES = 5_000
MAX_DEPTH = 60
MAX_LINKS = 40  # Symbolic links per path lookup, as on Linux.
FIXED_TIME = 1_700_000_000
_TIMES = (FIXED_TIME,) * 3
_EXACT_TIMES = {
    **dict.fromkeys(("st_atime", "st_mtime", "st_ctime"), float(FIXED_TIME)),
    **dict.fromkeys(("st_atime_ns", "st_mtime_ns", "st_ctime_ns"), FIXED_TIME * 10**9),
    "st_blksize": 4096,
    "st_blocks": 0,
    "st_rdev": 0,
}
_DOTS = ("", ".", "..")
_ENTRY_BYTES = 200  # Overlay space charged per entry, so that empty files are not free.
_Path = str | bytes | os.PathLike[str]


def os_error(number: int, path: str | None = None) -> OSError:
    return OSError(number, os.strerror(number), path)


class File:
    """A regular file. Its content is shared, immutable bytes until the first write copies it."""

    def __init__(self, data: bytes | bytearray, number: int) -> None:
        self.data = data
        self.number = number
        self.opened = 0  # The number of open handles.


class Sink(File):
    """A device such as `/dev/null`, which discards all writes and always reads as empty."""


class Link:
    """A symbolic link. Only set-up code can create links, and sandboxed code cannot."""

    def __init__(self, target: str, number: int) -> None:
        self.target = target
        self.number = number


class Folder:
    def __init__(self, number: int) -> None:
        self.entries: dict[str, File | Folder | Link] = {}
        self.number = number


class MemoryFiles:
    """An in-memory file system: the directory tree, the working directory and the write quota."""

    def __init__(self, limit: int = OVERLAY_BYTES) -> None:
        self._numbers = 1
        self.root = Folder(1)
        self.here = "/"
        self.left = self._limit = limit
        self.entries_left = MAX_ENTRIES

    # -- paths -----------------------------------------------------------------------------------

    def absolute(self, path: _Path) -> str:
        """Return the normalised absolute path. Raise `FileNotFoundError` for an empty path."""
        text = os.fsdecode(path)
        if not text:
            raise os_error(errno.ENOENT, text)
        if "\0" in text:
            raise ValueError("embedded null byte")
        return "/" + posixpath.normpath(posixpath.join(self.here, text)).lstrip("/")

    def find(self, path: _Path) -> File | Folder:
        """Return the file or folder at `path`, following symbolic links.

        Raises `FileNotFoundError` or `NotADirectoryError` if the path does not exist.
        """
        ancestors: list[File | Folder] = [self.root]
        steps, links = self._parts(path)[::-1], 0
        while steps:
            name, node = steps.pop(), ancestors[-1]
            if not isinstance(node, Folder):
                raise os_error(errno.ENOTDIR, os.fsdecode(path))
            if name == "..":
                del ancestors[max(len(ancestors) - 1, 1) :]
            elif name != ".":
                entry = self._entry(node, name, path)
                if not isinstance(entry, Link):
                    ancestors.append(entry)
                    continue
                links += 1
                if links > MAX_LINKS:
                    raise os_error(errno.ELOOP, os.fsdecode(path))
                steps += entry.target.split("/")[::-1]
        return ancestors[-1]

    def entry(self, path: _Path) -> File | Folder | Link:
        """Return the entry at `path` without following a symbolic link in the last component."""
        if self._parts(path)[-1:] not in ([], ["."], [".."]):
            folder, name = self.parent(path)
            found = folder.entries.get(name)
            if isinstance(found, Link):
                return found
        return self.find(path)

    def _parts(self, path: _Path) -> list[str]:
        """Return the components of the absolute path. A trailing slash adds a "." component."""
        self.absolute(path)
        text = posixpath.join(self.here, os.fsdecode(path))
        parts = [part for part in text.split("/") if part]
        return [*parts, "."] if text.endswith("/") else parts

    def _entry(self, folder: Folder, name: str, path: _Path) -> File | Folder | Link:
        found = folder.entries.get(name)
        if found is None:
            raise os_error(errno.ENOENT, os.fsdecode(path))
        return found

    def folder(self, path: _Path) -> Folder:
        """Return the folder at `path`. Raise `NotADirectoryError` if the path is a file."""
        node = self.find(path)
        if not isinstance(node, Folder):
            raise os_error(errno.ENOTDIR, os.fsdecode(path))
        return node

    def parent(self, path: _Path) -> tuple[Folder, str]:
        """Return the folder that contains `path`, and the last component of the path."""
        self.absolute(path)
        directory, name = posixpath.split(os.fsdecode(path).rstrip("/"))
        try:
            folder = self.folder(directory or ".")
        except OSError as error:  # Report the requested path, not its parent.
            raise os_error(error.errno or errno.ENOENT, os.fsdecode(path)) from None
        if name in _DOTS:
            raise os_error(errno.EBUSY, os.fsdecode(path))
        return folder, name

    # -- creating --------------------------------------------------------------------------------

    def mount(self, path: str, data: bytes) -> None:
        """Add a file and any missing parent folders, without counting them against the quota."""
        self._put(path, File(data, self._number()))

    def mount_sink(self, path: str) -> None:
        self._put(path, Sink(b"", self._number()))

    def link(self, target: str, path: str) -> None:
        """Add a symbolic link at `path`. `target` is relative to the folder containing the link."""
        self._put(path, Link(target, self._number()))

    def _put(self, path: str, file: File | Link) -> None:
        node = self.root
        *folders, name = self.absolute(path).strip("/").split("/")
        for part in folders:
            entry = node.entries.setdefault(part, Folder(0))
            if not isinstance(entry, Folder):
                raise os_error(errno.ENOTDIR, path)
            entry.number = entry.number or self._number()
            node = entry
        node.entries[name] = file

    def make_file(self, path: _Path) -> File:
        folder, name = self.parent(path)
        self._charge_entry(path)
        file = File(b"", self._number())
        folder.entries[name] = file
        return file

    def make_folder(self, path: _Path) -> None:
        """Create an empty folder. Raise `FileExistsError` if the path exists."""
        if posixpath.basename(os.fsdecode(path).rstrip("/")) in _DOTS:
            self.find(path)
            raise os_error(errno.EEXIST, os.fsdecode(path))
        folder, name = self.parent(path)
        if name in folder.entries:
            raise os_error(errno.EEXIST, os.fsdecode(path))
        if self.absolute(path).count("/") > MAX_DEPTH:
            raise os_error(errno.ENAMETOOLONG, os.fsdecode(path))
        self._charge_entry(path)
        folder.entries[name] = Folder(self._number())

    def _charge_entry(self, path: _Path) -> None:
        if len(posixpath.basename(os.fsdecode(path))) > 255:
            raise os_error(errno.ENAMETOOLONG, os.fsdecode(path))
        if self.entries_left < 1:
            raise os_error(errno.ENOSPC, os.fsdecode(path))
        self.charge(_ENTRY_BYTES)
        self.entries_left -= 1

    def _number(self) -> int:
        self._numbers += 1
        return self._numbers

    def charge(self, size: int) -> None:
        """Deduct `size` bytes from the write quota, or raise `OSError` (ENOSPC)."""
        if size > self.left:
            raise os_error(errno.ENOSPC)
        self.left -= size

    def empty(self, file: File) -> None:
        """Truncate the file to zero bytes and return its space to the write quota."""
        if isinstance(file.data, bytearray):
            self._refund(len(file.data))
        file.data = b""

    def _refund(self, size: int) -> None:
        self.left = min(self.left + size, self._limit)

    def _release_entry(self, node: File | Folder | Link) -> None:
        """Return a deleted entry's space to the quota. An open file's content stays charged."""
        self.entries_left = min(self.entries_left + 1, MAX_ENTRIES)
        self._refund(_ENTRY_BYTES)
        if isinstance(node, File) and not node.opened:
            self.empty(node)

    # -- removing and moving ---------------------------------------------------------------------

    def remove(self, path: _Path) -> None:
        if isinstance(self.entry(path), Folder):
            raise os_error(errno.EISDIR, os.fsdecode(path))
        folder, name = self.parent(path)
        self._release_entry(folder.entries.pop(name))

    def remove_folder(self, path: _Path) -> None:
        if self.folder(path).entries:
            raise os_error(errno.ENOTEMPTY, os.fsdecode(path))
        folder, name = self.parent(path)
        self._release_entry(folder.entries.pop(name))

    def rename(self, source: _Path, target: _Path) -> None:
        """Move a file or folder, replacing an existing target as `os.rename` does."""
        old, old_name = self.parent(source)
        new, new_name = self.parent(target)
        node = self.entry(source)
        present = new.entries.get(new_name)
        if isinstance(node, File) and os.fsdecode(target).endswith("/"):
            raise os_error(errno.ENOTDIR, os.fsdecode(target))
        if present is node:
            return
        if isinstance(node, Folder) and _contains(node, new):
            raise os_error(errno.EINVAL, os.fsdecode(target))
        if isinstance(present, Folder) and _contains(present, old):
            raise os_error(errno.ENOTEMPTY, os.fsdecode(target))
        if present is not None:
            _check_replaced(present, node, os.fsdecode(target))
            self._release_entry(present)
        del old.entries[old_name]
        new.entries[new_name] = node

    # -- inspecting ------------------------------------------------------------------------------

    def names(self, path: _Path = ".") -> list[str]:
        return sorted(self.folder(path).entries)

    def status(self, path: _Path) -> os.stat_result:
        """Return the `os.stat` result for `path`. Only the type, size and inode number vary."""
        return status_of(self.find(path))

    def status_of_entry(self, path: _Path) -> os.stat_result:
        """Return the `os.lstat` result for `path`, which describes a symbolic link itself."""
        return status_of(self.entry(path))

    def enter(self, path: _Path) -> None:
        """Change the working directory."""
        self.folder(path)
        self.here = self.absolute(path)


def _contains(folder: Folder, other: Folder) -> bool:
    inner = (entry for entry in folder.entries.values() if isinstance(entry, Folder))
    return folder is other or any(_contains(entry, other) for entry in inner)


def _check_replaced(present: File | Folder | Link, new: File | Folder | Link, path: str) -> None:
    if isinstance(present, Folder):
        if not isinstance(new, Folder):
            raise os_error(errno.EISDIR, path)
        if present.entries:
            raise os_error(errno.ENOTEMPTY, path)
    elif isinstance(new, Folder):
        raise os_error(errno.ENOTDIR, path)


def status_of(node: File | Folder | Link) -> os.stat_result:
    size, links = 0, 1
    if isinstance(node, Folder):
        mode, links = kinds.S_IFDIR | 0o755, 2
    elif isinstance(node, Link):
        mode, size = kinds.S_IFLNK | 0o777, len(node.target)
    else:
        mode = kinds.S_IFCHR | 0o666 if isinstance(node, Sink) else kinds.S_IFREG | 0o644
        size = len(node.data)
    return os.stat_result((mode, node.number, 1, links, 0, 0, size, *_TIMES), _EXACT_TIMES)
