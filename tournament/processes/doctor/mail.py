"""The `doctor` command's checks of the mail server connection and of undelivered emails."""

from __future__ import annotations

import os
import ssl
from smtplib import SMTPAuthenticationError, SMTPException, SMTPNotSupportedError
from typing import Any

from django.conf import settings
from django.core.checks import CheckMessage, Warning
from django.db import DatabaseError

from tournament.core.background import work_queue
from tournament.core.background.mail import UNDELIVERED, Mail
from tournament.core.background.smtp import describe, mail_connection, mail_options
from tournament.core.listen_address import is_loopback

CONNECT_TIMEOUT = 10
DOCKER_HOST_NAME = "host.docker.internal"
RELAY_HINT = (
    "The relay must listen on Docker's bridge (usually 172.17.0.1), not only on 127.0.0.1. The "
    "relay and the server's firewall must both accept connections from the container's network."
)


def findings() -> list[CheckMessage]:
    if not settings.HAS_MAIL_SERVER:
        return []
    try:
        undelivered = [finding for kind in work_queue.kinds() for finding in _undelivered(kind)]
    except DatabaseError:  # other checks report a missing database or pending migrations
        undelivered = []
    return [*_check_connection(), *undelivered]


def _undelivered(kind: work_queue.Kind) -> list[CheckMessage]:
    if not issubclass(kind.model, Mail):
        return []
    mails = kind.model._default_manager.filter(UNDELIVERED)
    latest = mails.order_by("started_at").last()
    if latest is None:
        return []
    return [
        Warning(
            f"Some {kind.label} were delayed, rejected or not confirmed by the mail server "
            f"({mails.count()} in total). Latest error: {latest.error}",
            hint="Course staff can resend or dismiss these emails at /instructor/emails/.",
            id="tournament.W041",
        )
    ]


def _check_connection() -> list[CheckMessage]:
    """Connect to the mail server, and sign in if a password is set. No email is sent."""
    try:
        with mail_connection(timeout=CONNECT_TIMEOUT):
            return []
    except (SMTPException, OSError) as error:
        options = mail_options()
        server = f"{options['host']}:{options['port']}"
        return [
            Warning(
                f"Cannot send email through {server}: {describe(error)}",
                hint=_hint(error, options),
                id="tournament.W021",
            )
        ]


def _hint(error: Exception, options: dict[str, Any]) -> str:
    if isinstance(error, SMTPAuthenticationError):
        return (
            "Check EMAIL_HOST_USER and EMAIL_HOST_PASSWORD. If your provider has disabled password"
            " sign-in for SMTP, as Microsoft 365 is doing, ask your IT department for a relay."
        )
    if isinstance(error, SMTPNotSupportedError):
        return (
            "The mail server does not support STARTTLS or authentication on this port. Try "
            "another EMAIL_PORT, or set EMAIL_USE_TLS=0."
        )
    if isinstance(error, ssl.SSLCertVerificationError):
        return (
            "Check that the mail server's certificate is valid for EMAIL_HOST and was issued by "
            "a trusted certificate authority."
        )
    if isinstance(error, ssl.SSLError):
        return "This port does not use implicit TLS. Unset EMAIL_USE_SSL, or set EMAIL_PORT=465."
    if os.environ.get("IN_CONTAINER") and not isinstance(error, SMTPException):
        host = options["host"].lower()
        if is_loopback(host):
            return (
                f"The site runs in a container, so {host} is the container itself, not the server. "
                f"To use a mail relay on the server, set EMAIL_HOST={DOCKER_HOST_NAME}. "
                f"{RELAY_HINT}"
            )
        if host == DOCKER_HOST_NAME:
            return f"Check that EMAIL_PORT is the port of the server's mail relay. {RELAY_HINT}"
    if options["port"] == 465 and options["use_tls"]:
        return "Port 465 uses implicit TLS, not STARTTLS. Unset EMAIL_USE_TLS."
    return (
        "Check that EMAIL_HOST and EMAIL_PORT are correct and that no firewall is blocking the "
        "connection."
    )
