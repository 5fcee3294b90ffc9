"""Getting into a project: its address, the key of an account there, and what is in the way."""

from __future__ import annotations

import logging
import os
import re

from pymw_bridge.boinc.official.client import Client
from pymw_bridge.boinc.official.names import batch_name
from pymw_bridge.boinc.official.replies import Refused, ServerAway
from pymw_bridge.boinc.official.transport import Web
from pymw_bridge.errors import InterfaceException

__all__ = ["advice", "client_of", "enter"]

_log = logging.getLogger(__name__)

PROJECT = "PYMW_OFFICIAL_PROJECT"
KEY = "PYMW_OFFICIAL_KEY"
_KEY = re.compile(r"[0-9A-Za-z_]{8,255}")

# What the operator of a project does about a refusal, by how that begins.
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


def client_of(project: str | None, key: str | None) -> Client:
    """A client of the project at an address, for the account with a key.

    What is not given is taken from the environment; InterfaceException if it is not there either.
    """
    url = project or os.environ.get(PROJECT, "")
    if not url:
        raise InterfaceException(
            "the 'official' interface needs a project URL", f"pass one or set {PROJECT}"
        )
    key = (key or os.environ.get(KEY, "")).strip()
    if not _KEY.fullmatch(key):
        raise InterfaceException(
            "the 'official' interface needs an account key",
            f"set {KEY} to the key shown on your account page on the project's website",
        )
    try:
        return Client(Web(url), key)
    except ValueError as error:
        raise InterfaceException(
            "the 'official' interface cannot use this project", str(error)
        ) from error


def enter(client: Client, app: str) -> None:
    """Try whether the account may submit jobs; InterfaceException says what is in the way.

    A project that does not answer now may do so later: that is only logged.
    """
    try:
        client.discard_batch(client.create_batch(app, batch_name()))
    except Refused as refusal:
        client.close()
        raise InterfaceException(
            "the project is not accepting tasks", advice(refusal, app)
        ) from refusal
    except ServerAway as problem:
        _log.warning(
            "%s is unavailable (%s); tasks will wait until it is back", client.url, problem
        )


def advice(refusal: Refused, app: str) -> str:
    """What somebody must do about a refusal; its own words if that is not known."""
    text = str(refusal)
    for beginning, sentence in _ADVICE.items():
        if text.startswith(beginning):
            return sentence.format(app=app)
    return text
