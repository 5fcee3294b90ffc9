"""Free space on the volumes that hold the site's data."""

from __future__ import annotations

import os
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from django.conf import settings

from pacman_engine.teams.upload.sizes import format_size
from tournament.core.files import store

MIN_FREE_BYTES = 1_000_000_000
MIN_FREE_INODES = 50_000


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
    """Return the distinct file systems that hold the site's data, except a MySQL server's."""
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
            left.append(f"{format_size(volume.free_bytes)} of {format_size(volume.total_bytes)}")
        if volume.free_inodes is not None and volume.free_inodes < MIN_FREE_INODES:
            left.append(f"{volume.free_inodes:,} inodes")
        if left:
            messages.append(f"The volume of {volume.path} has only {' and '.join(left)} free.")
    return messages
