"""The broker: which one an operator has chosen, and the one in files of a site that has only pip.

Kombu's own transport for files opens a message under its final name before it writes it, so that a
reader can meet half of it. Ours writes beside it and renames: messages appear whole or not at all.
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

from pymw_bridge.celery.connections import verified
from tournament.core import service_urls

_NEXT = re.compile(r";(?=[a-z+]+://)")  # between the addresses of brokers that stand in for another


class Channel(filesystem.Channel):
    def _put(self, queue: str, payload: Any, **kwargs: Any) -> None:
        """Queue a message; readers take them in the order of their names, so of time."""
        name = f"{time.monotonic_ns():020d}_{uuid.uuid4()}.{queue}.msg"
        folder = Path(self.data_folder_out)
        unfinished = folder / f"{name}.new"
        unfinished.write_text(dumps(payload), "utf-8")
        os.replace(unfinished, folder / name)


class Transport(filesystem.Transport):
    Channel = Channel


def install() -> None:
    """Make `filesystem://` mean this transport in this process."""
    TRANSPORT_ALIASES["filesystem"] = f"{__name__}:{Transport.__name__}"


def make_folders(root: Path) -> dict[str, Any]:
    """Make the broker's private folders under `root`; return its transport options."""
    messages, control = root / "messages", root / "control"
    for folder in (root, messages, control):
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    return {
        "data_folder_in": str(messages),
        "data_folder_out": str(messages),
        "control_folder": str(control),
        "polling_interval": 0.2,
    }


def address(variable: str, value: str) -> str:
    """The broker's address as Celery takes it; connects to nothing.

    Raises ImproperlyConfigured with a sentence if there can be no such broker here.
    """
    install()  # kombu remembers what it has found for a scheme
    parts = [verified(service_urls.encoded(variable, part)) for part in _NEXT.split(value)]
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
        except ValueError:  # its text may hold a part of the password
            problem = "The host or port is not valid."
        if problem:
            raise ImproperlyConfigured(
                f"{variable} must look like redis://:password@host:6379/0. {problem}"
            )
    return ";".join(parts)
