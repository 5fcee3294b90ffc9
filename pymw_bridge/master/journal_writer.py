"""Batched journal writes, so that results that arrive together share one fsync."""

from __future__ import annotations

import logging
import queue
import threading
from collections.abc import Callable

from pymw_bridge.journal import Entry, Journal

__all__ = ["JournalWriter"]

_log = logging.getLogger(__name__)

_Item = tuple[Entry, Callable[[], None]]


class JournalWriter:
    """A background thread that saves results to the journal, and then runs a callback for each."""

    def __init__(self, journal: Journal) -> None:
        self._journal = journal
        self._items: queue.SimpleQueue[_Item | None] = queue.SimpleQueue()
        self._thread = threading.Thread(target=self._run, name="pymw-journal", daemon=True)
        self._thread.start()

    def put(self, entry: Entry, callback: Callable[[], None]) -> None:
        """Queue `entry` for writing, and call `callback` afterwards even if the write fails."""
        self._items.put((entry, callback))

    def close(self) -> None:
        self._items.put(None)
        self._thread.join()

    def _run(self) -> None:
        running = True
        while running:
            batch, running = self._collect()
            try:
                self._journal.record([entry for entry, _ in batch])
            except Exception:
                # The results are still valid. A later run will just have to compute them again.
                _log.exception("%d results could not be written to the journal", len(batch))
            for _, callback in batch:
                callback()

    def _collect(self) -> tuple[list[_Item], bool]:
        batch: list[_Item] = []
        item = self._items.get()
        while item is not None:
            batch.append(item)
            try:
                item = self._items.get_nowait()
            except queue.Empty:
                return batch, True
        return batch, False
