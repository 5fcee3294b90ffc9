"""A minimal HTTP/1.1 client that keeps its connection alive like libcurl and uses little CPU."""

from __future__ import annotations

import asyncio
import re
from types import TracebackType

__all__ = ["Connection", "RequestFailed"]

_LENGTH = re.compile(rb"\r\ncontent-length: *(\d+)\r\n", re.IGNORECASE)
_CLOSING = re.compile(rb"\r\nconnection: *close\r\n", re.IGNORECASE)
_TIMEOUT = 300.0  # seconds to wait for a response


class RequestFailed(Exception):
    """Raised if there is no response, or if its status is not 200."""


class Connection:
    """A connection to a server that is opened on first use and reopened after it has
    been closed.
    """

    def __init__(self, host: str, port: int) -> None:
        self._address = (host, port)
        self._streams: tuple[asyncio.StreamReader, asyncio.StreamWriter] | None = None

    async def __aenter__(self) -> Connection:
        return self

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, _: TracebackType | None
    ) -> None:
        self._close()

    async def send(self, request: bytes) -> bytes:
        """Send a complete HTTP request and return the response body. Raises RequestFailed."""
        head, body = await self.exchange(request)
        if head[9:12] != b"200":
            raise RequestFailed(f"{head[:40]!r} {body[:200]!r}")
        return body

    async def exchange(self, request: bytes) -> tuple[bytes, bytes]:
        """Send a complete HTTP request and return the response's head and body, for any status."""
        try:
            async with asyncio.timeout(_TIMEOUT):
                return await self._send(request)
        except (OSError, EOFError, TimeoutError) as error:
            self._close()
            raise RequestFailed(f"{type(error).__name__}: {error}") from error

    async def _send(self, request: bytes) -> tuple[bytes, bytes]:
        if self._streams is None:
            self._streams = await asyncio.open_connection(*self._address)
        reader, writer = self._streams
        writer.write(request)
        head = await reader.readuntil(b"\r\n\r\n")
        length = _LENGTH.search(head)
        if length is None and head[9:12] != b"304":
            raise RequestFailed("the answer has no Content-Length")
        body = await reader.readexactly(int(length[1])) if length else b""
        if _CLOSING.search(head):
            self._close()
        return head, body

    def _close(self) -> None:
        streams, self._streams = self._streams, None
        if streams is not None:
            streams[1].close()
