"""The requests that a BOINC client makes before it first contacts a project's scheduler.

These are the account RPCs and the download of the master page, the project's home page that lists
its scheduler URLs. The formats follow BOINC's web RPCs as used by clients 7.x and 8.x.
"""

from __future__ import annotations

import hashlib
from dataclasses import dataclass
from enum import IntEnum
from urllib.parse import urlsplit

from pymw_bridge.boinc.protocol.xml_writer import MAX_NAME_BYTES, XmlWriter, escape
from pymw_bridge.boinc.states import OLDEST_CLIENT

__all__ = [
    "BoincError",
    "Platform",
    "ProjectConfig",
    "check_master_url",
    "passwd_hash",
    "write_account",
    "write_error",
    "write_master_page_lines",
    "write_project_config",
]

_PROLOG = b'<?xml version="1.0" encoding="UTF-8" ?>\n'


class BoincError(IntEnum):
    """Error codes for which BOINC clients and BOINC Manager have their own messages."""

    GENERIC = -1
    XML_PARSE = -112
    DB_NOT_FOUND = -136
    DB_NOT_UNIQUE = -137
    PROJECT_DOWN = -183
    BAD_USER_NAME = -188
    BAD_EMAIL_ADDR = -205
    BAD_PASSWD = -206
    ACCT_CREATION_DISABLED = -208
    INVITATION_CODE = -209


@dataclass(frozen=True, slots=True)
class Platform:
    name: str
    friendly_name: str


@dataclass(frozen=True, slots=True)
class ProjectConfig:
    """The content of the `get_project_config.php` reply.

    `client_account_creation` allows BOINC Manager to offer account creation. `min_client_version`
    is major * 10000 + minor * 100.
    """

    name: str
    master_url: str
    platforms: tuple[Platform, ...] = ()
    min_passwd_length: int = 6
    client_account_creation: bool = False
    invite_code_required: bool = False
    sched_stopped: bool = False
    min_client_version: int = OLDEST_CLIENT[0] * 10_000 + OLDEST_CLIENT[1] * 100


def write_project_config(config: ProjectConfig) -> bytes:
    out = XmlWriter()
    with out.element("project_config"):
        out.text("name", config.name)
        out.name("master_url", config.master_url)
        out.name("web_rpc_url_base", config.master_url)
        out.integer("web_stopped", 0)
        out.integer("sched_stopped", config.sched_stopped)
        out.integer("min_passwd_length", config.min_passwd_length)
        out.integer("min_client_version", config.min_client_version)
        out.flag("account_creation_disabled", not config.client_account_creation)
        out.flag("client_account_creation_disabled", not config.client_account_creation)
        out.flag("invite_code_required", config.invite_code_required)
        with out.element("platforms"):
            for platform in config.platforms:
                with out.element("platform"):
                    out.name("platform_name", platform.name)
                    out.text("user_friendly_name", platform.friendly_name)
    return _PROLOG + bytes(out)


def write_account(authenticator: str) -> bytes:
    out = XmlWriter()
    with out.element("account_out"):
        out.name("authenticator", authenticator)
    return _PROLOG + bytes(out)


def write_error(number: BoincError, text: str) -> bytes:
    """Return the XML reply for a failed web RPC. Send it with HTTP status 200."""
    out = XmlWriter()
    with out.element("error"):
        out.integer("error_num", number)
        out.text("error_msg", text)
    return _PROLOG + bytes(out)


def write_master_page_lines(scheduler_url: str) -> str:
    """Return the two HTML lines from which clients read the scheduler URL on the master page.

    Each must be placed at the start of its own line. Raises ValueError if the URL is too long,
    because clients read only 255 bytes per line.
    """
    url = escape(scheduler_url)
    lines = (
        f"<!-- <scheduler>{url}</scheduler> -->",
        f'<link rel="boinc_scheduler" href="{url}">',
    )
    if any(len(line.encode()) >= MAX_NAME_BYTES for line in lines):
        raise ValueError("the scheduler URL is too long for BOINC clients")
    return "".join(f"{line}\n" for line in lines)


def passwd_hash(password: str, email: str) -> str:
    """Return the hash that clients send instead of a password."""
    text = password + email.lower()
    return hashlib.md5(text.encode(), usedforsecurity=False).hexdigest()


def check_master_url(url: str) -> None:
    """Raise ValueError if BOINC clients cannot attach to this URL.

    Clients require a dot in the host name, which rules out `localhost`, and a trailing slash.
    """
    parts = urlsplit(url)
    try:
        parts.port  # noqa: B018 - reading the property validates the port
    except ValueError as error:
        raise ValueError(f"BOINC clients cannot attach to {url!r}: {error}") from error
    if parts.scheme not in ("http", "https") or "." not in (parts.hostname or "").strip("."):
        raise ValueError(
            f"BOINC clients cannot attach to {url!r}: the URL must start with http:// or https://"
            " and have a dot in its host name (use 127.0.0.1 instead of localhost)"
        )
    if not parts.path.endswith("/") or parts.query or parts.fragment or "//" in parts.path:
        raise ValueError(
            f"BOINC clients cannot attach to {url!r}: the URL must end with a single slash and"
            " must not contain ? or #"
        )
    if len(url) > MAX_NAME_BYTES:
        raise ValueError(f"the project URL is longer than {MAX_NAME_BYTES} characters")
