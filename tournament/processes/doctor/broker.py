"""The `doctor` command's check that the Celery message broker is reachable."""

from __future__ import annotations

from django.conf import settings
from django.core.checks import CheckMessage, Warning
from kombu import Connection


def findings() -> list[CheckMessage]:
    """Return a warning if the broker is unreachable. A file-based broker is not checked."""
    url = settings.CELERY_BROKER_URL
    if url.startswith("filesystem:"):
        return []
    try:
        with Connection(url, transport_options=settings.CELERY_BROKER_TRANSPORT_OPTIONS) as broker:
            broker.connect()
    except Exception as error:  # Each kind of broker raises its own exceptions.
        return [
            Warning(
                f"Cannot connect to the message broker: {error}",
                hint="Check that CELERY_BROKER_URL is correct and that the broker is running. "
                "Submissions will not be checked until the broker is reachable.",
                id="tournament.W020",
            )
        ]
    return []
