"""The gunicorn worker class that serves the site's pages."""

from __future__ import annotations

import gc
import selectors
import socket
import time
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from typing import Any

from django.conf import settings
from gunicorn import util
from gunicorn.arbiter import Arbiter
from gunicorn.workers.gthread import ThreadWorker

from tournament.core import cpu_affinity
from tournament.core.http.arrival_time import track_arrival
from tournament.core.http.buffered_socket import BufferedSocket

MAX_SLOW_CLIENTS = 1000
"""Responses that are sent to slow clients at once. Further ones wait for their turn."""
FIRST_REQUEST_TIMEOUT = 10.0
STATIC_FILE_THREADS = 2
"""More threads would take turns with pages more often, and delay them."""
SEND_TIMEOUT = 120.0
"""Seconds in which a client must make room for more, which can mean reading over a megabyte."""
_MAX_STATIC_REQUEST = 8192


class WebWorker(ThreadWorker):  # type: ignore[misc]  # gunicorn has no types
    """A threaded worker in which slow clients block neither the main loop nor request threads.

    Gunicorn's own worker blocks a request's thread until the first bytes arrive and while it sends
    the response. It also blocks the main loop until the client closes the connection.

    The overridden methods are not gunicorn's public API. `test_library_internals.py` fails when
    they change.
    """

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self.core = cpu_affinity.least_used_core([one.core for one in Arbiter.WORKERS.values()])

    def init_process(self) -> None:
        self._file_threads = ThreadPoolExecutor(STATIC_FILE_THREADS, thread_name_prefix="static")
        self._senders = ThreadPoolExecutor(MAX_SLOW_CLIENTS, thread_name_prefix="sender")
        self._sending: set[socket.socket] = set()
        super().init_process()

    def run(self) -> None:
        if settings.WEB_PIN_CORES:
            cpu_affinity.stay_on(self.core)
        gc.freeze()  # Full collections then skip the loaded code, and pause requests for less time.
        try:
            super().run()
        finally:  # The process cannot exit while a sender waits for its client.
            self._senders.shutdown(wait=False, cancel_futures=True)
            for connection in self._sending:
                with suppress(OSError):
                    socket.socket.shutdown(connection, socket.SHUT_RDWR)

    def enqueue_req(self, conn: Any) -> None:
        if not conn.data_ready:
            self._await_first_request(conn)
        elif _asks_for_static_file(conn):
            # Pages then do not queue behind the thousands of files that a class loads at once.
            serving = self._file_threads.submit(self.handle, conn)
            serving.add_done_callback(partial(self.method_queue.defer, self.finish_request, conn))
        else:
            super().enqueue_req(conn)

    def _await_first_request(self, conn: Any) -> None:
        """Wait for a request in the main loop, not a thread, as browsers open idle connections."""
        if not self.cfg.is_ssl:
            conn.sock = BufferedSocket(conn.sock)
        conn.timeout = time.monotonic() + FIRST_REQUEST_TIMEOUT
        self.pending_conns.append(conn)
        on_data = partial(self.on_pending_socket_readable, conn)
        self.poller.register(conn.sock, selectors.EVENT_READ, on_data)

    def handle(self, conn: Any) -> Any:
        with track_arrival(conn.sock):
            keep_alive = super().handle(conn)
        if isinstance(conn.sock, BufferedSocket):
            conn.sock.send_what_fits()
        return keep_alive

    def handle_request(self, req: Any, conn: Any) -> Any:
        if req.method in ("GET", "HEAD"):
            return super().handle_request(req, conn)
        with cpu_affinity.any_core():  # for hashing passwords and unpacking uploads
            return super().handle_request(req, conn)

    def finish_request(self, conn: Any, fs: Future[Any]) -> None:
        if fs.cancelled() or fs.exception():
            self._forget(conn)
        elif fs.result() and not getattr(conn.sock, "has_unsent", False):
            super().finish_request(conn, fs)
        else:
            self._sending.add(conn.sock)
            sending = self._senders.submit(_send_rest, conn.sock, keep_alive=fs.result())
            sending.add_done_callback(partial(self.method_queue.defer, self._finish_sending, conn))

    def _finish_sending(self, conn: Any, sending: Future[bool]) -> None:
        self._sending.discard(conn.sock)
        if not sending.exception() and sending.result():
            super().finish_request(conn, sending)
        else:
            self._forget(conn)

    def _forget(self, conn: Any) -> None:
        self.nr_conns -= 1
        conn.close()


def _asks_for_static_file(conn: Any) -> bool:
    """Return True if a complete request for a static file has arrived, so reading cannot block."""
    if not isinstance(conn.sock, BufferedSocket) or (
        conn.parser and conn.parser.unreader.buf.getvalue()
    ):
        return False
    try:
        head = conn.sock.recv(_MAX_STATIC_REQUEST, socket.MSG_PEEK | socket.MSG_DONTWAIT).lower()
    except OSError:
        return False
    has_body = b"\ncontent-length" in head or b"\ntransfer-encoding" in head
    return head.startswith(b"get /static/") and head.endswith(b"\r\n\r\n") and not has_body


def _send_rest(connection: Any, *, keep_alive: bool) -> bool:
    connection.settimeout(SEND_TIMEOUT)
    if getattr(connection, "has_unsent", False):
        with cpu_affinity.any_core():
            connection.flush()
    if not keep_alive:
        util.close_graceful(connection)
    return keep_alive
