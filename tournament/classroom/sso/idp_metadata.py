"""Downloading and caching the SAML identity provider's metadata, which has its signing keys."""

from __future__ import annotations

import hashlib
import json
import logging
import threading
from collections.abc import Mapping
from typing import Any

from django.core.cache import cache
from onelogin.saml2.idp_metadata_parser import OneLogin_Saml2_IdPMetadataParser  # type: ignore[import-untyped]

from tournament.core.sso_settings import TIMEOUT

log = logging.getLogger(__name__)

CACHE_SECONDS = 4 * 60 * 60
COOLDOWN_SECONDS = 10
"""Minimum time between refreshes, because anyone can submit a response with a bad signature."""
_COOLDOWN = "sso.metadata_cooldown"  # cache key
_refreshing = threading.Lock()


class MetadataError(Exception):
    """Raised when the identity provider's metadata cannot be used for signing in."""


def fetch(idp: Mapping[str, str]) -> dict[str, Any]:
    """Download and parse the identity provider's metadata. Raises OSError or MetadataError."""
    try:
        metadata: dict[str, Any] = OneLogin_Saml2_IdPMetadataParser.parse_remote(
            idp["metadata_url"], entity_id=idp["entity_id"], timeout=TIMEOUT
        )
    except OSError:
        raise
    except Exception as error:  # the library raises a plain Exception
        raise MetadataError("the document is not an identity provider's SAML metadata") from error
    provider = metadata.get("idp")
    if not provider:
        raise MetadataError(f"it has no identity provider with the entity ID {idp['entity_id']}")
    if "singleSignOnService" not in provider:
        raise MetadataError("it has no sign-in endpoint with the HTTP-Redirect binding")
    if not provider.get("x509cert") and not provider.get("x509certMulti", {}).get("signing"):
        raise MetadataError("it has no signing certificate")
    return metadata


def load(idp: Mapping[str, str]) -> None:
    """Put validated metadata into django-allauth's cache. Raises OSError or MetadataError.

    On its own, django-allauth would also cache an unusable document.
    """
    cache.get_or_set(_cache_key(idp), lambda: fetch(idp), CACHE_SECONDS)


def refresh(idp: Mapping[str, str]) -> None:
    """Download the metadata again, unless it was refreshed within the last `COOLDOWN_SECONDS`.

    The cached copy is kept if the download fails.
    """
    with _refreshing:
        if cache.get(_COOLDOWN):
            return
        log.info("Downloading the SAML provider's metadata again after a signature failure")
        try:
            cache.set(_cache_key(idp), fetch(idp), CACHE_SECONDS)
        except (OSError, MetadataError) as error:
            log.warning("Could not refresh the SAML provider's metadata: %s", error)
        cache.set(_COOLDOWN, True, COOLDOWN_SECONDS)


def _cache_key(idp: Mapping[str, str]) -> str:
    """Recreate django-allauth's cache key, because it has no API for replacing the metadata."""
    source = json.dumps([idp["metadata_url"], idp["entity_id"]], ensure_ascii=False)
    return f"saml.metadata.{hashlib.sha256(source.encode()).hexdigest()}"
