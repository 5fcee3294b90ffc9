"""django-allauth provider settings (OpenID Connect and SAML), built from environment variables."""

from __future__ import annotations

from importlib.util import find_spec
from typing import Any
from urllib.parse import urlsplit

from django.core.exceptions import ImproperlyConfigured

from tournament.core import env

from . import sso_access_rules

OIDC, SAML = "openid_connect", "saml"
BASIC, POST = "client_secret_basic", "client_secret_post"
TIMEOUT = 15
"""Seconds to wait for a response from a provider."""
MAIL, GIVEN_NAME, SURNAME = (
    "urn:oid:0.9.2342.19200300.100.1.3",
    "urn:oid:2.5.4.42",
    "urn:oid:2.5.4.4",
)
STABLE_IDENTIFIERS = {
    "subject-id": "urn:oasis:names:tc:SAML:attribute:subject-id",
    "pairwise-id": "urn:oasis:names:tc:SAML:attribute:pairwise-id",
    "eduPersonUniqueId": "urn:oid:1.3.6.1.4.1.5923.1.1.1.13",
    "objectidentifier": "http://schemas.microsoft.com/identity/claims/objectidentifier",
}
"""SAML attributes that identify one person permanently, by short name."""
IDENTIFIERS = STABLE_IDENTIFIERS | {
    "eduPersonPrincipalName": "urn:oid:1.3.6.1.4.1.5923.1.1.1.6",
    "uid": "urn:oid:0.9.2342.19200300.100.1.1",
}
"""Standard identifier attributes. All of them are defined as case-insensitive."""
_DESCRIPTIVE = {
    "mail": MAIL,
    "givenName": GIVEN_NAME,
    "sn": SURNAME,
    "eduPersonAffiliation": "urn:oid:1.3.6.1.4.1.5923.1.1.1.1",
    "eduPersonScopedAffiliation": "urn:oid:1.3.6.1.4.1.5923.1.1.1.9",
}
SHORT_NAMES = IDENTIFIERS | _DESCRIPTIVE
_MICROSOFT = "http://schemas.xmlsoap.org/ws/2005/05/identity/claims"
ALIASES = {
    **SHORT_NAMES,
    **{f"urn:mace:dir:attribute-def:{short}": name for short, name in SHORT_NAMES.items()},
    f"{_MICROSOFT}/emailaddress": MAIL,
    f"{_MICROSOFT}/givenname": GIVEN_NAME,
    f"{_MICROSOFT}/surname": SURNAME,
}
"""The standard name of each attribute that providers also send under another name."""
_FORBIDDEN_UIDS = ("", "NameID", *_DESCRIPTIVE.values())


def providers() -> dict[str, Any]:
    """Return the value for the SOCIALACCOUNT_PROVIDERS setting, empty if single sign-on is off.

    Raises ImproperlyConfigured if the configuration is incomplete or invalid.
    """
    found = {}
    if env.text("OIDC_ISSUER") or env.text("OIDC_CLIENT_ID"):
        found[OIDC] = {"OAUTH_PKCE_ENABLED": True, "APP": _oidc()}
    if env.text("SAML_METADATA_URL") or env.text("SAML_ENTITY_ID"):
        found[SAML] = {"APP": _saml()}
    if found and not (find_spec("allauth") and find_spec("onelogin")):
        raise ImproperlyConfigured(
            "Single sign-on requires extra packages. Run: pip install 'pacman-tournament[sso]'"
        )
    return found


def _oidc() -> dict[str, Any]:
    issuer = _required_url("OIDC_ISSUER").partition("/.well-known/")[0].rstrip("/")
    required = sso_access_rules.oidc_rules(issuer)
    # Users of a public service choose their own usernames, so a username must not be used to link
    # an account to a roster entry.
    login = "" if sso_access_rules.is_shared(issuer) else "preferred_username"
    method = env.choice("OIDC_TOKEN_AUTH_METHOD", "auto", ("auto", BASIC, POST))
    return {
        "provider_id": "university",
        "name": env.text("OIDC_NAME", "your university"),
        "client_id": _required("OIDC_CLIENT_ID"),
        "secret": _required("OIDC_CLIENT_SECRET"),
        "settings": {
            "server_url": issuer,
            "login": env.text("OIDC_LOGIN_CLAIM", login),
            "trust_email": env.flag("OIDC_TRUST_EMAIL"),
            "required": required,
            "scope": ["openid", "profile", "email", *env.names("OIDC_EXTRA_SCOPES")],
            "auth_params": _account_hint(issuer, required),
            "token_auth_method": "" if method == "auto" else method,
        },
    }


def _account_hint(issuer: str, required: sso_access_rules.Rules) -> dict[str, str]:
    """Return parameters that make Google offer the university account, not a personal one."""
    if sso_access_rules.host_of(issuer) != sso_access_rules.GOOGLE or "hd" not in required:
        return {}
    return {"hd": required["hd"][0] if len(required["hd"]) == 1 else "*"}


def _saml() -> dict[str, Any]:
    names = (env.text("SAML_UID"), env.text("SAML_LOGIN", "uid"), env.text("SAML_EMAIL"))
    uid, login, email = (SHORT_NAMES.get(name, name) for name in names)
    required: dict[str, list[str]] = {}
    for name, values in sso_access_rules.read_rules("SAML_REQUIRED_ATTRIBUTES").items():
        required.setdefault(SHORT_NAMES.get(name, name), []).extend(values)
    vouched = (
        env.flag("SAML_UID_IS_STABLE") and uid not in _FORBIDDEN_UIDS and "mail" not in uid.lower()
    )
    if uid not in STABLE_IDENTIFIERS.values() and not vouched:
        raise ImproperlyConfigured(
            "SAML_UID must be an attribute that permanently identifies one person: "
            f"{', '.join(STABLE_IDENTIFIERS)}. To use another attribute, also set "
            "SAML_UID_IS_STABLE=1. Email addresses, names and affiliations are never accepted."
        )
    keys = {}
    if env.text("SAML_CERTIFICATE") or env.text("SAML_KEY"):
        keys = {"x509cert": _required("SAML_CERTIFICATE"), "private_key": _required("SAML_KEY")}
    protection = dict.fromkeys(("authn_request_signed", "want_assertion_encrypted"), bool(keys))
    return {
        "provider_id": "university-saml",
        "name": env.text("SAML_NAME", "your university"),
        "client_id": "university",
        "settings": {
            "idp": {
                "entity_id": _required("SAML_ENTITY_ID"),
                "metadata_url": _required_url("SAML_METADATA_URL"),
            },
            "attribute_mapping": {"uid": uid},
            # Without the empty value, this site's metadata would expire after two days.
            "advanced": {**keys, **protection, "metadata_valid_until": ""},
            "login": login,
            "email": email,
            "required": required,
        },
    }


def _required(name: str) -> str:
    if not (value := env.text(name).strip()):
        raise ImproperlyConfigured(f"Single sign-on is only partly configured: {name} is not set.")
    return value


def _required_url(name: str) -> str:
    parts = urlsplit(value := _required(name))
    is_local = parts.scheme == "http" and parts.hostname in ("127.0.0.1", "::1", "localhost")
    if parts.scheme != "https" and not is_local:
        raise ImproperlyConfigured(f"{name} must begin with https://, not {value!r}.")
    return value
