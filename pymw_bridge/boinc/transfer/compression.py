"""Gzipped copies of files that many hosts download. Each copy is stored next to its original."""

from __future__ import annotations

import gzip
import logging
import shutil
from functools import lru_cache
from pathlib import Path

from pymw_bridge.atomic_file import open_atomic

__all__ = ["SUFFIX", "compress", "compressed_copy"]

_log = logging.getLogger(__name__)

SUFFIX = ".gz"
_MIN_BYTES = 65_536  # smaller files are not compressed
_LEVEL = 6  # the highest level takes four times as long and saves only 1%


@lru_cache(maxsize=1000)
def compress(path: Path) -> None:
    """Create the gzipped copy of an immutable file, unless the copy exists or the file is small.

    If the copy cannot be written, the original file is served. Calls are cached by path, so a
    process does not retry a file after a failure.
    """
    copy = _gzip_path(path)
    try:
        if copy.exists() or path.stat().st_size < _MIN_BYTES:
            return
        with (
            path.open("rb") as original,
            open_atomic(copy, path.stat().st_mode & 0o777) as file,
            gzip.GzipFile("", "wb", _LEVEL, file, mtime=0) as packed,
        ):
            shutil.copyfileobj(original, packed, 1 << 20)
    except OSError as error:
        _log.warning(
            "could not compress %s, so it will be sent uncompressed: %s", path.name, error.strerror
        )


def compressed_copy(path: Path) -> Path | None:
    copy = _gzip_path(path)
    return copy if copy.is_file() else None


def _gzip_path(path: Path) -> Path:
    return path.with_name(path.name + SUFFIX)
