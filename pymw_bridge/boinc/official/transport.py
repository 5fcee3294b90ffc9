"""HTTP transport to an official BOINC server, with persistent connections and a reply limit."""

from __future__ import annotations

import http.client
import secrets
import threading
import time
from collections.abc import Sequence
from urllib.parse import urlencode, urlsplit

from pymw_bridge.boinc.official.replies import BrokenReply, NoServer, ServerAway

__all__ = ["Transport"]

_TIMEOUT = 60.0  # seconds; the server inserts a whole batch before it replies
_IDLE_TIMEOUT = 2.0  # seconds after which the server may have closed an idle connection
_MAX_REPLY_BYTES = 64 << 20


class Transport:
    """HTTP client for one BOINC project. Thread-safe: concurrent requests use separate connections.

    Requests raise ServerAway if there is no response. They raise BrokenReply for HTTP status
    500, in which case the server may still have carried out the request.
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
        # (connection, time of last use)
        self._idle: list[tuple[http.client.HTTPConnection, float]] = []

    def post(self, page: str, request: str, files: Sequence[tuple[str, bytes]] = ()) -> bytes:
        """POST an XML request with optional (name, content) files, and return the response body."""
        boundary = secrets.token_hex(16)
        parts = [_part(boundary, 'name="request"', request.encode())]
        for number, (name, content) in enumerate(files):
            parts.append(_part(boundary, f'name="file_{number}"; filename="{name}"', content))
        body = b"".join([*parts, f"--{boundary}--\r\n".encode()])
        kind = f"multipart/form-data; boundary={boundary}"
        return self._request("POST", page, body, {"Content-Type": kind})

    def get(self, page: str, **query: object) -> bytes:
        return self._request("GET", f"{page}?{urlencode(query)}", None, {})

    def close(self) -> None:
        with self._lock:
            idle, self._idle = self._idle, []
        for connection, _ in idle:
            connection.close()

    def _request(
        self, method: str, page: str, body: bytes | None, headers: dict[str, str]
    ) -> bytes:
        connection = self._connection()
        try:
            connection.request(method, self._path + page, body, headers)
            reply = connection.getresponse()
            data = reply.read(_MAX_REPLY_BYTES + 1)
        except (OSError, http.client.HTTPException) as error:
            connection.close()
            raise ServerAway(f"no response: {str(error) or type(error).__name__}") from error
        if len(data) > _MAX_REPLY_BYTES:
            connection.close()
            raise BrokenReply(f"the server's reply is larger than {_MAX_REPLY_BYTES} bytes")
        with self._lock:
            self._idle.append((connection, time.monotonic()))
        _check_status(reply, data)
        return data

    def _connection(self) -> http.client.HTTPConnection:
        while True:
            with self._lock:
                idle, used = self._idle.pop() if self._idle else (None, 0.0)
            if idle is None:
                kind = http.client.HTTPSConnection if self._secure else http.client.HTTPConnection
                return kind(self._host, self._port, timeout=_TIMEOUT)
            if time.monotonic() - used < _IDLE_TIMEOUT:
                return idle
            idle.close()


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
    location = reply.getheader("Location")
    if location:
        raise ServerAway(f"the server redirects to {location[:200]}; use that URL instead")
    raise ServerAway(f"the server returned HTTP status {reply.status} ({reply.reason[:100]})")
