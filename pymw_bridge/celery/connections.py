"""What every connection to a broker must be told: whom to believe, and how long to wait.

A line may fall silent without being closed. Left alone, Celery would wait on it for ever.
"""

from __future__ import annotations

import ssl
from typing import Any

from kombu.transport import TRANSPORT_ALIASES, pyamqp

__all__ = ["CONNECT", "SILENCE", "options", "verified", "worker_settings"]

CONNECT = 5.0
SILENCE = 10
"""Seconds without an answer after which a line is given up."""


def options(url: str) -> dict[str, Any]:
    """Kombu's transport options for a Redis or RabbitMQ server; none for other brokers."""
    if url.startswith(("redis", "sentinel")):
        return {
            "socket_connect_timeout": CONNECT,
            "socket_timeout": SILENCE / 2,  # it tries twice
            "socket_keepalive": True,
            "health_check_interval": SILENCE // 2,
        }
    if url.startswith(("amqp", "pyamqp")):
        return {"read_timeout": SILENCE, "write_timeout": 2 * SILENCE}
    return {}


def worker_settings() -> dict[str, Any]:
    """With these settings of Celery a worker ends only when it is told to."""
    return {
        "broker_channel_error_retry": True,  # RabbitMQ closes the channel during a long task
        "broker_connection_max_retries": None,  # a broker may be away for a night
        "broker_connection_retry_on_startup": True,
        "broker_connection_timeout": CONNECT,
        "broker_heartbeat": SILENCE,
        # An exclusive queue would still belong to the line that was lost.
        "control_queue_durable": True,
        "control_queue_exclusive": False,
        # It concerns no task of ours; without it each lost line brings a page of warning.
        "worker_cancel_long_running_tasks_on_connection_loss": True,
        # Threads of tasks would raise it again, on the line that the main thread reads.
        "worker_enable_prefetch_count_reduction": False,
    }


def verified(url: str) -> str:
    """Kombu takes certificates of any name, unless it is told otherwise."""
    if not url.startswith(("rediss:", "amqps:")) or "ssl_cert_reqs=" in url:
        return url
    return f"{url}{'&' if '?' in url else '?'}ssl_cert_reqs=required"


class AmqpsTransport(pyamqp.SSLTransport):  # type: ignore[misc]
    """Reads `?ssl_…` as for Redis. Addresses without, of whatever program, mean what they did."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        given = self.client.ssl
        if isinstance(given, dict) and "ssl_cert_reqs" in given:
            own = self.client.ssl = {name.removeprefix("ssl_"): given[name] for name in given}
            if own.pop("check_hostname", True) and own["cert_reqs"] != ssl.CERT_NONE:
                own["server_hostname"] = self.client.hostname


TRANSPORT_ALIASES["amqps"] = f"{__name__}:{AmqpsTransport.__name__}"
