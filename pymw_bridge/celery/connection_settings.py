"""Timeout and TLS verification settings for every connection to a message broker.

A connection can stop responding without being closed. With its default settings, Celery would wait
on that connection indefinitely.
"""

from __future__ import annotations

import ssl
from typing import Any

from kombu.transport import TRANSPORT_ALIASES, pyamqp

__all__ = [
    "CONNECT_TIMEOUT",
    "READ_TIMEOUT",
    "transport_options",
    "with_tls_verification",
    "worker_settings",
]

CONNECT_TIMEOUT = 5.0
READ_TIMEOUT = 10
"""Seconds without a response after which a connection is considered dead."""


def transport_options(url: str) -> dict[str, Any]:
    """Return Kombu's transport options for a Redis or RabbitMQ URL, or `{}` for other brokers."""
    if url.startswith(("redis", "sentinel")):
        return {
            "socket_connect_timeout": CONNECT_TIMEOUT,
            "socket_timeout": READ_TIMEOUT / 2,  # The client tries twice.
            "socket_keepalive": True,
            "health_check_interval": READ_TIMEOUT // 2,
        }
    if url.startswith(("amqp", "pyamqp")):
        return {"read_timeout": READ_TIMEOUT, "write_timeout": 2 * READ_TIMEOUT}
    return {}


def worker_settings() -> dict[str, Any]:
    """Return Celery settings that keep a worker running through broker outages and errors."""
    return {
        "broker_channel_error_retry": True,  # RabbitMQ closes the channel during a long task.
        "broker_connection_max_retries": None,  # A broker may be down all night.
        "broker_connection_retry_on_startup": True,
        "broker_connection_timeout": CONNECT_TIMEOUT,
        "broker_heartbeat": READ_TIMEOUT,
        # After a reconnect, an exclusive queue would still belong to the lost connection.
        "control_queue_durable": True,
        "control_queue_exclusive": False,
        # This setting affects none of our tasks, but without it Celery logs a long warning for
        # every lost connection.
        "worker_cancel_long_running_tasks_on_connection_loss": True,
        # Task threads would restore the prefetch count over the connection that the main thread is
        # reading from.
        "worker_enable_prefetch_count_reduction": False,
    }


def with_tls_verification(url: str) -> str:
    """Add `ssl_cert_reqs=required` to a TLS broker URL, unless the URL already sets that option.

    By default, Kombu accepts a certificate for any host name.
    """
    if not url.startswith(("rediss:", "amqps:")) or "ssl_cert_reqs=" in url:
        return url
    return f"{url}{'&' if '?' in url else '?'}ssl_cert_reqs=required"


class AmqpsTransport(pyamqp.SSLTransport):  # type: ignore[misc]
    """AMQPS transport that reads `?ssl_…` URL options in the same way as the Redis transport.

    This class replaces Kombu's transport for the whole process. URLs without these options behave
    as they do with Kombu's transport.
    """

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        given = self.client.ssl
        if isinstance(given, dict) and "ssl_cert_reqs" in given:
            own = self.client.ssl = {name.removeprefix("ssl_"): given[name] for name in given}
            if own.pop("check_hostname", True) and own["cert_reqs"] != ssl.CERT_NONE:
                own["server_hostname"] = self.client.hostname


TRANSPORT_ALIASES["amqps"] = f"{__name__}:{AmqpsTransport.__name__}"
