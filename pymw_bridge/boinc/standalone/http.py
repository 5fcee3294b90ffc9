"""A small web server for a stand-alone project: a thread a connection, and limits on all of it.

Nothing of an address but which kind it is gets into the log: addresses carry keys and tokens.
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

from pymw_bridge.boinc.standalone.routes import Addresses, Answer, Question

__all__ = ["Patience", "ProjectServer"]

_log = logging.getLogger(__name__)

_CHUNK = 1 << 16
_LOOK_UP = 0.2  # seconds between two looks at whether the server is to stop
_FOR_A_BODY = 600.0  # seconds; uploads have a stricter limit of their own


@dataclass(frozen=True, slots=True)
class Patience:
    """How long a server waits, in seconds: for a further request on a connection, for the head of
    one, for any single piece to come or go, for requests under way when it stops; and how many
    connections it serves at a time: further ones wait until there is room."""

    idle: float = 15.0
    head: float = 20.0
    piece: float = 30.0
    farewell: float = 5.0
    connections: int = 100


class ProjectServer(ThreadingMixIn, TCPServer):
    """Serves a project's addresses until `shutdown`; then `server_close` ends all connections.

    Listens at once, at `listen` = (host, port). OSError if that cannot be had.
    """

    allow_reuse_address = True
    request_queue_size = 128

    def __init__(
        self, listen: tuple[str, int], addresses: Addresses, patience: Patience | None = None
    ) -> None:
        patience = patience or Patience()
        self.addresses = addresses
        self.patience = patience
        self._free = threading.BoundedSemaphore(patience.connections)
        self._stopping = False
        self._open: set[socket.socket] = set()
        self._lock = threading.Lock()
        if ":" in listen[0]:
            self.address_family = socket.AF_INET6
        super().__init__(listen, _Connection)

    def process_request(self, request: Any, client_address: Any) -> None:
        """Begin a thread for a connection as soon as there is room for one more.

        Whoever was turned away instead would come back after a longer time each time.
        """
        while not self._free.acquire(timeout=_LOOK_UP):
            if self._stopping:
                self.shutdown_request(request)
                return
        with self._lock:
            self._open.add(request)
        super().process_request(request, client_address)

    def shutdown(self) -> None:
        """End `serve_forever`, whoever waits."""
        self._stopping = True
        super().shutdown()

    def process_request_thread(self, request: Any, client_address: Any) -> None:
        """Serve one connection to its end."""
        try:
            super().process_request_thread(request, client_address)
        finally:
            with self._lock:
                self._open.discard(request)
            self._free.release()

    def handle_error(self, request: Any, client_address: Any) -> None:
        """A connection broke, which is the client's business."""
        _log.debug("lost a connection from %s", client_address[0], exc_info=True)

    def server_close(self) -> None:
        """Stop listening, let requests under way end if they do soon, close all connections."""
        self._shut(socket.SHUT_RD)
        impatient = threading.Timer(self.patience.farewell, self._shut, (socket.SHUT_RDWR,))
        impatient.start()
        try:
            super().server_close()
        finally:
            impatient.cancel()
            impatient.join()

    def _shut(self, how: int) -> None:
        with self._lock:
            for connection in self._open:
                with suppress(OSError):
                    connection.shutdown(how)


class _Stream(io.RawIOBase):
    """What a client sends, read for a limited time: `allow` says how long from now on."""

    def __init__(self, connection: socket.socket, piece: float) -> None:
        self._connection = connection
        self._piece = piece
        self._until = 0.0

    def allow(self, seconds: float) -> None:
        """Read for so many seconds; TimeoutError afterwards."""
        self._until = time.monotonic() + seconds

    def readable(self) -> bool:
        """Always."""
        return True

    def readinto(self, buffer: Any) -> int:
        """Wait for some bytes, not longer than is allowed."""
        left = self._until - time.monotonic()
        if left <= 0:
            raise TimeoutError("the client was too slow")
        self._connection.settimeout(min(left, self._piece))
        got = self._connection.recv_into(buffer)
        self._connection.settimeout(self._piece)
        return got


class _Connection(BaseHTTPRequestHandler):
    """One connection and all requests on it."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True  # head and body go in two writes
    server: ProjectServer

    def setup(self) -> None:
        """Put our own patience between the socket and the reader of heads."""
        super().setup()
        self.connection.settimeout(self.server.patience.piece)
        self._stream = _Stream(self.connection, self.server.patience.piece)
        self.rfile.close()
        self.rfile = self._reader = io.BufferedReader(self._stream, _CHUNK)

    def handle_one_request(self) -> None:
        """Wait for a request, then give its head so much time; a slow client is just cut off."""
        try:
            self._stream.allow(self.server.patience.idle)
            if not self._reader.peek(1):
                self.close_connection = True
                return
            self._stream.allow(self.server.patience.head)
            super().handle_one_request()
        except TimeoutError:
            self.close_connection = True

    def do_GET(self) -> None:
        """Any request; `Addresses` knows which methods an address has."""
        self._stream.allow(_FOR_A_BODY)
        body = _Body(self._reader, self.headers.get_all("Content-Length", []))
        if "Transfer-Encoding" in self.headers or body.length == -1:
            self.close_connection = True
            self._send(Answer(411, b"A Content-Length header is required\n"))
            return
        try:
            answer = self.server.addresses.answer(self._question(body))
        except Exception:
            _log.exception("error while handling a request")
            answer = Answer(500, b"Internal server error\n")
        if body.left:  # what is not read would be taken for the next request
            self.close_connection = True
        self._send(answer)

    do_HEAD = do_POST = do_GET

    def _question(self, body: _Body) -> Question:
        return Question(
            self.command,
            self.path.partition("?")[0],
            body.read,
            body.length,
            self.headers.get("Range", ""),
            str(self.client_address[0]),
        )

    def _send(self, answer: Answer) -> None:
        self.send_response(answer.status)
        self.send_header("Content-Type", answer.kind)
        self.send_header("Content-Length", str(answer.nbytes))
        for name, value in answer.headers:
            self.send_header(name, value)
        if self.close_connection:
            self.send_header("Connection", "close")
        self.end_headers()
        if self.command != "HEAD":
            self._send_body(answer)

    def _send_body(self, answer: Answer) -> None:
        if answer.file is None:
            self.wfile.write(answer.content)
            return
        with answer.file.open("rb") as file:
            file.seek(answer.start)
            left = answer.nbytes
            while left and (piece := file.read(min(left, _CHUNK))):
                self.wfile.write(piece)
                left -= len(piece)
        if left:  # the file has become shorter; the client must notice
            self.close_connection = True

    def log_request(self, code: Any = "-", size: Any = "-") -> None:
        """Log who got which status for which kind of address."""
        place = self.server.addresses.place(getattr(self, "path", "").partition("?")[0])
        method = self.command if self.command in ("GET", "HEAD", "POST") else "?"
        _log.info("%s %s %s %s", self.client_address[0], method, place, int(code))

    def log_message(self, format: str, *args: Any) -> None:
        """The library's own words quote requests: they are not written down."""

    def version_string(self) -> str:
        """What this server says it is."""
        return "PyMW"


class _Body:
    """The body of one request, and no byte of the next."""

    def __init__(self, stream: io.BufferedReader[Any], lengths: list[str]) -> None:
        """`length` is None if no header says it, -1 if that makes no sense or they disagree."""
        self._stream = stream
        self.length = _size(*set(lengths)) if lengths else None
        self.left = max(0, self.length or 0)

    def read(self, most: int) -> bytes:
        """Some of it, at most so many bytes; b"" at its end."""
        piece = self._stream.read1(min(most, self.left)) if self.left else b""
        self.left -= len(piece)
        return piece


def _size(text: str, *others: str) -> int:
    usable = text.isascii() and text.isdigit() and len(text) < 16
    return int(text) if usable and not others else -1
