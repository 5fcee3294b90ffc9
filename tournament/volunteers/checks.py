"""Django system checks for configuration problems that affect volunteer computing."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from django.conf import settings
from django.core.checks import CheckMessage, Error, Tags, Warning, register
from django.db import DatabaseError

from pacman_engine import ENGINE_VERSION
from pymw_bridge.boinc.protocol.account_rpc import check_master_url
from tournament.domain.tournaments.labels import uses_external_project

from .keyring import UnusableKeyring, keyring
from .models import AppVersion
from .project import APPS, master_url, programs

MAX_KEY_FILE_SIZE = 10_000  # bytes
BOINC_INTERFACES = ("boinc", "fallback")


@register(Tags.security)
def check_project(**kwargs: Any) -> list[CheckMessage]:
    if settings.PYMW_INTERFACE not in BOINC_INTERFACES:
        return []
    return [*_check_url(), *_check_public_key()]


@register(Tags.security)
def check_official(**kwargs: Any) -> list[CheckMessage]:
    """Check that the external BOINC project's URL and account key are set, if the site uses one."""
    if not uses_external_project() or (
        settings.PYMW_OFFICIAL_PROJECT and settings.PYMW_OFFICIAL_KEY
    ):
        return []
    return [
        Error(
            "PYMW_INTERFACE=official requires a BOINC project's URL and an account key.",
            hint="Set PYMW_OFFICIAL_PROJECT and PYMW_OFFICIAL_KEY, or choose another interface.",
            id="tournament.E011",
        )
    ]


@register(Tags.database)
def check_program(**kwargs: Any) -> list[CheckMessage]:
    """Warn if no current volunteer app is published, as BOINC clients then receive no work.

    The check is skipped if the database cannot be queried.
    """
    if settings.PYMW_INTERFACE not in BOINC_INTERFACES:
        return []
    try:
        usable = AppVersion.objects.workers()
        apps = set(usable.order_by().values_list("app_name", flat=True))
    except DatabaseError:
        return []
    if apps.intersection(programs()[APPS[ENGINE_VERSION]]):
        return []
    return [
        Warning(
            "The published volunteer app is from an older release, so BOINC clients receive no "
            "work from new tournaments."
            if apps
            else "The volunteer app has not been published, so BOINC clients receive no work.",
            hint="Run `manage.py boinc_release deploy`, or see 'Publish the volunteer app' in "
            "docs/machines.md.",
            id="tournament.W009",
        )
    ]


@register(Tags.security)
def check_private_key(**kwargs: Any) -> list[CheckMessage]:
    """Warn about private signing keys on the web server.

    Anyone who has the private key can run programs on all volunteers' machines.
    """
    folder = settings.VAR / "boinc"
    found = [path for path in folder.glob("*") if path.is_file() and _is_private_key(path)]
    return [
        Warning(
            f"A private key is stored on the web server: {path}",
            hint="Move the key to a machine that is not a server, and sign the volunteer app there "
            "with: manage.py boinc_release sign",
            id="tournament.W008",
        )
        for path in found
    ]


def _check_url() -> list[CheckMessage]:
    try:
        check_master_url(master_url())
    except ValueError as error:
        hint = "Set SITE_URL to a URL that volunteers can reach."
        return [Error(f"{error}.", hint=hint, id="tournament.E006")]
    return []


def _check_public_key() -> list[CheckMessage]:
    try:
        if keyring().public_key:
            return []
        problem = "No signing key has been set up for the volunteer app."
    except UnusableKeyring as error:
        problem = f"{error}."
    return [
        Warning(
            problem,
            hint="Create a signing key and publish the app. See: manage.py boinc_release --help",
            id="tournament.W007",
        )
    ]


def _is_private_key(path: Path) -> bool:
    return path.stat().st_size < MAX_KEY_FILE_SIZE and b"PRIVATE KEY" in path.read_bytes()
