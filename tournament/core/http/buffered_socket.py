"""A client's socket that keeps the part of a response that the client is not ready for."""

from __future__ import annotations

import os
import socket
from collections import deque
from contextlib import suppress
from typing import Any, BinaryIO, NamedTuple

MAX_BUFFERED = 262_144
"""Bytes in memory beyond which the next write waits for the client."""
SMALL_FILE = 65_536
"""Size up to which a file is sent together with the headers."""


class _FilePart(NamedTuple):
    file: BinaryIO
    offset: int
    length: int


class BufferedSocket(socket.socket):
    """A socket whose writes return at once, so that another thread can wait for a slow client.

    The owner must call `flush` if `send_what_fits` leaves something unsent. Reading and shutting
    down flush first, so neither side ever waits for data that is still here.
    """

    def __init__(self, plain: socket.socket) -> None:
        super().__init__(plain.family, plain.type, plain.proto, plain.detach())
        self._unsent: deque[memoryview | _FilePart] = deque()
        self._buffered = 0

    @property
    def has_unsent(self) -> bool:
        return bool(self._unsent)

    def sendall(self, data: Any, flags: int = 0, /) -> None:
        if self._buffered > MAX_BUFFERED:
            self.flush()
        last = self._unsent[-1] if self._unsent else None
        if isinstance(last, memoryview) and len(last) + len(data) <= 2 * SMALL_FILE:
            self._unsent[-1] = memoryview(b"".join((last, data)))  # one packet, one system call
        else:
            self._unsent.append(memoryview(bytes(data)))
        self._buffered += len(data)

    def sendfile(self, file: Any, offset: int = 0, count: int | None = None) -> int:
        """Queue a file. Send it now if it is large and already deleted, to free its disk space."""
        status = os.fstat(file.fileno())
        length = min(status.st_size - offset, count or status.st_size)
        if length <= SMALL_FILE:
            self.sendall(os.pread(file.fileno(), length, offset))
        elif status.st_nlink:
            own = open(os.dup(file.fileno()), "rb", buffering=0)  # noqa: SIM115 - `flush` closes it
            self._unsent.append(_FilePart(own, offset, length))
        else:
            self.flush()
            return super().sendfile(file, offset, count)
        return length

    def send_what_fits(self) -> None:
        """Send as much as the kernel accepts without blocking, usually the whole response."""
        if self._unsent and isinstance(first := self._unsent[0], memoryview):
            if self.gettimeout():
                self.setblocking(False)
            with suppress(BlockingIOError):
                sent = self.send(first, socket.MSG_DONTWAIT)
                self._buffered -= sent
                self._unsent[0] = first[sent:]
                if sent == len(first):
                    self._unsent.popleft()

    def flush(self) -> None:
        """Send everything. The socket's timeout limits each wait for the client, not the total."""
        try:
            while self._unsent:
                part = self._unsent[0]
                if isinstance(part, _FilePart):
                    with part.file:
                        super().sendfile(*part)
                else:
                    while part:
                        part = part[self.send(part) :]
                self._unsent.popleft()
        finally:
            self._discard()

    def recv(self, size: int, flags: int = 0, /) -> bytes:
        if self._unsent:
            self.flush()
        return super().recv(size, flags)

    def shutdown(self, how: int, /) -> None:
        self.flush()
        super().shutdown(how)

    def close(self) -> None:
        self._discard()
        super().close()

    def _discard(self) -> None:
        for part in self._unsent:
            if isinstance(part, _FilePart):
                part.file.close()
        self._unsent.clear()
        self._buffered = 0
