"""The guest's standard streams. Output is sent to the host line by line."""

from __future__ import annotations

import io
from collections.abc import Callable
from typing import Any

_CHUNK_SIZE = 32 * 1024


class HostStream(io.RawIOBase):
    """Raw output stream that sends its bytes out of the sandbox."""

    closed = False  # `print` reads it for every argument, and the inherited property is slow.

    def __init__(self, number: int, write: Callable[[int, str], None]) -> None:
        self._number = number
        self._write = write

    def writable(self) -> bool:
        return True

    def close(self) -> None:
        super().close()
        self.closed = True

    def fileno(self) -> int:
        return self._number

    def write(self, data: Any, /) -> int:
        """Send up to `_CHUNK_SIZE` bytes. The `BufferedWriter` calls again with the rest."""
        piece = str(data[:_CHUNK_SIZE], "latin-1")
        self._write(self._number, piece)
        return len(piece)


def text_stream(number: int, write: Callable[[int, str], None]) -> io.TextIOWrapper:
    """Return a line-buffered text stream for use as `sys.stdout` (1) or `sys.stderr` (2)."""
    raw = io.BufferedWriter(HostStream(number, write), _CHUNK_SIZE)
    return io.TextIOWrapper(raw, "utf-8", "backslashreplace", "\n", line_buffering=True)


def empty_input() -> io.TextIOWrapper:
    return io.TextIOWrapper(io.BytesIO(), "utf-8")
