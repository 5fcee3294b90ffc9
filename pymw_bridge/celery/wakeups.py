"""Wake-up messages: Celery tasks that notify workers that a master has tasks waiting.

A wake-up message is not tied to a particular task. Lost messages can simply be resent, and a
surplus message only makes a worker request a task and get none.
"""

from __future__ import annotations

import time
from typing import Any

from kombu import Connection

from pymw_bridge.celery.broker import WAKEUP_TASK, Broker, abort_connection

__all__ = ["WakeupSender"]

_MAX_QUEUED = 1000  # Maximum number of wake-up messages in the queue at once.
_POLL_INTERVAL = 2.0  # Seconds between checks of the queue's length.
_PING_TIMEOUT = 1.0


class WakeupSender:
    """Keeps one wake-up message per waiting task in the broker's queue. Not thread-safe."""

    def __init__(self, broker: Broker, inbox: str) -> None:
        self._broker = broker
        self._app = broker.app()
        self._inbox = inbox
        self._open_connection: Connection | None = None
        self._sent = 0
        self._next_poll = 0.0

    def replenish(self, waiting: int, answered: int) -> None:
        """Send wake-up messages until there is one for each of the `waiting` tasks.

        `answered` is the total number of wake-up messages that have led to a worker's request so
        far. Errors from the broker's client library propagate.
        """
        self._sent = max(self._sent, answered)
        if not waiting:
            return
        connection = self._connect()
        now = time.monotonic()
        if now >= self._next_poll:
            self._next_poll = now + _POLL_INTERVAL
            if not self._queue_length(connection):
                self._sent = (
                    answered  # The remaining messages were lost or are held by a busy worker.
                )
        with self._app.amqp.Producer(connection) as producer:
            while self._sent - answered < min(waiting, _MAX_QUEUED):
                self._app.send_task(
                    WAKEUP_TASK,
                    (self._inbox,),
                    queue=self._broker.queue,
                    producer=producer,
                    retry=False,
                )
                self._sent += 1

    def other_workers(self) -> list[str]:
        """Return the names of connected workers that serve a different program or release."""
        replies: list[dict[str, Any]] = self._app.control.ping(
            timeout=_PING_TIMEOUT, connection=self._connect()
        )
        names = sorted(name for reply in replies or () for name in reply)
        return [name for name in names if not name.startswith(f"{self._broker.queue}@")]

    def disconnect(self) -> None:
        """Close the broker connection. Call this after an error and at shutdown."""
        if self._open_connection is not None:
            abort_connection(self._open_connection)
        self._open_connection = None

    def _connect(self) -> Connection:
        if self._open_connection is None:
            self._open_connection = self._broker.connect()
        return self._open_connection

    def _queue_length(self, connection: Connection) -> int:
        channel = connection.default_channel
        found = channel.queue_declare(self._broker.queue, durable=True, auto_delete=False)
        return int(found.message_count)
