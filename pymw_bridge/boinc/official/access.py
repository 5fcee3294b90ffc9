"""Access to an official BOINC project: its URL, the account key, and advice when it is denied."""

from __future__ import annotations

import logging
import os
import re

from pymw_bridge.boinc.official.client import Client
from pymw_bridge.boinc.official.job_names import batch_name
from pymw_bridge.boinc.official.replies import RequestRejected, ServerAway
from pymw_bridge.boinc.official.transport import Transport
from pymw_bridge.errors import InterfaceException

__all__ = ["advice", "check_access", "create_client"]

_log = logging.getLogger(__name__)

PROJECT_VARIABLE = "PYMW_OFFICIAL_PROJECT"
KEY_VARIABLE = "PYMW_OFFICIAL_KEY"
_KEY = re.compile(r"[0-9A-Za-z_]{8,255}")

# Advice for each server error, keyed by the start of the error message.
_ADVICE = {
    "bad authenticator": (
        "the account key is wrong; you can find yours on the project's website, on your account"
        " page under 'Account keys'"
    ),
    "no authenticator": "the account key is missing",
    "no file access": (
        "this account is not allowed to submit jobs; ask the project's operator to give it access"
        " to all apps under 'Job submission access control' on manage_project.php"
    ),
    "no submit access": (
        "this account is not allowed to submit jobs to the app {app}; ask the project's operator"
        " to give it access under 'Job submission access control' on manage_project.php"
    ),
    "app not found": (
        "the project has no app named {app}; choose another app, or ask the project's operator to"
        " add the app to project.xml and run bin/xadd"
    ),
}


def create_client(project: str | None, key: str | None) -> Client:
    """Return a `Client` for the project URL and account key.

    Missing arguments are read from the environment. Raises InterfaceException if a value is still
    missing or is invalid.
    """
    url = project or os.environ.get(PROJECT_VARIABLE, "")
    if not url:
        raise InterfaceException(
            "the 'official' interface needs a project URL", f"pass one or set {PROJECT_VARIABLE}"
        )
    key = (key or os.environ.get(KEY_VARIABLE, "")).strip()
    if not _KEY.fullmatch(key):
        raise InterfaceException(
            "the 'official' interface needs an account key",
            f"set {KEY_VARIABLE} to the key shown on your account page on the project's website",
        )
    try:
        return Client(Transport(url), key)
    except ValueError as error:
        raise InterfaceException(
            "the 'official' interface cannot use this project", str(error)
        ) from error


def check_access(client: Client, app: str) -> None:
    """Raise InterfaceException, with advice, if the account may not submit jobs to `app`.

    An unavailable server is only logged, because it may come back later.
    """
    try:
        client.discard_batch(client.create_batch(app, batch_name()))
    except RequestRejected as refusal:
        client.close()
        raise InterfaceException(
            "the project is not accepting tasks", advice(refusal, app)
        ) from refusal
    except ServerAway as problem:
        _log.warning(
            "%s is unavailable (%s); tasks will wait until it is back", client.url, problem
        )


def advice(refusal: RequestRejected, app: str) -> str:
    """Return advice on a rejected request, or the server's own message for an unknown error."""
    text = str(refusal)
    for prefix, template in _ADVICE.items():
        if text.startswith(prefix):
            return template.format(app=app)
    return text
