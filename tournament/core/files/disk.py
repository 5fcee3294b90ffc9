"""Free space on the volumes that hold the site's data, and whether they can be written."""

from __future__ import annotations

import os
import tempfile
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from django.conf import settings

from pymw_bridge.atomic_file import TEMP_PREFIX
from tournament.core.failures.causes import NOT_MOUNTED, Cause, Kind, cause_of
from tournament.core.files import store

MIN_FREE_BYTES = 1_000_000_000
MIN_FREE_INODES = 50_000
_PROBE_BYTES = 1 << 16


@dataclass(frozen=True)
class Volume:
    """A file system. `name` is `data`, `store`, `images`, `database` or `backups`, after its use.

    `free_inodes` is None if the file system does not limit the number of files.
    """

    name: str
    path: Path
    free_bytes: int
    total_bytes: int
    free_inodes: int | None


def volumes() -> list[Volume]:
    """Return each file system that the site needs, once. A MySQL server's is not included."""
    places = {"data": Path(settings.VAR), "store": store.root(), "images": Path(settings.IMAGES)}
    database = settings.DATABASES["default"]
    if str(database["ENGINE"]).endswith("sqlite3"):
        places["database"] = Path(str(database["NAME"]))
    found: dict[int, Volume] = {}
    for name, path in places.items():
        with suppress(OSError):  # The path has not been created yet.
            if volume := _measure(name, path):
                found.setdefault(path.stat().st_dev, volume)
    return list(found.values())


def backup_volume() -> Volume | None:
    """Return the file system of `BACKUP_DIR`, if it is usable. The site works without it."""
    with suppress(OSError):
        return _measure("backups", settings.BACKUP_DIR) if settings.BACKUP_DIR else None
    return None


def _measure(name: str, path: Path) -> Volume | None:
    usage = os.statvfs(path)
    if not usage.f_blocks or usage.f_flag & os.ST_RDONLY:
        return None
    free, total = usage.f_bavail * usage.f_frsize, usage.f_blocks * usage.f_frsize
    return Volume(name, path, free, total, usage.f_favail if usage.f_files else None)


def low_space() -> list[str]:
    """Return one message for each volume that has too little space or too few inodes."""
    messages = []
    for volume in volumes():
        left = []
        if volume.free_bytes < MIN_FREE_BYTES:
            left.append(f"{size_text(volume.free_bytes)} of {size_text(volume.total_bytes)}")
        if volume.free_inodes is not None and volume.free_inodes < MIN_FREE_INODES:
            left.append(f"{volume.free_inodes:,} inodes")
        if left:
            messages.append(f"The volume of {volume.path} has only {' and '.join(left)} free.")
    return messages


def unwritable() -> list[Cause]:
    """Try to write to the file store and to the temporary folder, which every match needs."""
    return list(filter(None, (store_failure(), temporary_folder_failure())))


def store_failure() -> Cause | None:
    try:
        store.require_mounted()
    except OSError as error:
        if cause_of(error) == NOT_MOUNTED:
            return Cause(
                Kind.DISK,
                f"{NOT_MOUNTED.sentence} The file store, {store.root()}, had files and is now"
                f" empty. If they are lost, restore a backup, or delete {store.usage_marker()} to"
                " go on without them.",
            )
    return write_failure(store.root(), "the file store")


def temporary_folder_failure() -> Cause | None:
    try:
        return write_failure(Path(tempfile.gettempdir()), "the temporary folder")
    except FileNotFoundError:
        return Cause(Kind.DISK, "No temporary folder is writable. Check /tmp and TMPDIR.")


def write_failure(folder: Path, name: str) -> Cause | None:
    """A folder that does not exist yet is judged by its parent, because `doctor` may be root."""
    existing = next(one for one in (folder, *folder.parents) if os.path.exists(one))
    try:
        with tempfile.NamedTemporaryFile(dir=existing, prefix=TEMP_PREFIX) as file:
            file.write(bytes(_PROBE_BYTES))
            file.flush()
    except (
        FileNotFoundError
    ):  # A cleaner has just removed the file, which was written all the same.
        pass
    except OSError as error:
        cause = cause_of(error) or Cause(Kind.DISK, f"{error.strerror}.")
        return Cause(cause.kind, f"{cause.sentence} Nothing can be written to {name}, {folder}.")
    return None


def size_text(size: int) -> str:
    """Format a number of bytes in decimal units, such as `1.5 GB`."""
    for unit, factor in (("TB", 10**12), ("GB", 10**9), ("MB", 10**6)):
        if size >= factor:
            return f"{size / factor:.1f} {unit}"
    return f"{size / 1000:.0f} kB"
