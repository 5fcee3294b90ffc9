"""Registering and removing learning platforms, which only the operator can do."""

from __future__ import annotations

import re
from collections.abc import Iterable
from datetime import timedelta
from ipaddress import ip_address
from urllib.parse import urlencode, urlsplit

from django.conf import settings
from django.db import transaction
from django.urls import reverse

from tournament.core.database.locks import lock_rows
from tournament.core.errors import Refusal
from tournament.domain.courses.models import Course

from . import connections, tokens
from .models import MAX_ISSUER, Connection, Platform, Product

REGISTRATION = "registration"
LINK_LIFETIME = timedelta(days=7)
ENDPOINTS = ("auth_url", "token_url", "key_set_url")
_DEFAULT_PORTS = {"http": 80, "https": 443}


def site_url(name: str) -> str:
    return settings.SITE_URL + reverse(f"lti:{name}")


def origin_of(url: str) -> str:
    """Return the scheme, host and port of a plain HTTP URL in one spelling, or else ""."""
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
    """Return the origin of a platform's URL. A site with HTTPS sends nothing unencrypted."""
    origin = origin_of(url)
    if not origin or (origin.startswith("http:") and settings.HTTPS and not _is_loopback(origin)):
        raise Refusal(f"{url[:200]!r} is not a URL that begins with https://.")
    return origin


def activity_page(connection: Connection) -> str:
    """Return the page that starts a launch, which LTI lets no tool do. Only Moodle has one."""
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


def create_link(urls: Iterable[str]) -> str:
    """Return a one-time link for the dynamic registration of the platform at these URLs."""
    origins = [checked_origin(url if "://" in url else f"https://{url}") for url in urls]
    # The token is in the query string, because the site's logs leave that out.
    return f"{site_url('register')}?link={tokens.issue(REGISTRATION, origins, LINK_LIFETIME)}"


@transaction.atomic
def save(
    *,
    issuer: str,
    client_id: str,
    deployment_ids: Iterable[str] = (),
    urls: Iterable[str] = (),
    name: str = "",
    token_audience: str = "",
    **endpoints: str,
) -> Platform:
    """Register a platform, or update it. Deployments and the origins of `urls` are only added."""
    if not (0 < len(issuer) <= MAX_ISSUER and 0 < len(client_id) <= 255):
        raise Refusal(f"The issuer and the client ID must have 1 to {MAX_ISSUER} characters.")
    key = {"issuer": issuer, "client_id": client_id}
    platform = Platform.objects.select_for_update().filter(**key).first() or Platform(**key)
    if platform.is_removed:  # none of its old addresses is trusted again
        platform = Platform(pk=platform.pk, **key)
    for field in ENDPOINTS:
        setattr(platform, field, endpoints.get(field) or getattr(platform, field))
    known = [getattr(platform, field) for field in ENDPOINTS]
    if not all(known):
        raise Refusal("A new platform needs --auth-url, --token-url and --key-set-url.")
    origins = map(checked_origin, [*known, *urls])
    platform.origins = list(dict.fromkeys([*platform.origins, *origins]))
    platform.deployment_ids = list(dict.fromkeys([*platform.deployment_ids, *deployment_ids]))
    platform.token_audience = token_audience or platform.token_audience
    host = urlsplit(platform.auth_url).hostname or ""
    platform.name = (name or platform.name or platform.product.value or host)[:60]
    platform.save()
    return platform


@transaction.atomic
def remove(platform: Platform) -> None:
    """Remove the platform's sections. Identities stay, for a new registration of the issuer."""
    lock_rows(Course.objects.all())
    lock_rows(Platform.objects.filter(pk=platform.pk))
    connections.mark_removed(platform.connections.all())
    Platform.objects.filter(pk=platform.pk).update(is_removed=True)


def _is_loopback(origin: str) -> bool:
    host = urlsplit(origin).hostname or ""
    try:
        return ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"
