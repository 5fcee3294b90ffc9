"""The disk space that a nightly backup needs, and the checks that keep some free for the site."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from django.conf import settings
from django.db import connection

from pacman_engine.teams.upload.sizes import format_size
from tournament.core.files import disk, runtime_images, store
from tournament.core.files.backup_status import space_needed
from tournament.processes.backup import tables
from tournament.processes.backup.archive import BackupError

ADVICE = "Enlarge the disk, or delete old backups and lower BACKUP_KEEP."
_PER_FILE = 1300  # a tar header, padding, and two copies of the checksum
_MARGIN = 1.1
_DATABASE_SIZE = {
    "sqlite": "SELECT page_count * page_size FROM pragma_page_count, pragma_page_size",
    "mysql": "SELECT SUM(data_length) FROM information_schema.tables "
    "WHERE table_schema = DATABASE()",
}


def estimate() -> int:
    """Return a generous estimate of the size of a backup, without reading any stored file.

    The database's own size covers both the compressed rows and their temporary copy.
    """
    size = int(tables.run(_DATABASE_SIZE[connection.vendor])[0][0] or 0)
    for path in _files():
        with suppress(OSError):
            size += path.stat().st_size + _PER_FILE
    return int(size * _MARGIN)


def _files() -> Iterator[Path]:
    yield from (path for _, path in store.files())
    yield from (image.path for image in runtime_images.store().all())
    yield from Path(settings.VAR, "boinc").rglob("*")


def require(folder: Path, size: int) -> None:
    free = shutil.disk_usage(folder).free
    if free < space_needed(size):
        raise BackupError(
            f"The backup needs about {format_size(size)}, and {format_size(disk.MIN_FREE_BYTES)} "
            f"must stay free for the site, but the disk of {folder} has only {format_size(free)} "
            f"free. {ADVICE}"
        )


def require_reserve(folder: Path) -> None:
    """Raise BackupError if free space has fallen below `MIN_FREE_BYTES` during a backup."""
    if shutil.disk_usage(folder).free < space_needed(0):
        raise BackupError(
            f"The backup was stopped, because the disk of {folder} had less than "
            f"{format_size(disk.MIN_FREE_BYTES)} free. {ADVICE}"
        )
