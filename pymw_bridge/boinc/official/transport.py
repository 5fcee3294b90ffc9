"""HTTP to a project's pages: connections that are kept, replies that are bounded."""

from __future__ import annotations

import http.client
import secrets
import threading
import time
from collections.abc import Sequence
from urllib.parse import urlencode, urlsplit

from pymw_bridge.boinc.official.replies import BrokenReply, NoServer, ServerAway

__all__ = ["Web"]

_PATIENCE = 60.0  # seconds; the server makes the rows of a whole batch before it answers
_IDLE = 2.0  # seconds after which a server may have closed a connection
_MOST_BYTES = 64 << 20


class Web:
    """The pages of one project. Thread-safe: each request has a connection of its own.

    Raises ServerAway when there is no answer, BrokenReply for status 500: then the server's program
    failed, and may have done what it was asked for.
    """

    def __init__(self, url: str) -> None:
        parts = urlsplit(url)
        if parts.scheme not in ("http", "https") or not parts.hostname or parts.query:
            raise ValueError(
                f"{url!r} is not a valid project URL (example: https://example.org/name/)"
            )
        self.url = url if url.endswith("/") else f"{url}/"
        self._path = urlsplit(self.url).path
        self._host, self._port = parts.hostname, parts.port
        self._secure = parts.scheme == "https"
        self._lock = threading.Lock()
        self._idle: list[tuple[http.client.HTTPConnection, float]] = []  # and since when

    def post(self, page: str, request: str, files: Sequence[tuple[str, bytes]] = ()) -> bytes:
        """Send a request, with files (name, content) in their order."""
        boundary = secrets.token_hex(16)
        parts = [_part(boundary, 'name="request"', request.encode())]
        for number, (name, content) in enumerate(files):
            parts.append(_part(boundary, f'name="file_{number}"; filename="{name}"', content))
        body = b"".join([*parts, f"--{boundary}--\r\n".encode()])
        kind = f"multipart/form-data; boundary={boundary}"
        return self._ask("POST", page, body, {"Content-Type": kind})

    def get(self, page: str, **query: object) -> bytes:
        """Fetch a page."""
        return self._ask("GET", f"{page}?{urlencode(query)}", None, {})

    def close(self) -> None:
        """Close all connections that wait for a request."""
        with self._lock:
            idle, self._idle = self._idle, []
        for connection, _ in idle:
            connection.close()

    def _ask(self, method: str, page: str, body: bytes | None, headers: dict[str, str]) -> bytes:
        connection = self._connection()
        try:
            connection.request(method, self._path + page, body, headers)
            reply = connection.getresponse()
            data = reply.read(_MOST_BYTES + 1)
        except (OSError, http.client.HTTPException) as error:
            connection.close()
            raise ServerAway(f"no response: {str(error) or type(error).__name__}") from error
        if len(data) > _MOST_BYTES:
            connection.close()
            raise BrokenReply(f"the server's reply is larger than {_MOST_BYTES} bytes")
        with self._lock:
            self._idle.append((connection, time.monotonic()))
        _check_status(reply, data)
        return data

    def _connection(self) -> http.client.HTTPConnection:
        while True:
            with self._lock:
                kept, used = self._idle.pop() if self._idle else (None, 0.0)
            if kept is None:
                kind = http.client.HTTPSConnection if self._secure else http.client.HTTPConnection
                return kind(self._host, self._port, timeout=_PATIENCE)
            if time.monotonic() - used < _IDLE:
                return kept
            kept.close()


def _part(boundary: str, disposition: str, content: bytes) -> bytes:
    head = f"--{boundary}\r\nContent-Disposition: form-data; {disposition}\r\n\r\n"
    return b"%s%s\r\n" % (head.encode(), content)


def _check_status(reply: http.client.HTTPResponse, data: bytes) -> None:
    if reply.status == http.client.OK:
        return
    if reply.status == http.client.INTERNAL_SERVER_ERROR:
        raise BrokenReply("internal server error (HTTP status 500)", data)
    if reply.status == http.client.NOT_FOUND:
        raise NoServer("page not found (HTTP status 404)")
    place = reply.getheader("Location")
    if place:
        raise ServerAway(f"the server redirects to {place[:200]}; use that URL instead")
    raise ServerAway(f"the server returned HTTP status {reply.status} ({reply.reason[:100]})")
