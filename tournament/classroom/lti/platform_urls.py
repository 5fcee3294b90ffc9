"""The URLs of this site's LTI endpoints and of a platform's pages, and checks of their origins."""

from __future__ import annotations

import re
from ipaddress import ip_address
from urllib.parse import urlencode, urlsplit

from django.conf import settings
from django.urls import reverse

from tournament.core.errors import Refusal

from .models import Connection, Product

_DEFAULT_PORTS = {"http": 80, "https": 443}


def site_url(name: str) -> str:
    return settings.SITE_URL + reverse(f"lti:{name}")


def origin_of(url: str) -> str:
    """Return the normalised scheme, host and port of an HTTP(S) URL, or "" if it is invalid."""
    try:
        parts = urlsplit(url)
        host, port = (parts.hostname or "").encode("idna").decode(), parts.port
    except ValueError:
        return ""
    if parts.scheme not in _DEFAULT_PORTS or not host or set(parts.netloc) & set("@\\ "):
        return ""
    suffix = "" if port in (None, _DEFAULT_PORTS[parts.scheme]) else f":{port}"
    return f"{parts.scheme}://{f'[{host}]' if ':' in host else host}{suffix}"


def checked_origin(url: str) -> str:
    """Return the URL's origin. If this site uses HTTPS, refuse `http://` except on loopback."""
    origin = origin_of(url)
    if not origin or (origin.startswith("http:") and settings.HTTPS and not _is_loopback(origin)):
        raise Refusal(f"{url[:200]!r} is not a URL that begins with https://.")
    return origin


def activity_page(connection: Connection) -> str:
    """Return the URL of the Moodle activity that opens this site, or "". Only Moodle can launch."""
    root, is_moodle, _ = connection.platform.auth_url.partition("/mod/lti/")
    is_known = is_moodle and connection.link_id.isdecimal()
    return f"{root}/mod/lti/view.php?l={connection.link_id}" if is_known else ""


def course_page(connection: Connection) -> str:
    platform = connection.platform
    if platform.product == Product.MOODLE:
        root = platform.auth_url.partition("/mod/lti/")[0]
        return f"{root}/course/view.php?{urlencode({'id': connection.context_id})}"
    # Canvas has its login on a shared host, and its services on the institution's.
    url = connection.members_url or connection.columns_url
    if origin_of(url) not in platform.origins:
        return origin_of(platform.auth_url)
    course = re.match(r"/api/lti(/courses/[0-9]+)/", urlsplit(url).path)
    return origin_of(url) + (course[1] if course else "")


def _is_loopback(origin: str) -> bool:
    host = urlsplit(origin).hostname or ""
    try:
        return ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"
