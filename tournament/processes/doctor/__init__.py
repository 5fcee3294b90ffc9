"""The diagnostics that only `manage.py doctor` runs, in addition to Django's system checks.

Most modules probe one external service: the proxy, the mail server, the broker or the single
sign-on provider. Start with `findings()` below, then read `management/commands/doctor.py`.
"""

from __future__ import annotations

from django.core.checks import CheckMessage

from . import broker, identity_provider, mail, proxy, sandbox


def findings() -> list[CheckMessage]:
    """Probe the external services and return the problems found.

    This takes several seconds if a service does not respond.
    """
    parts = (proxy, mail, broker, identity_provider, sandbox)
    return [finding for part in parts for finding in part.findings()]
