"""Wake-up messages: Celery tasks that notify workers that a master has tasks waiting.

A wake-up message is not tied to a particular task. Lost messages can simply be resent, and a
surplus message only makes a worker request a task and get none.
"""

from __future__ import annotations

import time
from typing import Any

from kombu import Connection

from pymw_bridge.celery.broker import WORK, Broker, drop

__all__ = ["Wakes"]

_MOST = 1000  # Maximum number of wake-up messages in the queue at once.
_LOOK = 2.0  # Seconds between checks of the queue's length.
_PING = 1.0


class Wakes:
    """Keeps one wake-up message in the broker's queue for each waiting task. Not thread-safe."""

    def __init__(self, broker: Broker, inbox: str) -> None:
        self._broker = broker
        self._app = broker.app()
        self._inbox = inbox
        self._line: Connection | None = None
        self._sent = 0
        self._next_look = 0.0

    def see_to(self, waiting: int, heard: int) -> None:
        """Send wake-up messages until there is one for each of the `waiting` tasks.

        `answered` is the total number of wake-up messages that have led to a worker's request so
        far. Errors from the broker's client library propagate.
        """
        self._sent = max(self._sent, heard)
        if not waiting:
            return
        connection = self._connection()
        now = time.monotonic()
        if now >= self._next_look:
            self._next_look = now + _LOOK
            if not self._in_queue(connection):
                self._sent = heard  # The remaining messages were lost or are held by a busy worker.
        with self._app.amqp.Producer(connection) as producer:
            while self._sent - heard < min(waiting, _MOST):
                self._app.send_task(
                    WORK, (self._inbox,), queue=self._broker.queue, producer=producer, retry=False
                )
                self._sent += 1

    def others(self) -> list[str]:
        """Return the names of connected workers that serve a different program or release."""
        replies: list[dict[str, Any]] = self._app.control.ping(
            timeout=_PING, connection=self._connection()
        )
        names = sorted(name for reply in replies or () for name in reply)
        return [name for name in names if not name.startswith(f"{self._broker.queue}@")]

    def hang_up(self) -> None:
        """Close the broker connection. Call this after an error and at shutdown."""
        if self._line is not None:
            drop(self._line)
        self._line = None

    def _connection(self) -> Connection:
        if self._line is None:
            self._line = self._broker.connect()
        return self._line

    def _in_queue(self, connection: Connection) -> int:
        channel = connection.default_channel
        found = channel.queue_declare(self._broker.queue, durable=True, auto_delete=False)
        return int(found.message_count)
