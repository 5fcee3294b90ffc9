"""Rules that limit single sign-on to the university's members.

They are needed for identity providers that also serve other people, such as Google.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any
from urllib.parse import urlsplit

from django.core.exceptions import ImproperlyConfigured

from tournament.core import env

Rules = Mapping[str, Sequence[str]]
"""Accepted values by claim name. Every claim must have at least one of its accepted values."""

NO_RULES = "none"
GOOGLE = "accounts.google.com"
_SHARED_HOSTS = {
    GOOGLE,
    "account.apple.com",
    "appleid.apple.com",
    "api.login.yahoo.com",
    "cilogon.org",
    "codeberg.org",
    "gitlab.com",
    "login.eduid.ch",
    "login.live.com",
    "orcid.org",
    "slack.com",
    "www.facebook.com",
    "www.linkedin.com",
}
_MICROSOFT_HOSTS = {
    "login.microsoft.com",
    "login.microsoftonline.com",
    "login.microsoftonline.us",
    "login.partner.microsoftonline.cn",
    "login.windows.net",
    "sts.windows.net",
}
# The last one is the tenant of all personal Microsoft accounts.
_SHARED_TENANTS = {"common", "organizations", "consumers", "9188040d-6c67-4c5b-b112-36a304b66dad"}
_CASE_INSENSITIVE = {"hd", "tid"}  # a domain name and a GUID


def read_rules(setting: str) -> dict[str, list[str]]:
    """Parse the variable `setting` as comma-separated NAME=VALUE pairs, into a list for each name.

    Raises ImproperlyConfigured if a pair is malformed.
    """
    rules: dict[str, list[str]] = {}
    if _is_waived(setting):
        return rules
    for pair in env.names(setting):
        name, _, value = (part.strip() for part in pair.partition("="))
        if not name or not value:
            raise ImproperlyConfigured(
                f"{setting} must be a comma-separated list of NAME=VALUE pairs, such as "
                f"hd=uni.example,hd=students.uni.example. {pair!r} is not such a pair."
            )
        rules.setdefault(name, []).append(value)
    return rules


def oidc_rules(issuer: str) -> dict[str, list[str]]:
    """Read the rules in OIDC_REQUIRED_CLAIMS.

    Raises ImproperlyConfigured if `issuer` also serves people outside the university and the rules
    do not restrict sign-in.
    """
    setting = "OIDC_REQUIRED_CLAIMS"
    rules = read_rules(setting)
    if not is_shared(issuer) or _is_waived(setting):
        return rules
    if host_of(issuer) in _MICROSOFT_HOSTS:
        advice = (
            "Set OIDC_ISSUER to your own tenant's issuer, "
            "https://login.microsoftonline.com/TENANT_ID/v2.0."
        )
    elif host_of(issuer) == GOOGLE and "hd" not in rules:
        domains = env.names("REGISTRATION_DOMAINS") or ["uni.example"]
        pairs = ",".join(f"hd={domain.removeprefix('@')}" for domain in domains)
        advice = f"Restrict sign-in to your Google Workspace domains, such as {setting}={pairs}."
    elif not rules:
        advice = (
            f"Set {setting} to a claim that only members of your university have, "
            "in the form NAME=VALUE."
        )
    else:
        return rules
    raise ImproperlyConfigured(
        f"OIDC_ISSUER is {issuer}, which also signs in people from outside your university. "
        f"{advice} To allow everyone, set {setting}={NO_RULES}."
    )


def is_shared(issuer: str) -> bool:
    """Return True if the issuer is known to serve the public or many organisations."""
    if host_of(issuer) in _MICROSOFT_HOSTS:
        return urlsplit(issuer).path.strip("/").partition("/")[0].lower() in _SHARED_TENANTS
    return host_of(issuer) in _SHARED_HOSTS


def host_of(issuer: str) -> str:
    return (urlsplit(issuer).hostname or "").rstrip(".")


def violation(rules: Rules, claims: Mapping[str, Any]) -> str:
    """Return a log message about the first rule that a user's sign-in claims violate, or ""."""
    for name, accepted in rules.items():
        received = claims.get(name)
        values = received if isinstance(received, list) else [received]
        found = {_comparable(name, value) for value in values if value is not None}
        if not found & {_comparable(name, value) for value in accepted}:
            actual = f"is {received!r:.200}" if found else "is missing"
            return f"{name} must be {' or '.join(accepted)}, but {actual}"
    return ""


def _comparable(name: str, value: object) -> str:
    text = str(value)
    return text.lower() if isinstance(value, bool) or name in _CASE_INSENSITIVE else text


def _is_waived(setting: str) -> bool:
    return env.text(setting).strip().lower() == NO_RULES
