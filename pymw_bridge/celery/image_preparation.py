"""Downloading and compiling a runtime image on a worker, outside any task.

This takes minutes on a slow machine. Inside a task, the work would count against the task's time
limit and be lost if the task was cancelled.
"""

from __future__ import annotations

import logging
import math
import threading
import time
from concurrent.futures import CancelledError
from contextlib import suppress
from pathlib import Path

from pymw_bridge.celery.file_cache import Fetch, FileCache, Gone
from pymw_bridge.errors import CodecError, TaskException
from pymw_bridge.interpreter import wasm
from pymw_bridge.interpreter.images import Image
from pymw_bridge.master import Master
from pymw_bridge.task import Task

__all__ = ["ImagePreparation", "compile_image"]

_log = logging.getLogger(__name__)

_COMPILE = f"{__name__}:compile_image"
_RETRY_SECONDS = 600.0


def compile_image(sha256: str, path: str) -> None:
    wasm.prepare(Image(sha256, Path(path)))


class ImagePreparation:
    """Downloads one runtime image at a time, and compiles it as a task of the local master `pymw`.

    If either step fails, or the machine code cannot be cached, that image is not retried for a
    while. Tasks then compile the image themselves, or report the error to their master.
    """

    def __init__(self, cache: FileCache, pymw: Master) -> None:
        self._cache, self._pymw = cache, pymw
        self._lock = threading.Lock()
        self._failed_at: dict[str, float] = {}
        self._compiling: Task | None = None
        self._is_leaving = False

    def is_needed(self, sha256: str) -> bool:
        has_failed = time.monotonic() - self._failed_at.get(sha256, -math.inf) < _RETRY_SECONDS
        return not (has_failed or self._is_ready(sha256))

    def prepare(self, sha256: str, fetch: Fetch) -> None:
        with self._lock:
            if not self.is_needed(sha256):
                return
            _log.info("preparing the runtime image %s", sha256[:12])
            with suppress(OSError, Gone, CodecError, TaskException, CancelledError):
                image = self._cache.image(sha256, fetch, lambda: None)
                self._compiling = self._pymw.submit_task(_COMPILE, (sha256, str(image.path)))
                if self._is_leaving:
                    self._compiling.cancel()
                self._compiling.result()
            if not self._is_ready(sha256):
                self._failed_at[sha256] = time.monotonic()

    def leave(self) -> None:
        self._is_leaving = True
        if self._compiling:
            self._compiling.cancel()

    def _is_ready(self, sha256: str) -> bool:
        image = self._cache.stored_image(sha256)
        return image is not None and wasm.is_compiled(image)
