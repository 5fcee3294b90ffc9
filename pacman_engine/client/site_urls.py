"""Parsing and comparing the URLs of sites."""

from __future__ import annotations

import re
from dataclasses import dataclass
from urllib.parse import urlsplit

from pacman_engine.client.errors import ClientError
from pacman_engine.client.token_format import PREFIX, is_loopback

_DEFAULT_PORTS = {"http": 80, "https": 443}
_COURSE = re.compile(r"(?:/api/v1)?/courses/([-\w]+)(?:/|$)", re.ASCII)
_HOST = re.compile(r"[-\w.]+|[0-9a-f:.]+", re.ASCII)
_PASTED = " \t\r\n\ufeff\u200b\u00a0\"'`<>\u2018\u2019\u201c\u201d"


@dataclass(frozen=True)
class SiteUrl:
    """A URL, split into the site's origin, the path, and the slug of the course that it names."""

    origin: str
    path: str
    course: str | None


def strip_pasted(text: str) -> str:
    """Remove the whitespace, quotes and byte order mark that surround pasted text."""
    return text.strip(_PASTED)


def parse_url(text: str) -> SiteUrl:
    """Parse a site's or a page's URL. The default scheme is https, or http for this computer."""
    text = strip_pasted(text)
    has_scheme = "://" in text
    try:
        url = urlsplit(text if has_scheme else f"//{text}")
        host, port = (url.hostname or "").encode("idna").decode(), url.port
    except ValueError:
        raise _invalid(text) from None
    scheme = url.scheme if has_scheme else "http" if is_loopback(host) else "https"
    if scheme not in _DEFAULT_PORTS or not _HOST.fullmatch(host) or port == 0 or PREFIX in text:
        raise _invalid(text)
    if url.username is not None:
        raise ClientError("Enter the site's URL without a username or password.", "invalid-url")
    name = f"[{host}]" if ":" in host else host
    suffix = "" if port in (None, _DEFAULT_PORTS[scheme]) else f":{port}"
    course = _COURSE.match(url.path)
    return SiteUrl(f"{scheme}://{name}{suffix}", url.path, course[1] if course else None)


def is_local(url: str) -> bool:
    return is_loopback(urlsplit(url).hostname or "")


def is_secure(url: str) -> bool:
    """Return True if nobody on the network can read a request to this URL."""
    return url.startswith("https://") or is_local(url)


def is_same_site(first: str, second: str) -> bool:
    """Return True if both URLs have the same origin. All names of this computer count as one."""
    try:
        return _site_key(first) == _site_key(second)
    except ClientError:
        return False


def _site_key(url: str) -> tuple[str, str | None, int | None]:
    origin = parse_url(url).origin
    parts = urlsplit(origin)
    return parts.scheme, None if is_local(origin) else parts.hostname, parts.port


def _invalid(text: str) -> ClientError:
    shown = "A token" if PREFIX in text else repr(text[:200])
    return ClientError(
        f"{shown} is not a site's URL. Copy the URL from your browser's address bar, such as "
        "https://pacman.example.edu.",
        "invalid-url",
    )
