"""Limits on concurrent slow transfers, so that they never occupy all of the server's threads.

A client that uploads or downloads one byte per second holds a thread the whole time. Each transfer
therefore takes one of a fixed number of slots. A client that gets no slot is asked to retry later,
which BOINC clients do automatically. Under `manage.py web`, sending a stored file takes a slot only
for a moment, because a `BufferedSocket` takes the file over.
"""

from __future__ import annotations

import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Any, BinaryIO

from django.conf import settings
from django.http import HttpRequest

# Kinds of transfer: BOINC uploads, BOINC downloads, and downloads by users.
BOINC_UPLOADS, BOINC_DOWNLOADS, USER_DOWNLOADS = "sending", "taking", "downloading"
# Fraction of all threads that each kind may use. The rest is kept for pages and short requests.
THREAD_SHARES = {BOINC_UPLOADS: 0.5, BOINC_DOWNLOADS: 0.25, USER_DOWNLOADS: 0.125}

SOCKET_TIMEOUT = 10.0  # seconds within which a client must send or receive some data


class TooBusy(Exception):
    """Too many transfers are in progress, so the response should ask the client to retry later."""


class Slots:
    """A non-blocking semaphore that allows at most `limit` concurrent transfers."""

    def __init__(self, limit: int) -> None:
        self._free = threading.BoundedSemaphore(limit)

    def acquire(self) -> None:
        """Take a slot, or raise TooBusy. The caller must free the slot with `release`."""
        if not self._free.acquire(blocking=False):
            raise TooBusy

    def release(self) -> None:
        self._free.release()

    @contextmanager
    def hold(self) -> Iterator[None]:
        self.acquire()
        try:
            yield
        finally:
            self.release()


class SlotFile:
    """A file that holds a transfer slot until it is closed, which WSGI servers do after sending."""

    name = ""  # hides the file's path, which FileResponse would otherwise reveal

    def __init__(self, file: BinaryIO, slots: Slots) -> None:
        self._file = file
        self._slots = slots

    def __getattr__(self, name: str) -> Any:
        return getattr(self._file, name)

    def close(self) -> None:
        if not self._file.closed:
            self._file.close()
            self._slots.release()


def set_socket_timeout(request: HttpRequest) -> None:
    """Set a timeout on the socket, so that reads and writes raise OSError if the client stalls.

    By default, Gunicorn waits indefinitely for a request body. Call this for each request that
    needs the timeout, because Gunicorn resets it between requests.
    """
    socket = request.META.get("gunicorn.socket")
    if socket is not None:
        with suppress(OSError):
            socket.settimeout(SOCKET_TIMEOUT)


_slots: dict[str, Slots] = {}
_lock = threading.Lock()


def slots(kind: str) -> Slots:
    """Return this process's semaphore for one kind of transfer, a key of `THREAD_SHARES`."""
    with _lock:
        if kind not in _slots:
            _slots[kind] = Slots(max(1, int(settings.WEB_THREADS * THREAD_SHARES[kind])))
        return _slots[kind]
