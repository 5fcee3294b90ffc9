"""A worker's cache of files from masters, keyed by SHA-256 so that each file is fetched once."""

from __future__ import annotations

import hashlib
import os
import threading
import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from pymw_bridge.atomic_file import write_atomically
from pymw_bridge.child.workdir import ensure_directory
from pymw_bridge.interpreter.images import Image, ImageStore

__all__ = ["FileCache", "Gone"]

Fetch = Callable[[str], bytes]
Alive = Callable[[], None]
_HEARTBEAT_INTERVAL = 2.0  # Seconds between heartbeats while waiting for another thread's download.
_MAX_ATTEMPTS = 2
_MAX_IDLE_SECONDS = 3600.0  # Seconds after its last use at which a data file is deleted.


class Gone(Exception):
    """The master does not have the requested file, or the content does not match its hash."""


class FileCache:
    """Thread-safe cache that stores data files in `folder` and runtime images in `images`.

    The methods call `fetch(sha256)` to download a missing file. While a thread waits for another
    thread to download the same file, it calls `alive()` periodically. `alive` may raise to abort
    the wait.
    """

    def __init__(self, folder: Path, images: ImageStore) -> None:
        self._folder = folder
        self._images = images
        self._locks: defaultdict[str, threading.Lock] = defaultdict(threading.Lock)

    def file(self, sha256: str, fetch: Fetch, alive: Alive) -> Path:
        """Return the local path of the data file with this hash, downloading it if necessary."""
        path = self._folder / sha256
        with self._locked(sha256, alive):
            ensure_directory(self._folder)
            if path.is_file():
                os.utime(path)
                return path
            write_atomically(path, _fetch_verified(sha256, fetch))
        self._evict_unused()
        return path

    def image(self, sha256: str, fetch: Fetch, alive: Alive) -> Image:
        """Return the runtime image with this hash, downloading it if necessary."""
        with self._locked(sha256, alive):
            return self._images.get(sha256) or self._images.keep(_fetch_verified(sha256, fetch))

    def stored_image(self, sha256: str) -> Image | None:
        return self._images.get(sha256)

    def _evict_unused(self) -> None:
        for path in self._folder.iterdir():
            lock = self._locks.get(path.name)  # A partially written file has no lock.
            if lock is not None and lock.acquire(blocking=False):
                try:
                    if path.is_file() and path.stat().st_mtime < time.time() - _MAX_IDLE_SECONDS:
                        path.unlink()
                finally:
                    lock.release()

    @contextmanager
    def _locked(self, sha256: str, alive: Alive) -> Iterator[None]:
        lock = self._locks[sha256]
        while not lock.acquire(timeout=_HEARTBEAT_INTERVAL):
            alive()
        try:
            yield
        finally:
            lock.release()


def _fetch_verified(sha256: str, fetch: Fetch) -> bytes:
    for _ in range(_MAX_ATTEMPTS):
        data = fetch(sha256)
        if hashlib.sha256(data).hexdigest() == sha256:
            return data
    raise Gone(f"a file was corrupted in transfer or changed on the master's machine: {sha256}")
