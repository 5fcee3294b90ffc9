"""The gunicorn worker class that serves the site's pages."""

from __future__ import annotations

import selectors
import socket
import time
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from typing import Any

from gunicorn import util
from gunicorn.workers.gthread import ThreadWorker

from tournament.core.frame_stack import call_in_one_block
from tournament.core.http.arrival_time import track_arrival
from tournament.core.http.buffered_socket import BufferedSocket

MAX_SLOW_CLIENTS = 1000
"""Responses that are sent to slow clients at once. Further ones wait for their turn."""
FIRST_REQUEST_TIMEOUT = 10.0
SEND_TIMEOUT = 120.0
"""Seconds in which a client must make room for more, which can mean reading over a megabyte."""


class WebWorker(ThreadWorker):  # type: ignore[misc]  # gunicorn has no types
    """A threaded worker in which neither the main loop nor a request's thread waits for a reader.

    Gunicorn's own worker waits for a new connection's first bytes and for the whole response in
    the request's thread, and for the client to close the connection in the main loop.
    """

    def init_process(self) -> None:
        self._senders = ThreadPoolExecutor(MAX_SLOW_CLIENTS, thread_name_prefix="sender")
        self._sending: set[socket.socket] = set()
        super().init_process()

    def run(self) -> None:
        try:
            super().run()
        finally:  # The process cannot exit while a sender waits for its client.
            self._senders.shutdown(wait=False, cancel_futures=True)
            for connection in self._sending:
                with suppress(OSError):
                    socket.socket.shutdown(connection, socket.SHUT_RDWR)

    def enqueue_req(self, conn: Any) -> None:
        if conn.data_ready:
            super().enqueue_req(conn)
            return
        # A new connection. Browsers open some in advance, and may never use them.
        if not self.cfg.is_ssl:
            conn.sock = BufferedSocket(conn.sock)
        conn.timeout = time.monotonic() + FIRST_REQUEST_TIMEOUT
        self.pending_conns.append(conn)
        on_data = partial(self.on_pending_socket_readable, conn)
        self.poller.register(conn.sock, selectors.EVENT_READ, on_data)

    def handle(self, conn: Any) -> Any:
        with track_arrival(conn.sock):
            keep_alive = call_in_one_block(super().handle, conn)
        if isinstance(conn.sock, BufferedSocket):
            conn.sock.send_what_fits()
        return keep_alive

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


def _send_rest(connection: Any, *, keep_alive: bool) -> bool:
    connection.settimeout(SEND_TIMEOUT)
    if isinstance(connection, BufferedSocket):
        connection.flush()
    if not keep_alive:
        util.close_graceful(connection)
    return keep_alive
