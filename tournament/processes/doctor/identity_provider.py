"""Checks of the single sign-on providers, for `doctor`.

The protocol libraries are optional, so they are imported only when a provider is configured.
"""

from __future__ import annotations

import secrets
from collections.abc import Iterator, Mapping
from datetime import timedelta
from typing import Any

from django.conf import settings
from django.core.checks import CheckMessage, Warning
from django.db import DatabaseError
from django.utils import timezone

from tournament.core.sso_settings import OIDC, SAML, TIMEOUT
from tournament.domain.accounts.models import User

EXPIRY_NOTICE = timedelta(days=30)
_ENDPOINTS = ("issuer", "authorization_endpoint", "token_endpoint", "userinfo_endpoint", "jwks_uri")
_CREATE_KEY = "To create SAML_CERTIFICATE and SAML_KEY, see docs/single-sign-on.md."


def findings() -> list[CheckMessage]:
    """Contact each configured provider and report anything that would break signing in."""
    providers = settings.SOCIALACCOUNT_PROVIDERS
    found: list[CheckMessage] = []
    if OIDC in providers:
        found += _oidc(providers[OIDC]["APP"])
    if SAML in providers:
        saml = providers[SAML]["APP"]["settings"]
        found += [*_saml(saml), *_certificate(saml["advanced"])]
    return found


def _oidc(app: Mapping[str, Any]) -> Iterator[CheckMessage]:
    import requests

    issuer = app["settings"]["server_url"]
    try:
        response = requests.get(f"{issuer}/.well-known/openid-configuration", timeout=TIMEOUT)
        response.raise_for_status()
        discovery = dict(response.json())
        if missing := [name for name in _ENDPOINTS if not isinstance(discovery.get(name), str)]:
            raise ValueError(f"missing {', '.join(missing)}")
    except (OSError, ValueError, TypeError) as error:
        yield Warning(
            f"Cannot read the OpenID provider's discovery document: {error}",
            hint="Check that OIDC_ISSUER is correct and that this server can reach the provider.",
            id="tournament.W050",
        )
        return
    if discovery["issuer"].rstrip("/") != issuer:
        yield Warning(
            f"OIDC_ISSUER is {issuer}, but the provider reports its issuer as "
            f"{discovery['issuer']}.",
            hint="Set OIDC_ISSUER to the issuer of your own university, realm or tenant.",
            id="tournament.W051",
        )
    yield from _credentials(app, discovery)
    hint = (
        "The site's log explains why each of these sign-ins had no verified email address. If "
        "the provider does not send the email_verified claim, and does not let users change "
        "their own email address, set OIDC_TRUST_EMAIL=1."
    )
    yield from _missing_addresses(discovery["issuer"], hint)


def _credentials(app: Mapping[str, Any], discovery: Mapping[str, Any]) -> Iterator[CheckMessage]:
    """Check that the OpenID provider accepts the site's client ID and secret.

    This redeems a made-up code. The error shows whether the credentials were rejected as well.
    """
    from tournament.classroom.sso import token_endpoint

    grant = {
        "code": secrets.token_urlsafe(),
        "code_verifier": secrets.token_urlsafe(48),
        "redirect_uri": f"{settings.SITE_URL}/accounts/oidc/{app['provider_id']}/login/callback/",
    }
    try:
        token_endpoint.redeem(app, discovery, grant)
    except token_endpoint.TokenError as error:
        if error.rejects_client:
            yield Warning(
                f"The OpenID provider rejects this site's credentials: {error}",
                hint="Check OIDC_CLIENT_ID, OIDC_CLIENT_SECRET and OIDC_TOKEN_AUTH_METHOD. "
                "The secret may have expired.",
                id="tournament.W052",
            )
    except OSError as error:
        yield Warning(
            f"The OpenID provider's token endpoint is unavailable: {error}",
            hint=f"Check that this server can reach {discovery['token_endpoint']}.",
            id="tournament.W050",
        )


def _saml(saml: Mapping[str, Any]) -> Iterator[CheckMessage]:
    from tournament.classroom.sso import idp_metadata

    try:
        metadata = idp_metadata.fetch(saml["idp"])
    except (OSError, idp_metadata.MetadataError) as error:
        yield Warning(
            f"Cannot use the SAML provider's metadata: {error}",
            hint="Check that SAML_METADATA_URL and SAML_ENTITY_ID are correct and that this "
            "server can reach the provider.",
            id="tournament.W053",
        )
        return
    wants_signatures = metadata.get("security", {}).get("authnRequestsSigned")
    if wants_signatures and "private_key" not in saml["advanced"]:
        yield Warning(
            "The SAML provider asks for signed requests, but this site has no key.",
            hint=_CREATE_KEY,
            id="tournament.W054",
        )
    hint = (
        "Ask the university to send the `mail` attribute at sign-in, or set SAML_EMAIL to the "
        "attribute that contains the email address. The site's log lists the attributes that "
        "were received."
    )
    yield from _missing_addresses(saml["idp"]["entity_id"], hint)


def _certificate(advanced: Mapping[str, Any]) -> Iterator[CheckMessage]:
    if "private_key" not in advanced:
        return
    from cryptography import x509
    from cryptography.hazmat.primitives.asymmetric.rsa import RSAPrivateKey
    from cryptography.hazmat.primitives.serialization import load_pem_private_key
    from onelogin.saml2.utils import OneLogin_Saml2_Utils as Utils  # type: ignore[import-untyped]

    try:
        certificate = x509.load_pem_x509_certificate(
            Utils.format_cert(advanced["x509cert"]).encode()
        )
        key = load_pem_private_key(Utils.format_private_key(advanced["private_key"]).encode(), None)
        is_pair = isinstance(key, RSAPrivateKey) and key.public_key() == certificate.public_key()
    except ValueError, TypeError:
        is_pair = False
    if not is_pair:
        yield Warning(
            "SAML_CERTIFICATE and SAML_KEY are not a matching RSA certificate and unencrypted key.",
            hint=_CREATE_KEY,
            id="tournament.W055",
        )
    elif (expiry := certificate.not_valid_after_utc) < timezone.now() + EXPIRY_NOTICE:
        yield Warning(
            f"SAML_CERTIFICATE is only valid until {expiry:%Y-%m-%d}.",
            hint="Renew the certificate, then ask the university to import this site's metadata "
            "again.",
            id="tournament.W056",
        )


def _missing_addresses(provider: str, hint: str) -> Iterator[CheckMessage]:
    """Warn if recent users of `provider` lack a verified email address, which rosters need."""
    since = timezone.now() - timedelta(days=30)
    users = User.objects.filter(identities__provider=provider, last_login__gte=since).distinct()
    try:
        addresses = [user.address for user in users.only("email")]
    except DatabaseError:  # other checks report the database
        return
    if missing := addresses.count(""):
        yield Warning(
            f"The site received no verified email address for {missing} of {len(addresses)} "
            f"recent users of {provider}. These users cannot be matched to a roster by email "
            "address.",
            hint=hint,
            id="tournament.W057",
        )
