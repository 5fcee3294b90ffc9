"""Files of masters on a worker's machine, by their SHA-256: each is fetched once."""

from __future__ import annotations

import hashlib
import os
import threading
import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from pymw_bridge.atomic_file import write_whole
from pymw_bridge.interpreter.images import Image, ImageStore

__all__ = ["FileCache", "Gone"]

Fetch = Callable[[str], bytes]
Alive = Callable[[], None]
_TURN = 2.0  # seconds between signs of life of who waits for another to fetch a file
_ATTEMPTS = 2
_KEPT = 3600.0  # seconds after its last use that a data file is removed


class Gone(Exception):
    """The master has not the file any more, or another one under its name."""


class FileCache:
    """Keeps data files in `folder`, and images in the store of this machine. Thread-safe.

    `fetch` brings the content of a file that is not here yet. Who has to wait for another that
    fetches it calls `alive` meanwhile, which may raise.
    """

    def __init__(self, folder: Path, images: ImageStore) -> None:
        self._folder = folder
        self._images = images
        self._locks: defaultdict[str, threading.Lock] = defaultdict(threading.Lock)

    def file(self, sha256: str, fetch: Fetch, alive: Alive) -> Path:
        """Where a data file lies."""
        path = self._folder / sha256
        with self._turn(sha256, alive):
            if path.is_file():
                os.utime(path)
                return path
            self._folder.mkdir(mode=0o700, parents=True, exist_ok=True)
            write_whole(path, _fetched(sha256, fetch))
        self._tidy()
        return path

    def image(self, sha256: str, fetch: Fetch, alive: Alive) -> Image:
        """A runtime image."""
        with self._turn(sha256, alive):
            return self._images.get(sha256) or self._images.keep(_fetched(sha256, fetch))

    def _tidy(self) -> None:
        """Remove what has not been used for long."""
        for path in self._folder.iterdir():
            lock = self._locks.get(path.name)  # an unfinished file has none
            if lock is not None and lock.acquire(blocking=False):
                try:
                    if path.is_file() and path.stat().st_mtime < time.time() - _KEPT:
                        path.unlink()
                finally:
                    lock.release()

    @contextmanager
    def _turn(self, sha256: str, alive: Alive) -> Iterator[None]:
        lock = self._locks[sha256]
        while not lock.acquire(timeout=_TURN):
            alive()
        try:
            yield
        finally:
            lock.release()


def _fetched(sha256: str, fetch: Fetch) -> bytes:
    for _ in range(_ATTEMPTS):
        data = fetch(sha256)
        if hashlib.sha256(data).hexdigest() == sha256:
            return data
    raise Gone(f"a file was corrupted in transfer or changed on the master's machine: {sha256}")
