"""The providers that the environment names, as django-allauth wants them."""

from __future__ import annotations

from importlib.util import find_spec
from typing import Any
from urllib.parse import urlsplit

from django.core.exceptions import ImproperlyConfigured

from tournament import environment as env

OIDC, SAML = "openid_connect", "saml"
MAIL, GIVEN_NAME, SURNAME = (
    "urn:oid:0.9.2342.19200300.100.1.3",
    "urn:oid:2.5.4.42",
    "urn:oid:2.5.4.4",
)
STABLE = {
    "subject-id": "urn:oasis:names:tc:SAML:attribute:subject-id",
    "pairwise-id": "urn:oasis:names:tc:SAML:attribute:pairwise-id",
    "eduPersonUniqueId": "urn:oid:1.3.6.1.4.1.5923.1.1.1.13",
}
"""Attributes that are one person's for ever."""
_SHORT = STABLE | {
    "eduPersonPrincipalName": "urn:oid:1.3.6.1.4.1.5923.1.1.1.6",
    "uid": "urn:oid:0.9.2342.19200300.100.1.1",
}
_AFFILIATIONS = ("urn:oid:1.3.6.1.4.1.5923.1.1.1.1", "urn:oid:1.3.6.1.4.1.5923.1.1.1.9")
_NEVER = ("", "NameID", MAIL, GIVEN_NAME, SURNAME, *_AFFILIATIONS)


def providers() -> dict[str, Any]:
    """SOCIALACCOUNT_PROVIDERS; empty if none is switched on. Raises ImproperlyConfigured."""
    found = {}
    if env.text("OIDC_ISSUER") or env.text("OIDC_CLIENT_ID"):
        found[OIDC] = {"OAUTH_PKCE_ENABLED": True, "APP": _oidc()}
    if env.text("SAML_METADATA_URL") or env.text("SAML_ENTITY_ID"):
        found[SAML] = {"APP": _saml()}
    if found and not (find_spec("allauth") and find_spec("onelogin")):
        raise ImproperlyConfigured("The university's sign-in needs pacman-tournament[sso].")
    return found


def _oidc() -> dict[str, Any]:
    issuer = _address("OIDC_ISSUER").partition("/.well-known/")[0].rstrip("/")
    return {
        "provider_id": "university",
        "name": env.text("OIDC_NAME", "your university"),
        "client_id": _needed("OIDC_CLIENT_ID"),
        "secret": _needed("OIDC_CLIENT_SECRET"),
        "settings": {
            "server_url": issuer,
            "login": env.text("OIDC_LOGIN_CLAIM", "preferred_username"),
            "trust_email": env.flag("OIDC_TRUST_EMAIL"),
        },
    }


def _saml() -> dict[str, Any]:
    uid, login = (
        _SHORT.get(name, name) for name in (env.text("SAML_UID"), env.text("SAML_LOGIN", "uid"))
    )
    vouched = env.flag("SAML_UID_IS_STABLE") and uid not in _NEVER and "mail" not in uid.lower()
    if uid not in STABLE.values() and not vouched:
        raise ImproperlyConfigured(
            f"SAML_UID must name an attribute that is one person's for ever: {', '.join(STABLE)}."
            " Another one needs SAML_UID_IS_STABLE=1; addresses, names and affiliations never do."
        )
    keys = {}
    if env.text("SAML_CERTIFICATE") or env.text("SAML_KEY"):
        keys = {"x509cert": _needed("SAML_CERTIFICATE"), "private_key": _needed("SAML_KEY")}
    protection = dict.fromkeys(("authn_request_signed", "want_assertion_encrypted"), bool(keys))
    return {
        "provider_id": "university-saml",
        "name": env.text("SAML_NAME", "your university"),
        "client_id": "university",
        "settings": {
            "idp": {
                "entity_id": _needed("SAML_ENTITY_ID"),
                "metadata_url": _address("SAML_METADATA_URL"),
            },
            "attribute_mapping": {"uid": uid},
            "advanced": {**keys, **protection},
            "login": login,
        },
    }


def _needed(name: str) -> str:
    if not (value := env.text(name).strip()):
        raise ImproperlyConfigured(f"The university's sign-in needs {name}, too.")
    return value


def _address(name: str) -> str:
    parts = urlsplit(value := _needed(name))
    is_local = parts.scheme == "http" and parts.hostname in ("127.0.0.1", "::1", "localhost")
    if parts.scheme != "https" and not is_local:
        raise ImproperlyConfigured(f"{name} must begin with https://, not {value!r}.")
    return value
