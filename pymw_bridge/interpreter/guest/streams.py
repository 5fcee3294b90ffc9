"""The guest's standard streams. Output is sent to the host line by line."""

from __future__ import annotations

import io
from collections.abc import Callable
from typing import Any

_CHUNK_SIZE = 32 * 1024


class HostStream(io.RawIOBase):
    """Raw output stream that passes its bytes to `write(number, text)` as Latin-1 text."""

    def __init__(self, number: int, write: Callable[[int, str], None]) -> None:
        self._number = number
        self._write = write

    def writable(self) -> bool:
        return True

    def fileno(self) -> int:
        return self._number

    def write(self, data: Any, /) -> int:
        """Send at most one chunk and return its length. The buffered writer sends the rest."""
        piece = bytes(data[:_CHUNK_SIZE])
        self._write(self._number, piece.decode("latin-1"))
        return len(piece)


def text_stream(number: int, write: Callable[[int, str], None]) -> io.TextIOWrapper:
    """Return a line-buffered text stream for use as `sys.stdout` (1) or `sys.stderr` (2)."""
    raw = io.BufferedWriter(HostStream(number, write), _CHUNK_SIZE)
    return io.TextIOWrapper(raw, "utf-8", "backslashreplace", "\n", line_buffering=True)


def empty_input() -> io.TextIOWrapper:
    """Return an empty text stream for use as `sys.stdin`."""
    return io.TextIOWrapper(io.BytesIO(), "utf-8")
