"""Messages through a broker that may go away and come back.

Any message may be lost. What a `Transport` promises is to know whether the broker is there.
"""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Callable
from typing import Any

from kombu import Connection, Queue

from pymw_bridge.celery.broker import Broker, drop
from pymw_bridge.celery.messages import Message
from pymw_bridge.errors import CodecError

__all__ = ["Transport"]

_log = logging.getLogger(__name__)

_ECHO = 3.0  # seconds between messages to oneself, which tell a dead line from a quiet one
_DEAF = 15.0
_PAUSES = (0.5, 1.0, 2.0, 5.0)  # seconds between attempts to reach a broker that is away
_FORGOTTEN = 3600.0  # seconds after which RabbitMQ removes an inbox that nobody reads
_LAST_WORDS = 15.0


class Transport:
    """An inbox of one's own, and a way to write to others. Thread-safe.

    `receive` gets each message, in a thread of its own. `trouble` says why the broker cannot be
    reached ("" = it can), `up_since` since when it can, `heard` when something came through last
    (`time.monotonic`).
    """

    def __init__(self, broker: Broker, inbox: str, receive: Callable[[Message], None]) -> None:
        self.inbox = inbox
        self.trouble = "not connected yet"
        self.up_since = 0.0
        self._broker = broker
        self._receive = receive
        self._closed = threading.Event()
        self._sending = threading.Lock()
        self._line: Connection | None = None
        self._producer: Any = None
        self.heard = 0.0
        self._thread = threading.Thread(target=self._run, name="pymw-transport", daemon=True)

    def open(self) -> None:
        """Begin to receive, now or as soon as the broker is there."""
        self._thread.start()

    def send(self, to: str, message: Message) -> bool:
        """Send a message; False if it was certainly not sent."""
        text = message.dump()
        with self._sending:
            try:
                if self._producer is None:
                    self._line = self._broker.connect()
                    self._producer = self._line.Producer()
                self._producer.publish(
                    text,
                    exchange="",
                    routing_key=to,
                    content_type="application/json",
                    content_encoding="utf-8",
                    delivery_mode="transient",
                )
            except Exception as error:  # each kind of broker has its own
                _log.debug("could not send a message to %s: %s", to, error)
                self._hang_up()
                return False
        return True

    def forget(self, inbox: str) -> None:
        """Remove what lies in the inbox of somebody who is gone: Redis would keep it for ever."""
        with self._sending:
            if self._line is None or self._line.transport.driver_type == "amqp":
                return
            try:
                self._line.default_channel.queue_purge(inbox)
            except Exception as error:
                _log.debug("could not empty the queue %s: %s", inbox, error)
                self._hang_up()

    def close(self) -> None:
        """Receive no more, and remove the inbox."""
        self._closed.set()
        if self.up_since:
            self.send(self.inbox, Message("echo"))  # so that it need not wait
        if self._thread.is_alive():
            self._thread.join(_LAST_WORDS)
        with self._sending:
            self._hang_up()

    def _hang_up(self) -> None:
        if self._line is not None:
            drop(self._line)
        self._line = self._producer = None

    # The thread that receives.

    def _run(self) -> None:
        failures = 0
        while not self._closed.is_set():
            connection = self._broker.connection()
            try:
                connection.connect()
                self._listen(connection)
                self._leave(connection)
            except Exception as error:  # each kind of broker has its own
                failures = 0 if self.up_since else failures + 1
                self._lost(error)
                self._closed.wait(_PAUSES[min(failures, len(_PAUSES) - 1)])
            finally:
                drop(connection)

    def _listen(self, connection: Connection) -> None:
        if connection.transport.driver_type == "amqp":
            # RabbitMQ may not know that a line was lost, and give it every other message.
            connection.default_channel.queue_delete(self.inbox)
        queue = Queue(self.inbox, durable=True, expires=_FORGOTTEN)
        connection.Consumer([queue], on_message=self._opened, no_ack=True).consume()
        self._found()
        echo = 0.0
        while not self._closed.is_set():
            now = time.monotonic()
            if now >= echo:
                if not self.send(self.inbox, Message("echo")):
                    raise ConnectionError("the broker is not accepting messages")
                echo = now + _ECHO
            try:
                connection.drain_events(timeout=1)
            except TimeoutError:
                if now - self.heard > _DEAF:
                    raise ConnectionError(f"no messages received for {_DEAF:g} seconds") from None

    def _leave(self, connection: Connection) -> None:
        connection.default_channel.queue_delete(self.inbox)
        self.up_since = 0.0

    def _opened(self, raw: Any) -> None:
        self.heard = time.monotonic()
        try:
            message = Message.load(raw.body)
            if message.kind != "echo":
                self._receive(message)
        except CodecError as error:
            _log.warning("received an invalid message: %s", error)
        except Exception:
            _log.exception("error while handling a message")

    def _found(self) -> None:
        if self.trouble and self.up_since == 0.0:
            _log.info("connected to the broker %s", self._broker)
        self.trouble, self.up_since = "", time.monotonic()
        self.heard = self.up_since

    def _lost(self, error: Exception) -> None:
        reason = str(error) or type(error).__name__
        if reason != self.trouble:
            _log.warning("cannot reach the broker %s: %s; retrying", self._broker, reason)
        self.trouble, self.up_since = reason, 0.0
        with self._sending:
            self._hang_up()
