"""The files and folders of a download as a tree, whether they are on disk or in an archive."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import IO

from pacman_engine.teams.upload.errors import ArchiveError, quote_name
from pacman_engine.teams.upload.junk import is_attachment, is_junk_folder, without_junk
from pacman_engine.teams.upload.safe_paths import path_traversal_error
from pacman_engine.teams.upload.unzip import Member
from tournament.classroom.submission_downloads.decoding import DownloadDecoder

ARCHIVE_SUFFIX = re.compile(r"\.(zip|tgz|tar|tar(-[\w-]+)?\.gz)$", re.IGNORECASE)
UNSUPPORTED_ARCHIVE_SUFFIX = re.compile(r"\.(rar|7z|tar\.(bz2|xz|zst))$", re.IGNORECASE)
SOURCE_SUFFIX = re.compile(r"\.pyw?(\.txt)?$", re.IGNORECASE)
_PEEK_BYTES = 2_000_000
_MAX_NAME = 300  # No file system allows longer names, but a zip file does.


@dataclass(frozen=True)
class DownloadFile(Member):
    """A file of a submission. `location` is its original path in the download."""

    location: str = ""
    entry: Entry = field(kw_only=True, compare=False, repr=False)


@dataclass(slots=True, eq=False)
class Entry:
    """A file or folder. Only a file has `open`, or a `fault` that says why it cannot be read.

    `is_searched` is True for an archive that has already been searched for submissions.
    `own_decoder` is set at the top of a download, and at the top of each archive in it.
    """

    name: str
    parent: Entry | None = None
    size: int = 0
    open: Callable[[], IO[bytes]] | None = None
    fault: ArchiveError | None = None
    is_repository: bool = False
    is_searched: bool = False
    own_decoder: DownloadDecoder | None = field(default=None, repr=False)
    _children: dict[str, Entry] | None = field(default=None, repr=False)

    @property
    def decoder(self) -> DownloadDecoder:
        """The decoder of the download or archive that contains the entry."""
        return self.own_decoder or (self.parent.decoder if self.parent else DownloadDecoder())

    @property
    def is_folder(self) -> bool:
        return self.open is None and self.fault is None

    @property
    def is_archive(self) -> bool:
        return not self.is_folder and ARCHIVE_SUFFIX.search(self.name) is not None

    @property
    def is_source(self) -> bool:
        return not self.is_folder and SOURCE_SUFFIX.search(self.name) is not None

    @property
    def stem(self) -> str:
        """The name without the extension of an archive or a Python file."""
        for suffix in (ARCHIVE_SUFFIX, UNSUPPORTED_ARCHIVE_SUFFIX, SOURCE_SUFFIX):
            if (found := suffix.search(self.name)) and (
                not self.is_folder or suffix is ARCHIVE_SUFFIX
            ):
                return self.name[: found.start()]
        return self.name

    @property
    def path(self) -> str:
        """The location for display, starting with the name of the download."""
        name = printable(self.name)
        return f"{self.parent.path}/{name}" if self.parent else name

    @property
    def children(self) -> list[Entry]:
        return [child for _, child in sorted((self._children or {}).items())]

    @property
    def has_siblings(self) -> bool:
        """True if the entry's folder has another folder, archive or Python file."""
        siblings = (self.parent._children or {}).values() if self.parent else ()
        return any(
            one.name != self.name and (one.is_folder or one.is_archive or one.is_source)
            for one in siblings
        )

    def add(self, path: str, file: Entry | None, max_depth: int) -> None:
        """Add a file at a relative path, or a folder if `file` is None. Junk is left out."""
        parts = unicodedata.normalize("NFC", path).replace("\\", "/").split("/")
        parts = [_shortened(part) for part in parts if part not in ("", ".")]
        if ".." in parts:
            parts = [*parts[: parts.index("..")][:max_depth], _shortened(path).replace("/", "\\")]
            file = Entry("", fault=path_traversal_error(path))
        elif len(parts) > max_depth:
            parts = parts[:max_depth]
            file = Entry("", fault=too_deep_error(path, max_depth))
        folder = self
        for part in parts[:-1] if file else parts:
            if (child := folder._subfolder(part)) is None:
                return
            folder = child
        if file and parts:
            folder._add_file(parts[-1], file)

    def _subfolder(self, name: str) -> Entry | None:
        self._children = children = self._children or {}
        if f"{name}/" not in children:
            self.is_repository |= name == ".git"
            if is_junk_folder(name, ()):
                return None
            children[f"{name}/"] = Entry(name, self)
            self.decoder.require(name)
        return children[f"{name}/"]

    def _add_file(self, name: str, file: Entry) -> None:
        self._children = children = self._children or {}
        self.is_repository |= name == ".git"
        if name in children and not file.fault:
            file.fault = ArchiveError("duplicate", f"{quote_name(name)} is in the archive twice.")
        if without_junk([name]):
            file.name, file.parent = name, self
            children[name] = file
            if not name.isascii() and (file.is_archive or not is_attachment(name)):
                self.decoder.require(name)

    def read(self) -> bytes:
        """Return a file's contents. The caller must check `size` first."""
        if self.fault or self.open is None:
            raise self.fault or unreadable_error(self.name)
        try:
            with self.open() as stream:
                data = stream.read(self.size + 1)
        except Exception as error:  # Each decompressor has its own exceptions.
            raise unreadable_error(self.name, error) from error
        if len(data) != self.size:
            raise unreadable_error(self.name)
        return data

    def members(self, name: str = "") -> Iterator[DownloadFile]:
        """Yield the files in this folder with relative paths, or this entry if it is a file.

        If `name` is given, it replaces the file's name or is put before the folder's paths.
        """
        if not self.is_folder:
            path = name or self.name
            yield DownloadFile(path, self.size, self.read, self.fault, self.path, entry=self)
        for child in self.children:
            yield from child.members(f"{name}/{child.name}" if name else child.name)


def _shortened(name: str) -> str:
    """Limit the length of a name, which keeps pattern matching on it fast."""
    half = _MAX_NAME // 2
    return name if len(name) <= _MAX_NAME else f"{name[:half]}…{name[-half:]}"


def peek(file: Entry | Member, limit: int = _PEEK_BYTES) -> bytes:
    """Return a file's contents, or b"" if the file is unreadable or larger than `limit`."""
    try:
        return b"" if file.fault or file.size > limit else file.read()
    except ArchiveError:
        return b""


def printable(text: str) -> str:
    """Replace control characters, so that untrusted text is safe to print in a terminal."""
    if text.isprintable():
        return text
    return "".join(c if c.isprintable() else " " if c.isspace() else "\ufffd" for c in text)


def unreadable_error(name: str, cause: Exception | None = None) -> ArchiveError:
    detail = getattr(cause, "strerror", None) or "the file is damaged"
    return ArchiveError("damaged", f"{quote_name(name)} cannot be read: {detail}.")


def special_file_error(name: str) -> ArchiveError:
    return ArchiveError("special", f"{quote_name(name)} is not a regular file.")


def too_deep_error(path: str, max_depth: int) -> ArchiveError:
    return ArchiveError(
        "depth", f"{quote_name(path)} exceeds the limit of {max_depth} levels of folders."
    )
