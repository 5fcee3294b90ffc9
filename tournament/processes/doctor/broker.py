"""The `doctor` command's check that the Celery message broker is reachable."""

from __future__ import annotations

from django.conf import settings
from django.core.checks import CheckMessage, Warning

from tournament.core.background import broker


def findings() -> list[CheckMessage]:
    cause = broker.probe(settings.CELERY_BROKER_URL, settings.CELERY_BROKER_TRANSPORT_OPTIONS)
    if cause is None:
        return []
    return [
        Warning(
            cause.sentence,
            hint="Check that CELERY_BROKER_URL is correct and that the broker is running. "
            "Submissions will not be checked until the broker is reachable.",
            id="tournament.W020",
        )
    ]
