"""Does the proxy pass on what the site must know? Asked as a visitor would, at SITE_URL.

The lines in the hints are nginx's; docs/installation.md has them all.
"""

from __future__ import annotations

import json
import ssl
from collections.abc import Iterator
from contextlib import closing
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from typing import Any
from urllib.parse import urlsplit

from django.conf import settings
from django.core.checks import CheckMessage, Info, Warning

from tournament.core.bind import is_loopback
from tournament.volunteers.checks import BOINC_INTERFACES
from tournament.volunteers.project import PREFIX
from tournament.web.pages import proxy_check

SECONDS = 10
SILENCE = 3
"""Seconds after which a proxy that has not refused a length waits for the body."""
CLAIMED = "192.0.2.7"
"""An address that no visitor has."""
FORM = 100_000  # bytes of an upload besides the file
OUTPUT = 20_000_000  # bytes that volunteers may send at a time


def findings() -> list[CheckMessage]:
    """Each mistake with the line to add; less where the site is not up yet."""
    return [*_way_past(), *_seen_from_outside()]


def _way_past() -> Iterator[CheckMessage]:
    host = settings.WEB_HOST
    if is_loopback(host):
        return
    if settings.SECURE_PROXY_SSL_HEADER:
        yield Warning(
            f"The site listens on {host}, so a client that bypasses the proxy can fake its IP "
            "address.",
            hint="Unset WEB_HOST, or use a firewall so that only the proxy can reach WEB_PORT.",
            id="tournament.W028",
        )
    elif is_loopback(_host()):
        yield Warning(
            "Other machines can reach the site, but links in its pages and emails point to "
            f"{settings.SITE_URL}.",
            hint="Set SITE_URL to the site's public URL.",
            id="tournament.W029",
        )


def _seen_from_outside() -> list[CheckMessage]:
    try:
        return list(_mistakes())
    except ssl.SSLCertVerificationError as error:
        return [
            Warning(
                f"The TLS certificate of {settings.SITE_URL} is not trusted: "
                f"{error.verify_message}",
                hint="Browsers will show a warning, and BOINC clients will refuse to connect. "
                "Check that the proxy serves the full certificate chain.",
                id="tournament.W022",
            )
        ]
    except (OSError, HTTPException, ValueError) as error:
        if not settings.HTTPS and is_loopback(_host()):
            return _another_port()
        return [
            Info(
                f"Cannot reach {settings.SITE_URL} from this machine ({error}), so the proxy "
                "configuration was not checked.",
                hint="Run `manage.py doctor` again once the site is running.",
                id="tournament.I002",
            )
        ]


def _another_port() -> list[CheckMessage]:
    """SITE_URL follows WEB_PORT unless somebody has set it."""
    if settings.SECURE_PROXY_SSL_HEADER or urlsplit(settings.SITE_URL).port == settings.WEB_PORT:
        return []
    return [
        Warning(
            f"Links in pages and emails point to {settings.SITE_URL}, which is not responding. "
            f"The site is configured to listen on port {settings.WEB_PORT}.",
            hint="Unset SITE_URL so that it is derived from WEB_HOST and WEB_PORT.",
            id="tournament.W030",
        )
    ]


def _mistakes() -> Iterator[CheckMessage]:
    with closing(_connection()) as connection:
        headers = {proxy_check.HEADER: proxy_check.new_pass(), "X-Forwarded-For": CLAIMED}
        connection.request("GET", f"/{proxy_check.PATH}", headers=headers)
        port = connection.sock.getsockname()[1]
        answer = connection.getresponse()
        content = answer.read()
    if answer.status == 400:
        yield _wrong_host("an unknown host name")
    elif answer.status != 200:
        yield Warning(
            f"{settings.SITE_URL} does not appear to point to this site: a test request returned "
            f"HTTP {answer.status}.",
            hint="Check that proxy_pass points to WEB_HOST and WEB_PORT, and that you are "
            "running doctor with the same SECRET_KEY or VAR_DIR as the site.",
            id="tournament.W023",
        )
    else:
        seen = json.loads(content)
        yield from _wrong_scheme(seen)
        yield from _wrong_address(seen, str(port))
        if urlsplit(f"//{seen['host']}").hostname != _host():
            yield _wrong_host(seen["host"])
        yield from _small_bodies()


def _wrong_scheme(seen: dict[str, Any]) -> Iterator[CheckMessage]:
    if settings.HTTPS and settings.SECURE_PROXY_SSL_HEADER and not seen["secure"]:
        yield Warning(
            "The proxy does not tell the site that requests use https, so pages redirect in a "
            "loop.",
            hint="For nginx, add: proxy_set_header X-Forwarded-Proto $scheme;",
            id="tournament.W024",
        )


def _wrong_address(seen: dict[str, Any], port: str) -> Iterator[CheckMessage]:
    """The port tells whether our own connection has arrived, or one that a proxy made."""
    if settings.SECURE_PROXY_SSL_HEADER:
        wrong = seen["address"] == CLAIMED or not seen["forwarded"]
        hint = "For nginx, add: proxy_set_header X-Forwarded-For $remote_addr;"
    else:
        wrong = seen["port"] != port and is_loopback(seen["address"])
        hint = "Set BEHIND_PROXY=1."
    if wrong:
        yield Warning(
            "The site cannot determine visitors' IP addresses, so the limit on failed sign-ins "
            "will not work properly. It may lock everyone out, or an attacker may be able to "
            "bypass it.",
            hint=hint,
            id="tournament.W025",
        )


def _wrong_host(name: str) -> CheckMessage:
    return Warning(
        f"The proxy's Host header contains {name} instead of {_host()}.",
        hint="For nginx, add: proxy_set_header Host $host;",
        id="tournament.W026",
    )


def _small_bodies() -> Iterator[CheckMessage]:
    wanted = {f"/{proxy_check.PATH}": settings.UPLOAD_MAX_BYTES + FORM}
    if settings.PYMW_INTERFACE in BOINC_INTERFACES:
        wanted[f"{PREFIX}nothing"] = OUTPUT
    for path, nbytes in wanted.items():
        if not _takes(path, nbytes):
            yield Warning(
                f"The proxy rejects {nbytes / 1e6:.0f} MB uploads to /{path.split('/')[1]}/.",
                hint=f"For nginx, add: client_max_body_size {-(-nbytes // 2**20)}m;",
                id="tournament.W027",
            )


def _takes(path: str, nbytes: int) -> bool:
    """Whether a body of so many bytes is welcome; none is sent."""
    with closing(_connection()) as connection:
        connection.putrequest("POST", path)
        connection.putheader("Content-Length", str(nbytes))
        connection.putheader("Expect", "100-continue")
        connection.endheaders()
        connection.sock.settimeout(SILENCE)
        try:
            return b" 413 " not in connection.sock.recv(64)
        except TimeoutError:
            return True


def _connection() -> HTTPConnection:
    site = urlsplit(settings.SITE_URL)
    if settings.HTTPS:
        context = ssl.create_default_context()
        return HTTPSConnection(_host(), site.port, timeout=SECONDS, context=context)
    return HTTPConnection(_host(), site.port, timeout=SECONDS)


def _host() -> str:
    return urlsplit(settings.SITE_URL).hostname or ""
