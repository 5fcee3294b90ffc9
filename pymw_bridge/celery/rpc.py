"""Requests from a worker to a master, which are resent until the master replies."""

from __future__ import annotations

import itertools
import threading
import time
from typing import Any

from pymw_bridge.celery.messages import Message
from pymw_bridge.celery.transport import Transport

__all__ = ["REPLY_TIMEOUT", "MasterUnavailable", "RpcClient", "ShuttingDown"]

REPLY_TIMEOUT = 60.0
"""Seconds without a reply after which a master is considered gone.

Time during which the broker is unreachable does not count.
"""
_RESEND_INTERVAL = 5.0  # Seconds after which a request is considered lost and is resent.


class MasterUnavailable(Exception):
    """The master has shut down or has stopped responding."""


class ShuttingDown(Exception):
    """This worker is shutting down."""


class RpcClient:
    """Thread-safe client that sends a worker's requests to masters and waits for the replies.

    The caller must pass every reply that the `Transport` receives to `deliver_reply`.
    """

    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self._numbers = itertools.count(1)
        self._pending: dict[str, _PendingRequest] = {}
        self._leaving = False
        self._ended: set[str] = set()

    def send_request(
        self,
        master: str,
        kind: str,
        attempt: str,
        *,
        timeout: float = REPLY_TIMEOUT,
        **content: Any,
    ) -> dict[str, Any]:
        """Send a request to the master and return the content of the reply.

        While the broker is unreachable, keep waiting. Raises `MasterUnavailable` if the master has
        shut down or does not reply within `timeout` seconds, and `ShuttingDown` if this worker is
        shutting down.
        """
        message = Message(kind, self._transport.inbox, str(next(self._numbers)), attempt, content)
        request = self._pending[message.number] = _PendingRequest(master)
        began = time.monotonic()
        try:
            while not request.answered.is_set():
                self.raise_if_leaving()
                if master in self._ended:
                    raise MasterUnavailable
                up_since = self._transport.up_since
                if up_since and self._transport.last_received - max(began, up_since) > timeout:
                    self._transport.purge_inbox(master)
                    raise MasterUnavailable
                sent = self._transport.send(master, message)
                request.answered.wait(_RESEND_INTERVAL if sent else 1.0)
        finally:
            del self._pending[message.number]
        if request.content is None:
            self.raise_if_leaving()
            raise MasterUnavailable
        return request.content

    def deliver_reply(self, message: Message) -> None:
        """Deliver a reply to the thread that is waiting for it. Ignore unexpected replies."""
        request = self._pending.get(message.number)
        if request is not None:
            request.content = message.content
            request.answered.set()

    def raise_if_leaving(self) -> None:
        if self._leaving:
            raise ShuttingDown

    def leave(self) -> None:
        """Abort all pending and future requests, because the worker is shutting down."""
        self._leaving = True
        for request in list(self._pending.values()):
            request.answered.set()

    def mark_ended(self, master: str) -> None:
        """Record that the master has shut down, and abort the pending requests to it."""
        self._ended.add(master)
        for request in list(self._pending.values()):
            if request.master == master:
                request.answered.set()

    def has_ended(self, master: str) -> bool:
        return master in self._ended


class _PendingRequest:
    def __init__(self, master: str) -> None:
        self.master = master
        self.answered = threading.Event()
        self.content: dict[str, Any] | None = None
