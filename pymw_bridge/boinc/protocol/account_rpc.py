"""What a client or its user asks for at the project's addresses before the first scheduler RPC.

Source of every rule: BOINC's web RPCs as clients 7.x and 8.x use them.
"""

from __future__ import annotations

import hashlib
import re
from dataclasses import dataclass
from enum import IntEnum
from urllib.parse import urlsplit

from pymw_bridge.boinc.protocol.xml_writer import LONGEST_NAME, Lines, escape
from pymw_bridge.boinc.states import OLDEST_CLIENT

__all__ = [
    "BoincError",
    "Platform",
    "ProjectConfig",
    "check_master_url",
    "find_schedulers",
    "passwd_hash",
    "write_account",
    "write_account_exists",
    "write_error",
    "write_master_page_lines",
    "write_project_config",
]

_PROLOG = b'<?xml version="1.0" encoding="UTF-8" ?>\n'


class BoincError(IntEnum):
    """Numbers of errors that clients and the BOINC Manager have words for."""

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
    """A platform for which the project has a program."""

    name: str
    friendly_name: str


@dataclass(frozen=True, slots=True)
class ProjectConfig:
    """What `get_project_config.php` says. `client_account_creation` is whether the BOINC Manager
    may offer to make accounts; `min_client_version` is major * 10000 + minor * 100."""

    name: str
    master_url: str
    platforms: tuple[Platform, ...] = ()
    min_passwd_length: int = 6
    client_account_creation: bool = False
    invite_code_required: bool = False
    sched_stopped: bool = False
    min_client_version: int = OLDEST_CLIENT[0] * 10_000 + OLDEST_CLIENT[1] * 100


def write_project_config(config: ProjectConfig) -> bytes:
    """The reply of `get_project_config.php`."""
    out = Lines()
    with out.inside("project_config"):
        out.prose("name", config.name)
        out.name("master_url", config.master_url)
        out.name("web_rpc_url_base", config.master_url)
        out.integer("web_stopped", 0)
        out.integer("sched_stopped", config.sched_stopped)
        out.integer("min_passwd_length", config.min_passwd_length)
        out.integer("min_client_version", config.min_client_version)
        out.flag("account_creation_disabled", not config.client_account_creation)
        out.flag("client_account_creation_disabled", not config.client_account_creation)
        out.flag("invite_code_required", config.invite_code_required)
        with out.inside("platforms"):
            for platform in config.platforms:
                with out.inside("platform"):
                    out.name("platform_name", platform.name)
                    out.prose("user_friendly_name", platform.friendly_name)
    return _PROLOG + bytes(out)


def write_account(authenticator: str) -> bytes:
    """The reply to a successful `lookup_account.php` or `create_account.php`."""
    out = Lines()
    with out.inside("account_out"):
        out.name("authenticator", authenticator)
    return _PROLOG + bytes(out)


def write_account_exists() -> bytes:
    """The reply to `lookup_account.php` without a password for an address that has an account."""
    out = Lines()
    with out.inside("account_out"):
        out.flag("success")
    return _PROLOG + bytes(out)


def write_error(number: BoincError, text: str) -> bytes:
    """The reply to a web RPC that failed. It is sent with HTTP status 200."""
    out = Lines()
    with out.inside("error"):
        out.integer("error_num", number)
        out.prose("error_msg", text)
    return _PROLOG + bytes(out)


def write_master_page_lines(scheduler_url: str) -> str:
    """The two lines by which clients find the scheduler on the master page.

    Each must stand at the beginning of a line of its own. ValueError if the address is too long:
    clients read 255 bytes a line.
    """
    address = escape(scheduler_url)
    lines = (
        f"<!-- <scheduler>{address}</scheduler> -->",
        f'<link rel="boinc_scheduler" href="{address}">',
    )
    if any(len(line.encode()) >= LONGEST_NAME for line in lines):
        raise ValueError("the scheduler URL is too long for BOINC clients")
    return "".join(f"{line}\n" for line in lines)


_SCHEDULERS = re.compile(
    r'<scheduler>([^<]*+)</scheduler>|^<link rel="boinc_scheduler" href="([^"]*+)">'
)


def find_schedulers(page: str) -> list[str]:
    """The scheduler addresses that a client finds on a master page, each once, in order.

    Like clients, reads line by line and not more than 255 bytes of one at a time.
    """
    found: dict[str, None] = {}
    for line in page.splitlines():
        encoded = line.encode()
        for at in range(0, len(encoded), LONGEST_NAME):
            part = encoded[at : at + LONGEST_NAME].decode("utf-8", "replace")
            found |= {(match[1] or match[2]).strip(): None for match in _SCHEDULERS.finditer(part)}
    return [url for url in found if url]


def passwd_hash(password: str, email: str) -> str:
    """What clients send instead of a password: the MD5 of it and the lower-case e-mail address."""
    text = password + email.lower()
    return hashlib.md5(text.encode(), usedforsecurity=False).hexdigest()


def check_master_url(url: str) -> None:
    """ValueError with the reason if BOINC clients would not attach to this address.

    They need a dot in the host's name (so `localhost` will not do) and a slash at the end.
    """
    parts = urlsplit(url)
    try:
        parts.port  # noqa: B018 - it is only read now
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
    if len(url) > LONGEST_NAME:
        raise ValueError(f"the project URL is longer than {LONGEST_NAME} characters")
