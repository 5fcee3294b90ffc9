"""Registering and removing learning platforms, which only the operator can do."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import timedelta
from urllib.parse import urlsplit

from django.db import transaction

from tournament.core.database.locks import lock_rows
from tournament.core.errors import Refusal
from tournament.domain.courses.models import Course

from . import connections, tokens
from .errors import require_library
from .models import MAX_ISSUER, Platform
from .platform_urls import checked_origin, site_url

REGISTRATION = "registration"
LINK_LIFETIME = timedelta(days=7)
LINK_USED = "This link has expired or has already been used. Ask the site's operator for a new one."
ENDPOINTS = ("auth_url", "token_url", "key_set_url")


def create_link(urls: Iterable[str]) -> str:
    """Return a one-time link for the dynamic registration of the platform at these URLs."""
    origins = [checked_origin(url if "://" in url else f"https://{url}") for url in urls]
    # The token is in the query string, because the site's logs leave that out.
    return f"{site_url('register')}?link={tokens.issue(REGISTRATION, origins, LINK_LIFETIME)}"


def register(link: str, configuration_url: str, registration_token: str | None) -> Platform:
    """Register this site in a platform. The link stays valid if that fails."""
    require_library()
    from .remote import dynamic_registration

    if not (row := tokens.find(REGISTRATION, link)):
        raise Refusal(LINK_USED)
    if not configuration_url:
        raise Refusal(
            "This link is not meant to be opened in a browser. An administrator of the learning"
            " platform must paste it there, as the URL for the dynamic registration of an LTI tool."
        )
    if not tokens.use(REGISTRATION, link):
        raise Refusal(LINK_USED)
    try:
        found = dynamic_registration.register(row.data, configuration_url, registration_token)
    except Refusal:
        tokens.remember(REGISTRATION, link, row.expires_at, row.data)
        raise
    return save(**found)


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
    """Register or update a platform. An update adds deployments and origins, but removes none."""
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
    """Remove the platform and its sections. Users' identities stay, in case it is added again."""
    lock_rows(Course.objects.all())
    lock_rows(Platform.objects.filter(pk=platform.pk))
    connections.mark_removed(platform.connections.all())
    Platform.objects.filter(pk=platform.pk).update(is_removed=True)
