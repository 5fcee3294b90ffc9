"""Does the broker answer?"""

from __future__ import annotations

from django.conf import settings
from django.core.checks import CheckMessage, Warning
from kombu import Connection


def findings() -> list[CheckMessage]:
    """Nothing where the broker is files."""
    url = settings.CELERY_BROKER_URL
    if url.startswith("filesystem:"):
        return []
    try:
        with Connection(url, transport_options=settings.CELERY_BROKER_TRANSPORT_OPTIONS) as broker:
            broker.connect()
    except Exception as error:  # each kind of broker has its own
        return [
            Warning(
                f"Cannot connect to the message broker: {error}",
                hint="Check that CELERY_BROKER_URL is correct and that the broker is running. "
                "Submissions will not be checked until the broker is reachable.",
                id="tournament.W020",
            )
        ]
    return []
