"""Reads the mail server's settings from the environment."""

from __future__ import annotations

from typing import Any

from django.core.exceptions import ImproperlyConfigured

from tournament.core import env

TIMEOUT = 20
"""Seconds to wait for the mail server."""


def smtp_options() -> dict[str, Any]:
    """Return the options of Django's SMTP backend. The host is empty if the site has no server."""
    port = env.number("EMAIL_PORT", 587, minimum=1, maximum=65535)
    username = env.text("EMAIL_HOST_USER")
    # Port 465 uses implicit TLS (EMAIL_USE_SSL), and other ports use STARTTLS (EMAIL_USE_TLS). A
    # mail server on port 25 that needs no password often has no certificate either.
    use_ssl = env.flag("EMAIL_USE_SSL", default=port == 465 and not env.flag("EMAIL_USE_TLS"))
    use_tls = env.flag("EMAIL_USE_TLS", default=not use_ssl and (port != 25 or bool(username)))
    if use_ssl and use_tls:
        raise ImproperlyConfigured(
            "Set EMAIL_USE_SSL (implicit TLS) or EMAIL_USE_TLS (STARTTLS), not both."
        )
    return {
        "host": env.text("EMAIL_HOST"),
        "port": port,
        "username": username,
        "password": env.text("EMAIL_HOST_PASSWORD"),
        "use_ssl": use_ssl,
        "use_tls": use_tls,
        "timeout": TIMEOUT,
    }
