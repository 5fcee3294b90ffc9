"""Django system checks for the site's configuration. Each problem has an ID and a hint."""

from __future__ import annotations

import os
import stat
from collections.abc import Sequence
from typing import Any
from urllib.parse import urlsplit

from django.conf import settings
from django.contrib.auth import get_user_model
from django.core.checks import CheckMessage, Error, Info, Tags, Warning, register
from django.db import DatabaseError, connection

from tournament.core import memory
from tournament.core.database.pool import LIMITS_QUERY, ConnectionLimit
from tournament.core.files.runtime_images import MISSING_IMAGE_ADVICE, store
from tournament.core.lab_workers import LAB_INTERFACE
from tournament.core.listen_address import is_loopback
from tournament.core.sandbox_backends import backend_status
from tournament.core.sandbox_backends import status_report as backend_lines
from tournament.domain.tournaments.selectors import pinned_images
from tournament.processes.migrate import (
    NEWER_DATABASE_ERROR,
    NEWER_DATABASE_HINT,
    unknown_migrations,
)


def demo_accounts_error(host: str | None = None) -> str:
    """Return an error message if active demo accounts make it unsafe to start the site, or "".

    Demo accounts are allowed only if `DEBUG` is on and the site is reachable only from this
    machine. `host` is the address that the web server is about to listen on, if known.
    """
    if settings.DEBUG and _only_loopback(host):
        return ""
    try:
        present = get_user_model().objects.filter(is_demo=True, is_active=True).exists()
    except DatabaseError:  # No tables exist yet, so no accounts do either.
        return ""
    if not present:
        return ""
    return (
        "This site has active demo accounts, which are allowed only when the site runs on "
        "127.0.0.1 with DEBUG=1. Use another database, or deactivate the accounts with "
        "`manage.py demo --close-accounts`."
    )


def _only_loopback(host: str | None) -> bool:
    hosts = [urlsplit(settings.SITE_URL).hostname or "", *settings.ALLOWED_HOSTS]
    return all(is_loopback(name) for name in [*hosts, *([host] if host is not None else [])])


@register(Tags.database)
def check_demo_accounts(
    databases: Sequence[str] | None = None, **kwargs: Any
) -> list[CheckMessage]:
    if not databases:
        return []
    message = demo_accounts_error()
    return [Error(message, id="tournament.E001")] if message else []


@register(Tags.database)
def check_database_version(
    databases: Sequence[str] | None = None, **kwargs: Any
) -> list[CheckMessage]:
    """Report a database that a newer version of the site has migrated.

    `migrate` runs this check too, and so leaves a newer database unchanged.
    """
    if not databases:
        return []
    try:
        unknown = unknown_migrations()
    except DatabaseError:  # Other checks report an unavailable database.
        return []
    found = NEWER_DATABASE_ERROR.format(", ".join(unknown))
    return [Error(found, hint=NEWER_DATABASE_HINT, id="tournament.E010")] if unknown else []


@register(Tags.database)
def check_connections(databases: Sequence[str] | None = None, **kwargs: Any) -> list[CheckMessage]:
    """Warn if MySQL allows too few connections for all of the site's processes together."""
    if not databases or connection.vendor != "mysql":
        return []
    try:
        with connection.cursor() as cursor:
            cursor.execute(LIMITS_QUERY)
            limit = ConnectionLimit.of(*cursor.fetchone())
    except DatabaseError:  # Other checks report an unavailable database.
        return []
    if limit.allowed >= limit.needed:
        return []
    return [
        Warning(
            f"The database allows {limit.allowed} connections, but the site needs {limit.needed} "
            f"with WEB_PROCESSES={settings.WEB_PROCESSES}. Pages may be slow to load.",
            hint=f"Set max_connections={limit.needed} on the database server. If the site's "
            "database user has its own connection limit, raise that limit too. Alternatively, "
            "lower WEB_PROCESSES.",
            id="tournament.W010",
        )
    ]


@register(Tags.database)
def check_images(databases: Sequence[str] | None = None, **kwargs: Any) -> list[CheckMessage]:
    """Warn if an unfinished tournament cannot continue because its runtime image is missing."""
    if not databases:
        return []
    try:
        pinned = pinned_images(in_progress=True)
    except DatabaseError:  # Other checks report an unavailable database.
        return []
    return [
        Warning(
            f"The runtime image {image} is missing. These tournaments cannot finish without it: "
            f"{', '.join(names)}.",
            hint=MISSING_IMAGE_ADVICE,
            id="tournament.W011",
        )
        for image, names in pinned.items()
        if store().get(image) is None
    ]


@register(Tags.files)
def check_var(**kwargs: Any) -> list[CheckMessage]:
    if not os.access(settings.VAR, os.W_OK | os.X_OK):
        return [
            Error(
                f"The data directory {settings.VAR} is not writable.",
                hint="Give the site's user write access to the directory, or set VAR_DIR to "
                "another one.",
                id="tournament.E002",
            )
        ]
    if stat.S_IMODE(settings.VAR.stat().st_mode) & 0o077:
        return [
            Error(
                f"The data directory {settings.VAR} is accessible to other users of this machine.",
                hint="The data directory contains the secret key, the database and students' "
                f"code. Run: chmod 700 {settings.VAR}",
                id="tournament.E003",
            )
        ]
    return []


@register(Tags.database)  # Only `doctor` and `migrate` run these, not every command.
def check_memory(databases: Sequence[str] | None = None, **kwargs: Any) -> list[CheckMessage]:
    needed, fitting = memory.match_workers() + settings.WORKER_PROCESSES, memory.live_matches()
    if not databases or needed <= fitting:
        return []
    return [
        Warning(
            f"Up to {needed} matches and checks run at once, but only {fitting} fit into memory if "
            "every team uses its whole limit.",
            hint="Lower MATCH_WORKERS or WORKER_PROCESSES, or give the site more memory.",
            id="tournament.W012",
        )
    ]


@register(Tags.security)
def check_isolation(**kwargs: Any) -> list[CheckMessage]:
    if settings.SANDBOX != "process":
        return []
    return [
        Warning(
            "Agents are not sandboxed. With SANDBOX=process, they run as ordinary child "
            "processes with resource limits.",
            hint="Unset SANDBOX to run agents in the WebAssembly sandbox.",
            id="tournament.W001",
        )
    ]


@register(Tags.security)
def check_backends(**kwargs: Any) -> list[CheckMessage]:
    """Warn if the `SANDBOX` backend is unavailable, and likewise `native` if it is allowed."""
    required = {settings.SANDBOX: "tournament.W002"}
    if settings.NATIVE_TRUSTED:
        required.setdefault("native", "tournament.W005")
    found = [(backend_status(name), code) for name, code in required.items()]
    return [
        Warning(
            f"The {status.name} backend is not available. {status.missing}",
            hint="Submissions cannot be checked until this is fixed."
            if status.name == settings.SANDBOX
            else "Native tournaments cannot be created until this is fixed.",
            id=code,
        )
        for status, code in found
        if not status.complete
    ]


@register(Tags.security, deploy=True)
def report_backends(**kwargs: Any) -> list[CheckMessage]:
    return [Info(line, id="tournament.I001") for line in backend_lines()]


@register(Tags.security)
def check_proxy(**kwargs: Any) -> list[CheckMessage]:
    if not settings.HTTPS or settings.SECURE_PROXY_SSL_HEADER:
        return []
    return [
        Warning(
            "SITE_URL uses https but BEHIND_PROXY is not set, so every page will redirect in a "
            "loop.",
            hint="Run the site behind a reverse proxy that sets X-Forwarded-Proto, and set "
            "BEHIND_PROXY=1.",
            id="tournament.W003",
        )
    ]


@register(Tags.security)
def check_user(**kwargs: Any) -> list[CheckMessage]:
    if os.geteuid() != 0 or settings.DEBUG:
        return []
    return [
        Warning(
            "The site is running as root.",
            hint="Run the site as a dedicated user that owns only the site's files.",
            id="tournament.W004",
        )
    ]


@register(Tags.security)
def check_debug(**kwargs: Any) -> list[CheckMessage]:
    if not settings.DEBUG or _only_loopback(None):
        return []
    return [
        Error(
            "DEBUG is on, but the site is configured to be reachable from other machines.",
            hint="Unset DEBUG, or use only localhost and loopback addresses in SITE_URL and "
            "ALLOWED_HOSTS.",
            id="tournament.E004",
        )
    ]


@register(Tags.security)
def check_lab(**kwargs: Any) -> list[CheckMessage]:
    """Report an error if the broker is file-based, which the site's lab machines cannot reach."""
    if settings.PYMW_INTERFACE != LAB_INTERFACE or not settings.CELERY_BROKER_URL.startswith(
        "filesystem:"
    ):
        return []
    return [
        Error(
            "PYMW_INTERFACE=celery requires a message broker that the lab machines can reach.",
            hint="Set CELERY_BROKER_URL to the same Redis or RabbitMQ server on this machine "
            "and on every lab machine.",
            id="tournament.E012",
        )
    ]
