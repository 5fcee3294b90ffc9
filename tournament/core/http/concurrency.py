"""How many slow things may happen at a time, so that they never take all threads of the server.

A client that sends its body one byte a second, or reads a file like that, holds a thread. Clients
that find no slot are told to come back, which BOINC's do by themselves.
"""

from __future__ import annotations

import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Any, BinaryIO

from django.conf import settings
from django.http import HttpRequest

# BOINC clients that send and take; people who download.
SENDING, TAKING, DOWNLOADING = "sending", "taking", "downloading"
# Of all threads; the rest is for pages and for requests that are short.
SHARES = {SENDING: 0.5, TAKING: 0.25, DOWNLOADING: 0.125}

SILENCE = 10.0  # seconds in which a client must send or take something


class Crowded(Exception):
    """All slots are taken: answer that the client should come back."""


class Slots:
    """Counts what goes on; `most` at a time."""

    def __init__(self, most: int) -> None:
        self._free = threading.BoundedSemaphore(most)

    def take(self) -> None:
        """Takes a slot, which `give_back` must return. Raises Crowded."""
        if not self._free.acquire(blocking=False):
            raise Crowded

    def give_back(self) -> None:
        self._free.release()

    @contextmanager
    def one(self) -> Iterator[None]:
        """Holds a slot. Raises Crowded."""
        self.take()
        try:
            yield
        finally:
            self.give_back()


class Held:
    """A file that gives its slot back when it is closed, which every server does at the end."""

    name = ""  # where it lies is nobody's business: a response would tell

    def __init__(self, file: BinaryIO, slots: Slots) -> None:
        self._file = file
        self._slots = slots

    def __getattr__(self, name: str) -> Any:
        return getattr(self._file, name)

    def close(self) -> None:
        if not self._file.closed:
            self._file.close()
            self._slots.give_back()


def limit_silence(request: HttpRequest) -> None:
    """Lets reading and writing end with an OSError where a client keeps a connection waiting.

    Gunicorn reads bodies from a socket without a limit of time, and sets it anew for every request.
    """
    socket = request.META.get("gunicorn.socket")
    if socket is not None:
        with suppress(OSError):
            socket.settimeout(SILENCE)


_slots: dict[str, Slots] = {}
_lock = threading.Lock()


def slots(kind: str) -> Slots:
    """The slots of this process for one of SHARES."""
    with _lock:
        if kind not in _slots:
            _slots[kind] = Slots(max(1, int(settings.WEB_THREADS * SHARES[kind])))
        return _slots[kind]
