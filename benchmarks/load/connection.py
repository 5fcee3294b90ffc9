"""A minimal HTTP/1.1 client that keeps its connection alive like libcurl and uses little CPU."""

from __future__ import annotations

import asyncio
import re
import socket
import ssl
from time import monotonic
from types import TracebackType

__all__ = ["Connection", "RequestFailed"]

_LENGTH = re.compile(rb"\r\ncontent-length: *(\d+)\r\n", re.IGNORECASE)
_CLOSING = re.compile(rb"\r\nconnection: *close\r\n", re.IGNORECASE)
_TIMEOUT = 300.0  # seconds to wait for a response
_SLOW_BUFFER = 65_536


class RequestFailed(Exception):
    """Raised if there is no response, or if its status is not 200."""


class Connection:
    """A connection that is opened on first use, and again after the server has closed it.

    With `bytes_per_second`, it reads bodies no faster than that, as over a slow line.
    """

    def __init__(
        self, host: str, port: int, tls: ssl.SSLContext | None = None, bytes_per_second: float = 0
    ) -> None:
        self._address, self._tls, self._rate = (host, port), tls, bytes_per_second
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
        if self._streams is None or self._streams[0].at_eof():
            self._close()
            self._streams = await asyncio.open_connection(*self._address, ssl=self._tls)
            if self._rate:  # Otherwise, the kernel would take half of a download at once.
                line = self._streams[1].get_extra_info("socket")
                line.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, _SLOW_BUFFER)
        reader, writer = self._streams
        writer.write(request)
        head = await reader.readuntil(b"\r\n\r\n")
        length = _LENGTH.search(head)
        if length is None and head[9:12] != b"304":
            raise RequestFailed("the answer has no Content-Length")
        body = await self._body(reader, int(length[1])) if length else b""
        if _CLOSING.search(head):
            self._close()
        return head, body

    async def _body(self, reader: asyncio.StreamReader, length: int) -> bytes:
        if not self._rate:
            return await reader.readexactly(length)
        began, parts = monotonic(), []
        for start in range(0, length, _SLOW_BUFFER):
            await asyncio.sleep(began + start / self._rate - monotonic())
            parts.append(await reader.readexactly(min(_SLOW_BUFFER, length - start)))
        return b"".join(parts)

    def _close(self) -> None:
        streams, self._streams = self._streams, None
        if streams is not None:
            streams[1].close()
