"""Validation of the Celery broker URL, and a file-based broker that needs no extra server.

Kombu's own filesystem transport creates a message file under its final name, so a reader can see a
partly written message. This module's transport writes a temporary file and renames it atomically.
"""

from __future__ import annotations

import os
import re
import time
import uuid
from pathlib import Path
from typing import Any

from django.core.exceptions import ImproperlyConfigured
from kombu import Connection
from kombu.transport import TRANSPORT_ALIASES, filesystem
from kombu.utils.json import dumps

from pymw_bridge.celery.connection_settings import with_tls_verification
from tournament.core import service_urls
from tournament.core.failures.causes import Cause, Kind

_FAILOVER_SEPARATOR = re.compile(r";(?=[a-z+]+://)")  # separates the URLs of failover brokers


class Channel(filesystem.Channel):
    def _put(self, queue: str, payload: Any, **kwargs: Any) -> None:
        """Write a message to a new file, named by time because consumers read in name order."""
        name = f"{time.monotonic_ns():020d}_{uuid.uuid4()}.{queue}.msg"
        folder = Path(self.data_folder_out)
        unfinished = folder / f"{name}.new"
        unfinished.write_text(dumps(payload), "utf-8")
        os.replace(unfinished, folder / name)

    def _get(self, queue: str) -> Any:
        if not os.path.isdir(self.data_folder_in):
            make_folders(Path(self.data_folder_in).parent)
        return super()._get(queue)


class Transport(filesystem.Transport):
    Channel = Channel


def install() -> None:
    """Register this module's transport for `filesystem://` URLs in the current process."""
    TRANSPORT_ALIASES["filesystem"] = f"{__name__}:{Transport.__name__}"


def make_folders(root: Path) -> dict[str, Any]:
    """Create the file broker's private folders under `root`, and return the transport options."""
    messages, control = root / "messages", root / "control"
    for folder in (root, messages, control):
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    return {
        "data_folder_in": str(messages),
        "data_folder_out": str(messages),
        "control_folder": str(control),
        "polling_interval": 0.2,
    }


def unreachable(error: Exception) -> Cause:
    return Cause(
        Kind.BROKER, f"The message broker cannot be reached: {str(error) or 'no response'}"
    )


def probe(url: str, options: dict[str, Any]) -> Cause | None:
    """Return why the broker is unreachable, or None if it is reachable or file-based.

    Connecting can take several seconds.
    """
    if url.startswith("filesystem:"):
        return None
    try:
        with Connection(url, transport_options=options) as connection:
            connection.connect()
    except Exception as error:  # Each kind of broker raises its own exceptions.
        return unreachable(error)
    return None


def validate_url(variable: str, value: str) -> str:
    """Validate a broker URL without connecting to it, and return it in the form that Celery needs.

    Raises ImproperlyConfigured, naming the environment `variable`, if the URL is malformed or its
    transport is not installed.
    """
    install()  # must come first, because kombu caches the transport of each scheme
    parts = [
        with_tls_verification(service_urls.encode_credentials(variable, part))
        for part in _FAILOVER_SEPARATOR.split(value)
    ]
    for part in parts:
        scheme, found, _ = part.partition("://")
        try:
            problem = (
                ""
                if found and Connection(part).transport
                else "The URL does not start with a scheme such as redis://."
            )
        except ImportError as error:
            problem = f"A Python package needed for {scheme}:// is missing: {error}."
        except KeyError:
            problem = f"{scheme}:// is not a supported broker type."
        except ValueError:  # the error message may contain part of the password
            problem = "The host or port is not valid."
        if problem:
            raise ImproperlyConfigured(
                f"{variable} must look like redis://:password@host:6379/0. {problem}"
            )
    return ";".join(parts)
