"""Wakes: Celery tasks that say no more than that a master has something to compute.

They are bound to no task, so those that are lost are simply sent again, and those that are too many
find nothing.
"""

from __future__ import annotations

import time
from typing import Any

from kombu import Connection

from pymw_bridge.celery.broker import WORK, Broker, drop

__all__ = ["Wakes"]

_MOST = 1000  # in the queue at a time
_LOOK = 2.0  # seconds between looks at the queue
_PING = 1.0


class Wakes:
    """Sees to it that there are as many wakes as tasks that wait. For one thread."""

    def __init__(self, broker: Broker, inbox: str) -> None:
        self._broker = broker
        self._app = broker.app()
        self._inbox = inbox
        self._line: Connection | None = None
        self._sent = 0
        self._next_look = 0.0

    def see_to(self, waiting: int, heard: int) -> None:
        """Send what is missing; `heard`: how many wakes have brought a worker here so far.

        Raises whatever the broker's client raises.
        """
        self._sent = max(self._sent, heard)
        if not waiting:
            return
        connection = self._connection()
        now = time.monotonic()
        if now >= self._next_look:
            self._next_look = now + _LOOK
            if not self._in_queue(connection):
                self._sent = heard  # the others are lost, or lie with a worker that is busy
        with self._app.amqp.Producer(connection) as producer:
            while self._sent - heard < min(waiting, _MOST):
                self._app.send_task(
                    WORK, (self._inbox,), queue=self._broker.queue, producer=producer, retry=False
                )
                self._sent += 1

    def others(self) -> list[str]:
        """The workers at this broker that are for other programs or releases."""
        replies: list[dict[str, Any]] = self._app.control.ping(
            timeout=_PING, connection=self._connection()
        )
        names = sorted(name for reply in replies or () for name in reply)
        return [name for name in names if not name.startswith(f"{self._broker.queue}@")]

    def hang_up(self) -> None:
        """After an error, and at the end."""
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
