"""Files that many hosts fetch travel compressed: once made, the copy lies beside the original."""

from __future__ import annotations

import gzip
import logging
import shutil
from functools import lru_cache
from pathlib import Path

from pymw_bridge.atomic_file import replacing

__all__ = ["SUFFIX", "compress", "compressed"]

_log = logging.getLogger(__name__)

SUFFIX = ".gz"
_LEAST = 65_536  # bytes of a file that is worth it
_LEVEL = 6  # the highest takes four times as long for one part in a hundred


@lru_cache(maxsize=1000)
def compress(path: Path) -> None:
    """Make the compressed copy of a file that never changes, unless it is there.

    Tried once by a process: where it cannot be kept, the original travels.
    """
    copy = _beside(path)
    try:
        if copy.exists() or path.stat().st_size < _LEAST:
            return
        with (
            path.open("rb") as original,
            replacing(copy, path.stat().st_mode & 0o777) as file,
            gzip.GzipFile("", "wb", _LEVEL, file, mtime=0) as packed,
        ):
            shutil.copyfileobj(original, packed, 1 << 20)
    except OSError as error:
        _log.warning(
            "could not compress %s, so it will be sent uncompressed: %s", path.name, error.strerror
        )


def compressed(path: Path) -> Path | None:
    """The compressed copy of a file, if there is one."""
    copy = _beside(path)
    return copy if copy.is_file() else None


def _beside(path: Path) -> Path:
    return path.with_name(path.name + SUFFIX)
