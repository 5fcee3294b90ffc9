"""The message broker that links a master to its workers: URL validation and connections."""

from __future__ import annotations

import logging
import os
import re
import socket
from dataclasses import dataclass
from typing import Any

from pymw_bridge.errors import InterfaceException
from pymw_bridge.interpreter.constants import WASMTIME

try:
    from celery import Celery
    from kombu import Connection

    from pymw_bridge.celery import connection_settings
except ImportError as error:
    raise InterfaceException(
        "The 'celery' interface needs the celery package, and the redis package for a Redis"
        f" broker ({error}). Run `pip install celery redis`"
    ) from error

__all__ = ["WAKEUP_TASK", "Broker", "abort_connection", "get_broker"]

_log = logging.getLogger(__name__)

WAKEUP_TASK = "pymw.work"
"""Name of the Celery task that notifies a worker that a master has tasks waiting.

The only argument is the name of the master's inbox queue.
"""
BROKER_URL_VARIABLE = "CELERY_BROKER_URL"
_SCHEMES = ("redis", "rediss", "amqp", "amqps", "memory")
_PROGRAM_NAME = re.compile(r"[\w.+-]{1,60}")


@dataclass(frozen=True)
class Broker:
    """A broker's URL, and the name of the queue on which workers are notified of new tasks."""

    url: str
    queue: str

    def __str__(self) -> str:
        """Return the broker URL with the password masked."""
        return str(self.connection().as_uri())

    def connect(self) -> Connection:
        """Open and return a new connection, which is not thread-safe.

        Errors from the broker's client library propagate.
        """
        connection = self.connection()
        connection.connect()  # A lazy connection would retry endlessly and silently.
        return connection

    def connection(self) -> Connection:
        """Return a new Kombu connection object that has not connected yet."""
        options = self._options()
        # File chunks can be slow to transfer, and `Transport` checks the connection with echo
        # messages.
        if "socket_timeout" in options:
            options |= {
                "socket_timeout": connection_settings.READ_TIMEOUT,
                "health_check_interval": 0,
            }
        return Connection(
            self.url,
            connect_timeout=connection_settings.CONNECT_TIMEOUT,
            heartbeat=0,
            transport_options=options,
        )

    def app(self) -> Celery:
        """Create the Celery application, which is the same for masters and workers."""
        # Disable fixups so that Celery does not interfere with a Django site in this process.
        app = Celery("pymw", broker=self.url, set_as_current=False, fixups=[])
        app.conf.update(
            **connection_settings.worker_settings(),
            accept_content=["json"],
            broker_transport_options=self._options(),
            enable_utc=True,
            task_default_queue=self.queue,
            task_ignore_result=True,
            task_serializer="json",
            worker_hijack_root_logger=False,
            worker_prefetch_multiplier=1,
            worker_send_task_events=False,
        )
        return app

    def _options(self) -> dict[str, Any]:
        return connection_settings.transport_options(self.url) or {"polling_interval": 0.01}


def get_broker(url: str | None, program: str) -> Broker:
    """Validate the URL and return a `Broker` for it, without connecting.

    `url` defaults to `$CELERY_BROKER_URL`. Workers only receive tasks from masters with the same
    `program` name. Raises `InterfaceException` if an argument is invalid or a required package is
    missing.
    """
    url = url or os.environ.get(BROKER_URL_VARIABLE, "")
    if not url:
        raise InterfaceException(
            "no broker URL was given; pass one, such as redis://:password@host:6379/0 or"
            f" amqp://user:password@host:5672//, or set {BROKER_URL_VARIABLE}"
        )
    if not _PROGRAM_NAME.fullmatch(program):
        raise InterfaceException(f"the program name must be a single word, not {program!r}")
    broker = Broker(connection_settings.with_tls_verification(url), f"pymw-1-{program}-{WASMTIME}")
    scheme = url.partition("://")[0]
    if scheme not in _SCHEMES:
        raise InterfaceException(
            "the broker URL must start with redis://, rediss://, amqp:// or amqps://"
        )
    try:
        broker.connection().transport  # noqa: B018 - imports the transport's package
        broker.connection().info()
    # Kombu may raise AttributeError if the redis package is missing.
    except (ImportError, AttributeError) as error:
        package = "redis" if scheme.startswith("redis") else "amqp"
        raise InterfaceException(
            f"{scheme}:// brokers need an extra package; run `pip install {package}`"
        ) from error
    except ValueError:  # The error message may contain part of the password.
        raise InterfaceException("the host or port in the broker URL is invalid") from None
    return broker


def abort_connection(connection: Connection) -> None:
    """Close the connection without a handshake, because the broker may never respond."""
    try:
        for channel in getattr(connection.transport, "channels", ()):
            channel._in_poll = None  # Otherwise the Redis transport waits for its pending reply.
        # Kombu temporarily makes this timeout the process-wide default. With several threads, a
        # different value could stay in effect.
        connection.collect(socket_timeout=socket.getdefaulttimeout())
    except Exception as error:  # Each broker library has its own exception types.
        _log.debug("a broker connection did not close cleanly: %s", error)
