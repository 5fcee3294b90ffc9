"""Sending one HTTP request, with timeouts and a size limit. Redirects are never followed."""

from __future__ import annotations

import os
import socket
import ssl
import sys
import urllib.request
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from email.message import Message
from functools import cache
from http.client import HTTPException, HTTPResponse, IncompleteRead
from time import monotonic
from urllib.error import URLError

from pacman_engine.client.errors import ClientError, NetworkError
from pacman_engine.client.site_urls import is_local, parse_url

TIMEOUT = 30.0
"""The number of seconds for which a connection may be silent."""
_CHUNK_BYTES = 64 * 1024
_MIN_BYTES_PER_SECOND = 2_000
_MAX_ERROR_BYTES = 1_000_000
_MACOS_CERTIFICATES = "/etc/ssl/cert.pem"
_PROXY_ADVICE = (
    "Check the proxy in HTTPS_PROXY or in your system's settings, or add the site to NO_PROXY."
)
OnProgress = Callable[[int], None]


@dataclass(frozen=True)
class Response:
    status: int
    headers: Message
    body: bytes


def send(
    method: str,
    url: str,
    headers: Mapping[str, str],
    body: bytes | None = None,
    *,
    max_bytes: int,
    timeout: float,
    progress: OnProgress | None = None,
) -> Response:
    """Send a request and return the response, whatever its status.

    `progress` receives the number of bytes of the response that have arrived.
    """
    site = parse_url(url).origin
    proxy = _proxy_for(site)
    request = urllib.request.Request(url, headers=dict(headers), method=method)  # noqa: S310
    if body is not None:
        # The timeout applies to each write, so a large body must be written in pieces.
        request.data = (body[at : at + _CHUNK_BYTES] for at in range(0, len(body), _CHUNK_BYTES))
        request.add_header("Content-Length", str(len(body)))
    try:
        with _opener(site, proxy).open(request, timeout=timeout) as response:
            limit = max_bytes if response.status < 300 else _MAX_ERROR_BYTES
            content = _read(response, site, limit, timeout, progress)
            return Response(response.status, response.headers, content)
    except URLError as error:  # urllib raises it only until the whole request has been written
        raise _not_sent(site, proxy, error.reason) from error
    except (OSError, HTTPException, ValueError) as error:
        raise _no_response(site, proxy, error) from error


def _proxy_for(site: str) -> str:
    """Return the configured proxy, or "". Plain HTTP gets none, because a proxy could read it."""
    if site.startswith("http://") or is_local(site):
        return ""
    proxy = urllib.request.getproxies().get("https", "")
    return "" if not proxy or urllib.request.proxy_bypass(site.partition("://")[2]) else proxy


def _proxy_name(proxy: str) -> str:
    """Return the proxy's host and port, without its username and password."""
    return proxy.rpartition("@")[2].rpartition("://")[2].rstrip("/")


def _opener(site: str, proxy: str) -> urllib.request.OpenerDirector:
    opener = urllib.request.OpenerDirector()
    if site.startswith("http://"):
        opener.add_handler(urllib.request.HTTPHandler())
        return opener
    opener.add_handler(urllib.request.HTTPSHandler(context=_tls_context()))
    if proxy:  # It tunnels the encrypted connection.
        opener.add_handler(urllib.request.ProxyHandler({"https": proxy}))
    return opener


@cache
def _tls_context() -> ssl.SSLContext:
    context = ssl.create_default_context()
    paths = ssl.get_default_verify_paths()
    if sys.platform == "darwin" and paths.cafile is None and "SSL_CERT_FILE" not in os.environ:
        # Python from python.org has no certificates until its "Install Certificates" has run.
        with suppress(OSError):
            context.load_verify_locations(_MACOS_CERTIFICATES)
    return context


def _read(
    response: HTTPResponse, site: str, limit: int, timeout: float, progress: OnProgress | None
) -> bytes:
    expected, started_at = response.length, monotonic()
    content = bytearray()
    while max(len(content), expected or 0) <= limit:
        chunk = response.read1(_CHUNK_BYTES)
        if not chunk:
            if response.length:
                raise IncompleteRead(b"")
            return bytes(content)
        content += chunk
        if monotonic() - started_at > timeout + len(content) / _MIN_BYTES_PER_SECOND:
            raise TimeoutError
        if progress:
            progress(len(content))
    error = ClientError(
        f"The response from {site} is larger than the limit of {limit:,} bytes. Check the URL.",
        "response-too-large",
    )
    error.may_have_arrived = True
    raise error


def _not_sent(site: str, proxy: str, reason: object) -> ClientError:
    if isinstance(reason, ssl.SSLCertVerificationError):
        return ClientError(_certificate_message(site, reason), "bad-certificate")
    if isinstance(reason, ssl.SSLError) and reason.errno == ssl.SSL_ERROR_SSL:
        return ClientError(
            f"Cannot make a secure connection to {site} ({reason.reason}). Check the URL and its "
            "port. If your network has a sign-in page, open it in a browser first.",
            "no-tls",
        )
    if isinstance(reason, socket.gaierror):
        cause = "the host name was not found"
    elif isinstance(reason, TimeoutError):
        cause = "the connection timed out"
    else:
        cause = getattr(reason, "strerror", None) or str(reason)
    if proxy:
        return NetworkError(
            f"Cannot reach {site} through the proxy {_proxy_name(proxy)}: {cause}. {_PROXY_ADVICE}",
            "unreachable",
        )
    return NetworkError(
        f"Cannot reach {site}: {cause}. Check the URL and your network connection (the site may "
        "need a VPN), then try again.",
        "unreachable",
    )


def _certificate_message(site: str, error: ssl.SSLCertVerificationError) -> str:
    macos = (
        " With Python from python.org, run 'Install Certificates.command' in its folder once."
        if sys.platform == "darwin"
        else ""
    )
    return (
        f"The certificate of {site} cannot be verified ({error.verify_message.rstrip('.')}). Check "
        "the URL. If your network has a sign-in page, open it in a browser first. If your "
        f"university has its own certificate authority, set SSL_CERT_FILE to its file.{macos}"
    )


def _no_response(site: str, proxy: str, error: Exception) -> NetworkError:
    if isinstance(error, TimeoutError):
        message, code = f"{site} did not respond in time.", "timeout"
    else:
        message, code = f"The connection to {site} was lost.", "connection-lost"
    advice = "Check the URL and your network connection, then try again."
    if proxy:
        advice = f"The request went through the proxy {_proxy_name(proxy)}. {_PROXY_ADVICE}"
    return NetworkError(f"{message} {advice}", code, may_have_arrived=True)
