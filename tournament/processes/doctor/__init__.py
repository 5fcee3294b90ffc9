"""Programs that the site works with: proxy, mail server, broker. Only the doctor asks them."""

from __future__ import annotations

from django.core.checks import CheckMessage

from . import broker, identity_provider, mail, proxy


def findings() -> list[CheckMessage]:
    """What does not work with them; takes some seconds where one does not answer."""
    return [*proxy.findings(), *mail.findings(), *broker.findings(), *identity_provider.findings()]
