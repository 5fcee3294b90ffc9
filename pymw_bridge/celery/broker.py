"""The broker between a master and its workers: its address, and connections to it."""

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

    from pymw_bridge.celery import connections
except ImportError as error:
    raise InterfaceException(
        "The 'celery' interface needs the celery package, and the redis package for a Redis"
        f" broker ({error}). Run `pip install celery redis`"
    ) from error

__all__ = ["WORK", "Broker", "broker_at", "drop"]

_log = logging.getLogger(__name__)

WORK = "pymw.work"
"""The Celery task that wakes a worker: a master, named by its inbox, has something to compute."""
VARIABLE = "CELERY_BROKER_URL"
_SCHEMES = ("redis", "rediss", "amqp", "amqps", "memory")
_PROGRAM = re.compile(r"[\w.+-]{1,60}")


@dataclass(frozen=True)
class Broker:
    """A server for messages, and the queue there that wakes the workers of one program."""

    url: str
    queue: str

    def __str__(self) -> str:
        """The address without its password."""
        return str(self.connection().as_uri())

    def connect(self) -> Connection:
        """A new connection, which is not thread-safe; raises what the broker's client raises."""
        connection = self.connection()
        connection.connect()  # later it would try again and again, without a word
        return connection

    def connection(self) -> Connection:
        """A connection that is not made yet."""
        options = self._options()
        if "socket_timeout" in options:  # pieces of files take their time; echoes check the line
            options |= {"socket_timeout": connections.SILENCE, "health_check_interval": 0}
        return Connection(
            self.url,
            connect_timeout=connections.CONNECT,
            heartbeat=0,
            transport_options=options,
        )

    def app(self) -> Celery:
        """The Celery application of masters and workers alike."""
        # Without fixups it lets a Django site alone that runs in this process.
        app = Celery("pymw", broker=self.url, set_as_current=False, fixups=[])
        app.conf.update(
            **connections.worker_settings(),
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
        return connections.options(self.url) or {"polling_interval": 0.01}


def broker_at(url: str | None, program: str) -> Broker:
    """The broker at an address, by default $CELERY_BROKER_URL; connects to nothing.

    `program` names what masters and workers must have in common. Raises InterfaceException.
    """
    url = url or os.environ.get(VARIABLE, "")
    if not url:
        raise InterfaceException(
            "no broker URL was given; pass one, such as redis://:password@host:6379/0 or"
            f" amqp://user:password@host:5672//, or set {VARIABLE}"
        )
    if not _PROGRAM.fullmatch(program):
        raise InterfaceException(f"the program name must be a single word, not {program!r}")
    broker = Broker(connections.verified(url), f"pymw-1-{program}-{WASMTIME}")
    scheme = url.partition("://")[0]
    if scheme not in _SCHEMES:
        raise InterfaceException(
            "the broker URL must start with redis://, rediss://, amqp:// or amqps://"
        )
    try:
        broker.connection().transport  # noqa: B018 - looks for its package
        broker.connection().info()
    except (ImportError, AttributeError) as error:  # kombu stumbles over the missing redis
        package = "redis" if scheme.startswith("redis") else "amqp"
        raise InterfaceException(
            f"{scheme}:// brokers need an extra package; run `pip install {package}`"
        ) from error
    except ValueError:  # its text may hold a part of the password
        raise InterfaceException("the host or port in the broker URL is invalid") from None
    return broker


def drop(connection: Connection) -> None:
    """Close it without a word to the other side, which may never answer."""
    try:
        for channel in getattr(connection.transport, "channels", ()):
            channel._in_poll = None  # of Redis: it would wait for its last answer
        # Kombu makes this the default of the whole process, and threads would leave it so.
        connection.collect(socket_timeout=socket.getdefaulttimeout())
    except Exception as error:  # each kind of broker has its own
        _log.debug("a broker connection did not close cleanly: %s", error)
