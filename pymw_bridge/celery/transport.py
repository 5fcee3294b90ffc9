"""Sends and receives messages through a broker, reconnecting after outages.

Any message may be lost. A `Transport` guarantees only that it detects whether the broker is
reachable.
"""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Callable
from typing import Any

from kombu import Connection, Queue

from pymw_bridge.celery.broker import Broker, abort_connection
from pymw_bridge.celery.messages import Message
from pymw_bridge.errors import CodecError

__all__ = ["Transport"]

_log = logging.getLogger(__name__)

# Seconds between echo messages to our own inbox, which distinguish a dead connection from an idle
# one.
_ECHO_INTERVAL = 3.0
_RECEIVE_TIMEOUT = 15.0
_RECONNECT_DELAYS = (0.5, 1.0, 2.0, 5.0)  # Seconds between attempts to reconnect to the broker.
_INBOX_EXPIRY = 3600.0  # Seconds after which RabbitMQ deletes an inbox that has no consumer.
_SHUTDOWN_TIMEOUT = 15.0
_NOT_CONNECTED = "not connected yet"


class Transport:
    """Thread-safe message endpoint that reads its own inbox queue and sends to other inboxes.

    A background thread calls `receive` for each incoming message. `error` is the reason why the
    broker is unreachable, or "" while connected. `up_since` is the time at which the connection was
    established, and `last_received` is the time of the last incoming message. Both are
    `time.monotonic` values.
    """

    def __init__(self, broker: Broker, inbox: str, receive: Callable[[Message], None]) -> None:
        self.inbox = inbox
        self.error = _NOT_CONNECTED
        self.up_since = 0.0
        self._broker = broker
        self._receive = receive
        self._closed = threading.Event()
        self._send_lock = threading.Lock()
        self._connection: Connection | None = None
        self._producer: Any = None
        self.last_received = 0.0
        self._thread = threading.Thread(target=self._run, name="pymw-transport", daemon=True)

    def open(self) -> None:
        """Start the background thread, which receives messages whenever the broker is reachable."""
        self._thread.start()

    def send(self, to: str, message: Message) -> bool:
        """Send a message to the inbox `to`. Return False if sending failed.

        True does not guarantee that the message is delivered.
        """
        text = message.dump()
        with self._send_lock:
            try:
                if self._producer is None:
                    self._connection = self._broker.connect()
                    self._producer = self._connection.Producer()
                self._producer.publish(
                    text,
                    exchange="",
                    routing_key=to,
                    content_type="application/json",
                    content_encoding="utf-8",
                    delivery_mode="transient",
                )
            except Exception as error:  # Each broker library has its own exception types.
                _log.debug("could not send a message to %s: %s", to, error)
                self._disconnect()
                return False
        return True

    def purge_inbox(self, inbox: str) -> None:
        """Empty the inbox of a peer that is gone. Redis would otherwise keep it permanently."""
        with self._send_lock:
            if self._connection is None or self._connection.transport.driver_type == "amqp":
                return
            try:
                self._connection.default_channel.queue_purge(inbox)
            except Exception as error:
                _log.debug("could not empty the queue %s: %s", inbox, error)
                self._disconnect()

    def close(self) -> None:
        """Stop receiving messages and delete this transport's inbox."""
        self._closed.set()
        if self.up_since:
            self.send(self.inbox, Message("echo"))  # Wakes the receiving thread.
        if self._thread.is_alive():
            self._thread.join(_SHUTDOWN_TIMEOUT)
        with self._send_lock:
            self._disconnect()

    def _disconnect(self) -> None:
        if self._connection is not None:
            abort_connection(self._connection)
        self._connection = self._producer = None

    # The following methods run in the receiving thread.

    def _run(self) -> None:
        failures = 0
        while not self._closed.is_set():
            connection = self._broker.connection()
            try:
                connection.connect()
                self._listen(connection)
                self._delete_inbox(connection)
            except Exception as error:  # Each broker library has its own exception types.
                failures = 0 if self.up_since else failures + 1
                self._on_disconnected(error)
                self._closed.wait(_RECONNECT_DELAYS[min(failures, len(_RECONNECT_DELAYS) - 1)])
            finally:
                abort_connection(connection)

    def _listen(self, connection: Connection) -> None:
        if connection.transport.driver_type == "amqp":
            # RabbitMQ may not have noticed that the previous connection was lost, and would deliver
            # every second message to that connection.
            connection.default_channel.queue_delete(self.inbox)
        queue = Queue(self.inbox, durable=True, expires=_INBOX_EXPIRY)
        connection.Consumer([queue], on_message=self._on_message, no_ack=True).consume()
        self._on_connected()
        echo = 0.0
        while not self._closed.is_set():
            now = time.monotonic()
            if now >= echo:
                if not self.send(self.inbox, Message("echo")):
                    raise ConnectionError("the broker is not accepting messages")
                echo = now + _ECHO_INTERVAL
            try:
                connection.drain_events(timeout=1)
            except TimeoutError:
                if now - self.last_received > _RECEIVE_TIMEOUT:
                    raise ConnectionError(
                        f"no messages received for {_RECEIVE_TIMEOUT:g} seconds"
                    ) from None

    def _delete_inbox(self, connection: Connection) -> None:
        connection.default_channel.queue_delete(self.inbox)
        self.up_since = 0.0

    def _on_message(self, raw: Any) -> None:
        self.last_received = time.monotonic()
        try:
            message = Message.load(raw.body)
            if message.kind != "echo":
                self._receive(message)
        except CodecError as error:
            _log.warning("received an invalid message: %s", error)
        except Exception:
            _log.exception("error while handling a message")

    def _on_connected(self) -> None:
        if self.error and self.up_since == 0.0:
            _log.info("connected to the broker %s", self._broker)
        self.error, self.up_since = "", time.monotonic()
        self.last_received = self.up_since

    def _on_disconnected(self, error: Exception) -> None:
        reason = str(error) or type(error).__name__
        if self.error in ("", _NOT_CONNECTED):  # The wording changes during one outage.
            _log.warning("cannot reach the broker %s: %s; retrying", self._broker, reason)
        self.error, self.up_since = reason, 0.0
        with self._send_lock:
            self._disconnect()
