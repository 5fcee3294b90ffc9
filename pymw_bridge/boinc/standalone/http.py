"""A threaded HTTP server for a standalone project, with limits on time and connections.

URLs contain keys and tokens, so the log records only the name of the route.
"""

from __future__ import annotations

import io
import logging
import socket
import threading
import time
from contextlib import suppress
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler
from socketserver import TCPServer, ThreadingMixIn
from typing import Any

from pymw_bridge.boinc.standalone.routes import Request, Response, Router

__all__ = ["ProjectServer", "Timeouts"]

_log = logging.getLogger(__name__)

_CHUNK = 1 << 16
_POLL_INTERVAL = 0.2  # seconds between checks for a shutdown request
_BODY_TIMEOUT = 600.0  # seconds; uploads have their own stricter limit


@dataclass(frozen=True, slots=True)
class Timeouts:
    """The server's timeouts in seconds, and its connection limit.

    - `idle` is the wait for the next request on a connection.
    - `head` is the time allowed for a request's headers.
    - `piece` is the time allowed for a single read or write.
    - `shutdown` is the time that running requests get when the server stops.
    - `connections` is the number of concurrent connections. Further connections wait.
    """

    idle: float = 15.0
    head: float = 20.0
    piece: float = 30.0
    shutdown: float = 5.0
    connections: int = 100


class ProjectServer(ThreadingMixIn, TCPServer):
    """HTTP server for a standalone project.

    Call `shutdown` to stop it, then `server_close` to close its connections.

    The constructor binds to `listen`, a (host, port) pair, and raises OSError if that fails.
    """

    allow_reuse_address = True
    request_queue_size = 128

    def __init__(
        self, listen: tuple[str, int], router: Router, timeouts: Timeouts | None = None
    ) -> None:
        timeouts = timeouts or Timeouts()
        self.router = router
        self.timeouts = timeouts
        self._free = threading.BoundedSemaphore(timeouts.connections)
        self._stopping = False
        self._open: set[socket.socket] = set()
        self._lock = threading.Lock()
        if ":" in listen[0]:
            self.address_family = socket.AF_INET6
        super().__init__(listen, _Connection)

    def process_request(self, request: Any, client_address: Any) -> None:
        """Wait until the connection limit allows another connection, then start a thread for it.

        Rejecting the connection instead would make the client back off for longer each time.
        """
        while not self._free.acquire(timeout=_POLL_INTERVAL):
            if self._stopping:
                self.shutdown_request(request)
                return
        with self._lock:
            self._open.add(request)
        super().process_request(request, client_address)

    def shutdown(self) -> None:
        """Stop `serve_forever`, even if it is waiting for a free connection slot."""
        self._stopping = True
        super().shutdown()

    def process_request_thread(self, request: Any, client_address: Any) -> None:
        """Serve one connection, then stop counting it towards the limit on open connections."""
        try:
            super().process_request_thread(request, client_address)
        finally:
            with self._lock:
                self._open.discard(request)
            self._free.release()

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Log a broken connection at debug level, because it is not a server error."""
        _log.debug("lost a connection from %s", client_address[0], exc_info=True)

    def server_close(self) -> None:
        """Stop listening, wait briefly for running requests, and close all connections."""
        self._shut(socket.SHUT_RD)
        timer = threading.Timer(self.timeouts.shutdown, self._shut, (socket.SHUT_RDWR,))
        timer.start()
        try:
            super().server_close()
        finally:
            timer.cancel()
            timer.join()

    def _shut(self, how: int) -> None:
        with self._lock:
            for connection in self._open:
                with suppress(OSError):
                    connection.shutdown(how)


class _Stream(io.RawIOBase):
    """A readable socket stream with a deadline, which is set by `allow`."""

    def __init__(self, connection: socket.socket, chunk_timeout: float) -> None:
        self._connection = connection
        self._chunk_timeout = chunk_timeout
        self._deadline = 0.0

    def allow(self, seconds: float) -> None:
        """Set the read deadline to `seconds` from now. Later reads raise TimeoutError."""
        self._deadline = time.monotonic() + seconds

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        """Read from the socket into `buffer`. Raises TimeoutError if the deadline passes."""
        left = self._deadline - time.monotonic()
        if left <= 0:
            raise TimeoutError("the client was too slow")
        self._connection.settimeout(min(left, self._chunk_timeout))
        got = self._connection.recv_into(buffer)
        self._connection.settimeout(self._chunk_timeout)
        return got


class _Connection(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True  # headers and body are written separately
    server: ProjectServer

    def setup(self) -> None:
        """Replace `rfile` with a stream that enforces the server's timeouts."""
        super().setup()
        self.connection.settimeout(self.server.timeouts.piece)
        self._stream = _Stream(self.connection, self.server.timeouts.piece)
        self.rfile.close()
        self.rfile = self._reader = io.BufferedReader(self._stream, _CHUNK)

    def handle_one_request(self) -> None:
        """Handle the next request, or close the connection if the client is idle or too slow."""
        try:
            self._stream.allow(self.server.timeouts.idle)
            if not self._reader.peek(1):
                self.close_connection = True
                return
            self._stream.allow(self.server.timeouts.head)
            super().handle_one_request()
        except TimeoutError:
            self.close_connection = True

    def do_GET(self) -> None:
        """Handle a GET, HEAD or POST request. The router checks that the method is allowed."""
        self._stream.allow(_BODY_TIMEOUT)
        body = _Body(self._reader, self.headers.get_all("Content-Length", []))
        if "Transfer-Encoding" in self.headers or body.length == -1:
            self.close_connection = True
            self._send(Response(411, b"A Content-Length header is required\n"))
            return
        try:
            response = self.server.router.answer(self._build_request(body))
        except Exception:
            _log.exception("error while handling a request")
            response = Response(500, b"Internal server error\n")
        if body.left:  # unread bytes would be parsed as the next request
            self.close_connection = True
        self._send(response)

    do_HEAD = do_POST = do_GET

    def _build_request(self, body: _Body) -> Request:
        return Request(
            self.command,
            self.path.partition("?")[0],
            body.read,
            body.length,
            self.headers.get("Range", ""),
            str(self.client_address[0]),
        )

    def _send(self, response: Response) -> None:
        self.send_response(response.status)
        self.send_header("Content-Type", response.kind)
        self.send_header("Content-Length", str(response.nbytes))
        for name, value in response.headers:
            self.send_header(name, value)
        if self.close_connection:
            self.send_header("Connection", "close")
        self.end_headers()
        if self.command != "HEAD":
            self._send_body(response)

    def _send_body(self, response: Response) -> None:
        if response.file is None:
            self.wfile.write(response.content)
            return
        with response.file.open("rb") as file:
            file.seek(response.start)
            left = response.nbytes
            while left and (chunk := file.read(min(left, _CHUNK))):
                self.wfile.write(chunk)
                left -= len(chunk)
        if left:  # the file has shrunk; closing the connection signals this to the client
            self.close_connection = True

    def log_request(self, code: Any = "-", size: Any = "-") -> None:
        """Log the client's IP address, the method, the route name and the status code."""
        route = self.server.router.route_name(getattr(self, "path", "").partition("?")[0])
        method = self.command if self.command in ("GET", "HEAD", "POST") else "?"
        _log.info("%s %s %s %s", self.client_address[0], method, route, int(code))

    def log_message(self, format: str, *args: Any) -> None:
        """Suppress the default log messages, whose URLs may contain secrets."""

    def version_string(self) -> str:
        return "PyMW"


class _Body:
    """Reads the body of one request, and never reads beyond its Content-Length."""

    def __init__(self, stream: io.BufferedReader[Any], lengths: list[str]) -> None:
        """Set `length` from Content-Length: None if missing, -1 if invalid or conflicting."""
        self._stream = stream
        self.length = _size(*set(lengths)) if lengths else None
        self.left = max(0, self.length or 0)

    def read(self, size: int) -> bytes:
        """Read at most `size` bytes. Return b"" at the end of the body."""
        chunk = self._stream.read1(min(size, self.left)) if self.left else b""
        self.left -= len(chunk)
        return chunk


def _size(text: str, *others: str) -> int:
    usable = text.isascii() and text.isdigit() and len(text) < 16
    return int(text) if usable and not others else -1
