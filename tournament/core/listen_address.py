"""The host and port that the web server listens on: command-line options and URL helpers."""

from __future__ import annotations

import ipaddress
from argparse import ArgumentParser, ArgumentTypeError

from django.conf import settings

from tournament.core import env

_WILDCARD_HOSTS = {"": "127.0.0.1", "0.0.0.0": "127.0.0.1", "::": "::1"}  # noqa: S104 - read, not bound
"""Maps each host that means "all interfaces" to the matching loopback address."""


def port_number(value: str) -> int:
    if not (value.isascii() and value.isdigit() and 1 <= int(value) <= 65535):
        raise ArgumentTypeError(f"{value!r} is not a valid port; use a number from 1 to 65535")
    return int(value)


def add_bind_arguments(parser: ArgumentParser) -> None:
    parser.add_argument(
        "--host",
        default=settings.WEB_HOST,
        help="IP address to listen on (default: $WEB_HOST or 127.0.0.1)",
    )
    parser.add_argument(
        "--port",
        type=port_number,
        default=settings.WEB_PORT,
        help="port to listen on (default: $WEB_PORT or 8000)",
    )


def export_address(host: str, port: int) -> None:
    """Put the host and port into the environment, so that child processes use the same address."""
    env.export("WEB_HOST", host)
    env.export("WEB_PORT", str(port))


def with_port(host: str, port: int) -> str:
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"


def base_url(host: str, port: int) -> str:
    """Return the URL of a site that listens on `host` and `port`, without a trailing slash."""
    return f"http://{with_port(_WILDCARD_HOSTS.get(host, host), port)}"


def is_loopback(host: str) -> bool:
    """Return True if `host` is a name or IP address that only this machine can reach."""
    if host == "localhost" or host.endswith(".localhost"):
        return True
    try:
        return ipaddress.ip_address(host.strip("[]")).is_loopback
    except ValueError:
        return False
