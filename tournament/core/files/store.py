"""Content-addressed file store, in which each file is named by the SHA-256 digest of its content.

A file is stored as it is, or gzipped with the suffix `.gz`, or in both forms. The digest is always
that of the uncompressed content. Writes are atomic, so concurrent or killed writers never leave a
partial file visible. Only the site's own system user can read the store.

A file's modification time is the last time that it was stored. `delete` spares recent files,
because the row that refers to such a file may not have been committed yet.

The store never loses its folders. If the folders are missing although the store was once used, its
volume is not mounted. Reading and writing then raise OSError, because new files would be hidden
once the volume is back.
"""

from __future__ import annotations

import contextlib
import errno
import fcntl
import gzip
import hashlib
import os
import re
import time
import zlib
from collections.abc import Iterator
from pathlib import Path

from django.conf import settings

from pymw_bridge.atomic_file import TEMP_PREFIX, write_atomically

SUFFIX = ".gz"  # The volunteer code gives its gzipped copies of stored files the same suffix.
_STALE_AFTER = 3600.0  # seconds; no write takes an hour
_NAME = re.compile(r"[0-9a-f]{64}")
_FOLDER_NAME = re.compile(r"[0-9a-f]{2}")
_FILE_NAME = re.compile(rf"([0-9a-f]{{62}})(?:{re.escape(SUFFIX)})?")
_DAMAGED = (gzip.BadGzipFile, EOFError, zlib.error)
# The lock file is inside the store, so that machines that share the store share the lock too.
_LOCK_FILE = "deletion.lock"

_last_absent: dict[Path, float] = {}


class Missing(Exception):
    """The store has no file with the requested digest."""


class DeletionBlocked(Exception):
    """A backup, a restore or another pruning run is using the store."""


def root() -> Path:
    return Path(settings.VAR, "store")


def usage_marker() -> Path:
    """Return the path of a file outside the store that shows that the store once had files."""
    return Path(settings.VAR, "store.used")


def note_usage() -> None:
    if not usage_marker().exists() and folders():
        usage_marker().touch(0o600)


def require_mounted() -> None:
    if usage_marker().exists() and not any(root().glob("[0-9a-f][0-9a-f]")):
        _last_absent[root()] = time.monotonic()
        raise OSError(errno.ENODEV, "The file store is empty or not mounted", str(root()))


def was_absent_within(seconds: float) -> bool:
    """Return True if this process has found the store not mounted in the last `seconds`."""
    return root() in _last_absent and time.monotonic() - _last_absent[root()] <= seconds


def put(data: bytes, *, compress: bool = False) -> str:
    """Store `data` and return its SHA-256 hex digest. The same data is stored only once.

    Pass `compress` for JSON. `path` does not work for a compressed file.
    """
    name = hashlib.sha256(data).hexdigest()
    plain, packed = _forms(name)
    if not touch(name) or not (compress or plain.exists()):
        if not plain.parent.is_dir():
            require_mounted()
            plain.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        for left in abandoned_files(plain.parent):
            left.unlink(missing_ok=True)
        if compress:
            write_atomically(packed, gzip.compress(data, compresslevel=6, mtime=0))
        else:
            write_atomically(plain, data)
        touch(name)
    return name


def touch(sha256: str) -> bool:
    """Protect a file from deletion as if it had just been stored. Return False if it is missing."""
    is_stored = False
    for form in _forms(sha256):
        with contextlib.suppress(FileNotFoundError), _locked(form, fcntl.LOCK_SH):
            _set_time(form)  # by name, which fails if `delete` had the lock first
            is_stored = True
    return is_stored


def get(sha256: str) -> bytes:
    """Return the uncompressed content of the stored file with this digest. Raises Missing."""
    plain, packed = _forms(sha256)
    with contextlib.suppress(FileNotFoundError):
        return plain.read_bytes()
    try:
        return gzip.decompress(packed.read_bytes())
    except FileNotFoundError:
        require_mounted()
        raise Missing(f"file {sha256} is missing from the store") from None
    except _DAMAGED as error:
        raise Missing(f"file {sha256} in the store is damaged") from error


def path(sha256: str) -> Path:
    """Return the path of an uncompressed file, for reading only. Raises Missing."""
    target = _forms(sha256)[0]
    if not target.is_file():
        require_mounted()
        raise Missing(f"file {sha256} is missing from the store")
    return target


def paths(sha256: str) -> list[Path]:
    """Return the paths of the file's uncompressed and gzipped copies, whichever exist."""
    return [form for form in _forms(sha256) if form.is_file()]


def has(sha256: str) -> bool:
    """Return True if the store has a file with this digest. An empty digest gives False."""
    is_stored = bool(sha256) and any(form.is_file() for form in _forms(sha256))
    if sha256 and not is_stored:
        require_mounted()
    return is_stored


def names() -> set[str]:
    """Return the digests of all stored files. This only lists directories, so it is fast."""
    return {name for name, _ in _entries()}


def files() -> Iterator[tuple[str, Path]]:
    """Yield the digest and path of every stored file, once for each form in which it is stored."""
    return ((name, Path(entry.path)) for name, entry in _entries())


def is_intact(sha256: str, file: Path) -> bool:
    """Return True if `file`, which is gzipped if its name ends in `.gz`, has this digest."""
    try:
        with gzip.open(file) if file.suffix == SUFFIX else file.open("rb") as content:
            digest = hashlib.sha256()
            while chunk := content.read(1 << 20):
                digest.update(chunk)
    except (FileNotFoundError, *_DAMAGED):
        return False
    return digest.hexdigest() == sha256


def folders() -> list[Path]:
    return sorted(one for one in root().glob("??") if _FOLDER_NAME.fullmatch(one.name))


def abandoned_files(folder: Path) -> Iterator[Path]:
    """Yield the old temporary files that killed writers left in `folder`."""
    for left in folder.glob(f"{TEMP_PREFIX}*"):
        with contextlib.suppress(FileNotFoundError):
            if left.is_file() and left.stat().st_mtime < time.time() - _STALE_AFTER:
                yield left


def deletion_blocked() -> contextlib.AbstractContextManager[None]:
    """Stop every process from deleting stored files. Waits for a running deletion to end."""
    return _locked(_lock_file(), fcntl.LOCK_SH)


@contextlib.contextmanager
def deleting() -> Iterator[None]:
    """Hold the exclusive right to call `delete`. Raises DeletionBlocked instead of waiting."""
    with contextlib.ExitStack() as stack:
        try:
            stack.enter_context(_locked(_lock_file(), fcntl.LOCK_EX | fcntl.LOCK_NB))
        except BlockingIOError:
            raise DeletionBlocked from None
        yield


def delete(sha256: str, *, stored_by: float) -> bool:
    """Delete a file unless it was stored after the time `stored_by`. Return True if it is gone.

    Call this inside `deleting`. `stored_by` must be earlier than the caller's check that no
    database row uses the file.
    """
    for form in paths(sha256):
        with contextlib.suppress(FileNotFoundError), _locked(form, fcntl.LOCK_EX):
            if form.stat().st_mtime > stored_by:
                return False
            form.unlink()
    return True


def _forms(name: str) -> tuple[Path, Path]:
    """Return the paths of the uncompressed and the compressed file."""
    if not _NAME.fullmatch(name):
        raise Missing(f"{name!r} is not a hexadecimal SHA-256 hash")
    folder = root() / name[:2]
    return folder / name[2:], folder / (name[2:] + SUFFIX)


def _set_time(file: Path) -> None:
    """Set the mtime from this machine's clock, as for database rows. A file server's may differ."""
    now = time.time()
    try:
        os.utime(file, (now, now))
    except PermissionError:  # Some shared folders show every file as another user's.
        os.utime(file)


def _entries() -> Iterator[tuple[str, os.DirEntry[str]]]:
    for folder in filter(Path.is_dir, folders()):
        for entry in list(os.scandir(folder)):
            if (match := _FILE_NAME.fullmatch(entry.name)) and entry.is_file():
                yield folder.name + match[1], entry


def _lock_file() -> Path:
    file = root() / _LOCK_FILE
    if not file.exists():
        root().mkdir(mode=0o700, parents=True, exist_ok=True)
        os.close(os.open(file, os.O_WRONLY | os.O_CREAT | os.O_NOFOLLOW, 0o600))
        if os.geteuid() == 0:  # A backup that root runs must not lock the site out of its store.
            owner = root().parent.stat()
            with contextlib.suppress(PermissionError):
                for created in (file, root()):
                    os.chown(created, owner.st_uid, owner.st_gid, follow_symlinks=False)
    return file


@contextlib.contextmanager
def _locked(file: Path, operation: int) -> Iterator[None]:
    """Hold a lock on an existing file. The system releases the lock if this process dies."""
    # NFS grants an exclusive lock only on a file that is open for writing.
    with file.open("r+b" if operation & fcntl.LOCK_EX else "rb") as opened:
        fcntl.flock(opened, operation)
        try:
            yield
        finally:
            fcntl.flock(opened, fcntl.LOCK_UN)  # A forked child may still have the file open.
