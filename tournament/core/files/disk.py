"""Free space on the volumes that hold the site's data."""

from __future__ import annotations

import os
from dataclasses import dataclass
from pathlib import Path

from django.conf import settings

from tournament.core.files import store

MIN_FREE_BYTES = 1_000_000_000
MIN_FREE_INODES = 50_000


@dataclass(frozen=True)
class Volume:
    """A file system. `name` is `data`, `store`, `images` or `database`, after its first use.

    `free_inodes` is None if the file system does not limit the number of files.
    """

    name: str
    path: Path
    free_bytes: int
    total_bytes: int
    free_inodes: int | None


def volumes() -> list[Volume]:
    """Return each file system that the site writes to, once. A MySQL server's is not included."""
    places = {"data": Path(settings.VAR), "store": store.root(), "images": Path(settings.IMAGES)}
    database = settings.DATABASES["default"]
    if str(database["ENGINE"]).endswith("sqlite3"):
        places["database"] = Path(str(database["NAME"]))
    found: dict[int, Volume] = {}
    for name, path in places.items():
        try:
            device, usage = path.stat().st_dev, os.statvfs(path)
        except OSError:  # The path has not been created yet.
            continue
        if usage.f_blocks and not usage.f_flag & os.ST_RDONLY:
            free, total = usage.f_bavail * usage.f_frsize, usage.f_blocks * usage.f_frsize
            inodes = usage.f_favail if usage.f_files else None
            found.setdefault(device, Volume(name, path, free, total, inodes))
    return list(found.values())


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


def size_text(size: int) -> str:
    """Format a number of bytes in decimal units, such as `1.5 GB`."""
    for unit, factor in (("TB", 10**12), ("GB", 10**9), ("MB", 10**6)):
        if size >= factor:
            return f"{size / factor:.1f} {unit}"
    return f"{size / 1000:.0f} kB"
