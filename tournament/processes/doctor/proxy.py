"""The `doctor` command's checks of the reverse proxy, made by sending requests to `SITE_URL`.

The hints quote nginx directives. `docs/installation.md` has the complete configuration.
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

from tournament.core.listen_address import is_loopback
from tournament.volunteers.checks import BOINC_INTERFACES
from tournament.volunteers.project import PREFIX
from tournament.web.pages import proxy_check

REQUEST_TIMEOUT = 10
REJECTION_TIMEOUT = 3
"""Seconds to wait for the proxy to reject a `Content-Length` before assuming that it is
accepted.
"""
FORGED_IP = "192.0.2.7"
"""A reserved IP address that no real visitor has. The test request sends it in
`X-Forwarded-For`.
"""
FORM_OVERHEAD_BYTES = 100_000  # Bytes in an upload request in addition to the file.
MAX_OUTPUT_BYTES = 20_000_000  # Bytes that a volunteer's host may send in one request.


def findings() -> list[CheckMessage]:
    """Return a message for each proxy misconfiguration, with a hint on how to fix it.

    Most of the checks are skipped if the site is not running.
    """
    return [*_check_listen_address(), *_check_site_url()]


def _check_listen_address() -> Iterator[CheckMessage]:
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


def _check_site_url() -> list[CheckMessage]:
    try:
        return list(_probe_proxy())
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
            return _check_port()
        return [
            Info(
                f"Cannot reach {settings.SITE_URL} from this machine ({error}), so the proxy "
                "configuration was not checked.",
                hint="Run `manage.py doctor` again once the site is running.",
                id="tournament.I002",
            )
        ]


def _check_port() -> list[CheckMessage]:
    """Warn if `SITE_URL` has a different port from `WEB_PORT` and no proxy is configured.

    The ports can differ only if the operator has set `SITE_URL` explicitly.
    """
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


def _probe_proxy() -> Iterator[CheckMessage]:
    with closing(_connection()) as connection:
        headers = {proxy_check.HEADER: proxy_check.new_token(), "X-Forwarded-For": FORGED_IP}
        connection.request("GET", f"/{proxy_check.PATH}", headers=headers)
        port = connection.sock.getsockname()[1]
        response = connection.getresponse()
        content = response.read()
    if response.status == 400:
        yield _host_header_warning("an unknown host name")
    elif response.status != 200:
        yield Warning(
            f"{settings.SITE_URL} does not appear to point to this site: a test request returned "
            f"HTTP {response.status}.",
            hint="Check that proxy_pass points to WEB_HOST and WEB_PORT, and that you are "
            "running doctor with the same SECRET_KEY or VAR_DIR as the site.",
            id="tournament.W023",
        )
    else:
        seen = json.loads(content)
        yield from _check_scheme(seen)
        yield from _check_client_ip(seen, str(port))
        if urlsplit(f"//{seen['host']}").hostname != _host():
            yield _host_header_warning(seen["host"])
        yield from _check_body_limits()


def _check_scheme(seen: dict[str, Any]) -> Iterator[CheckMessage]:
    if settings.HTTPS and settings.SECURE_PROXY_SSL_HEADER and not seen["secure"]:
        yield Warning(
            "The proxy does not tell the site that requests use https, so pages redirect in a "
            "loop.",
            hint="For nginx, add: proxy_set_header X-Forwarded-Proto $scheme;",
            id="tournament.W024",
        )


def _check_client_ip(seen: dict[str, Any], port: str) -> Iterator[CheckMessage]:
    """Warn if the site cannot determine a visitor's real IP address.

    `seen` is the site's report on a test request that `doctor` sent from the source port `port`. If
    it shows another port, the request came through a proxy.
    """
    if settings.SECURE_PROXY_SSL_HEADER:
        wrong = seen["address"] == FORGED_IP or not seen["forwarded"]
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


def _host_header_warning(name: str) -> CheckMessage:
    return Warning(
        f"The proxy's Host header contains {name} instead of {_host()}.",
        hint="For nginx, add: proxy_set_header Host $host;",
        id="tournament.W026",
    )


def _check_body_limits() -> Iterator[CheckMessage]:
    wanted = {f"/{proxy_check.PATH}": settings.UPLOAD_MAX_BYTES + FORM_OVERHEAD_BYTES}
    if settings.PYMW_INTERFACE in BOINC_INTERFACES:
        wanted[f"{PREFIX}nothing"] = MAX_OUTPUT_BYTES
    for path, nbytes in wanted.items():
        if not _accepts_body_size(path, nbytes):
            yield Warning(
                f"The proxy rejects {nbytes / 1e6:.0f} MB uploads to /{path.split('/')[1]}/.",
                hint=f"For nginx, add: client_max_body_size {-(-nbytes // 2**20)}m;",
                id="tournament.W027",
            )


def _accepts_body_size(path: str, nbytes: int) -> bool:
    """Return True if the proxy accepts a `Content-Length` of `nbytes`. No body is sent."""
    with closing(_connection()) as connection:
        connection.putrequest("POST", path)
        connection.putheader("Content-Length", str(nbytes))
        connection.putheader("Content-Type", "multipart/form-data; boundary=doctor")
        connection.putheader("Expect", "100-continue")
        connection.endheaders()
        connection.sock.settimeout(REJECTION_TIMEOUT)
        try:
            return b" 413 " not in connection.sock.recv(64)
        except TimeoutError:
            return True


def _connection() -> HTTPConnection:
    site = urlsplit(settings.SITE_URL)
    if settings.HTTPS:
        context = ssl.create_default_context()
        return HTTPSConnection(_host(), site.port, timeout=REQUEST_TIMEOUT, context=context)
    return HTTPConnection(_host(), site.port, timeout=REQUEST_TIMEOUT)


def _host() -> str:
    return urlsplit(settings.SITE_URL).hostname or ""
