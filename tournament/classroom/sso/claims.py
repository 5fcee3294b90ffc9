"""Extraction and validation of the user details that an identity provider sends. Does no I/O."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from tournament.classroom.tables.identifiers import extract_email
from tournament.core import sso_access_rules
from tournament.core.errors import Refusal
from tournament.core.sso_settings import ALIASES, GIVEN_NAME, IDENTIFIERS, MAIL, SURNAME

NO_IDENTIFIER = (
    "Your university did not send the user ID that this site needs to sign you in. Ask your "
    "instructor to report this to the site's operator."
)
NOT_A_MEMBER = (
    "The account you used does not have access to this site. Sign in with your university"
    " account. If you already did, contact your instructor."
)


class ClaimsRejected(Refusal):
    """A rejected sign-in, with a message for the user and a `reason` for the operator's log."""

    def __init__(self, message: str, reason: str) -> None:
        super().__init__(message)
        self.reason = reason


@dataclass(frozen=True)
class Claims:
    """The details that an identity provider sent about a user.

    `emails` contains only the addresses that the provider vouches for.
    """

    provider: str
    uid: str
    emails: list[str] = field(default_factory=list)
    login: str = ""
    first_name: str = ""
    last_name: str = ""
    uid_as_sent: str = ""
    """The original spelling of a case-insensitive identifier, whose `uid` is in lower case.

    Empty if the identifier is case-sensitive.
    """
    email_problem: str = ""
    """The reason why `emails` is empty and how to fix it, for the operator's log."""


def from_oidc(data: Mapping[str, Any], settings: Mapping[str, Any]) -> Claims:
    """Build a user's `Claims` from an OpenID Connect ID token and userinfo response.

    Raises ClaimsRejected if the user ID (`sub`) is missing from the token or differs between the
    two sources, or if a claim lacks the value that `OIDC_REQUIRED_CLAIMS` demands.
    """
    token = data.get("id_token", {})
    received = {**token, **data.get("userinfo", {})}
    if not token.get("sub") or token["sub"] != received["sub"]:
        raise ClaimsRejected(
            NO_IDENTIFIER, "the ID token's sub is missing or differs from userinfo"
        )
    _require(settings, received, "OIDC_REQUIRED_CLAIMS")
    emails = _addresses([received.get("email")])
    if emails:
        problem = _verification_problem(received, settings["trust_email"])
    else:
        problem = f"no valid email claim was sent. Received: {_names(received)}"
    family = received.get("family_name")
    return Claims(
        provider=token["iss"],
        uid=str(token["sub"]),
        emails=[] if problem else emails,
        login=_text(received.get(settings["login"])).lower(),
        first_name=_text(family and received.get("given_name")),
        last_name=_text(family or received.get("name")),
        email_problem=problem,
    )


def from_saml(attributes: Mapping[str, list[Any]], settings: Mapping[str, Any]) -> Claims:
    """Build a user's `Claims` from the attributes of a SAML assertion.

    The user ID comes from an attribute, never from the assertion's NameID, which may change at each
    sign-in. Raises ClaimsRejected unless that attribute has exactly one value. Also raises it if an
    attribute lacks the value that the `SAML_REQUIRED_ATTRIBUTES` setting demands.
    """
    received = f"Received: {_names(attributes)}"
    renamed = {ALIASES[name]: values for name, values in attributes.items() if name in ALIASES}
    attributes = {**renamed, **attributes}
    uid_name, email_name = settings["attribute_mapping"]["uid"], settings.get("email") or MAIL
    uids = attributes.get(uid_name, [])
    if len(uids) != 1 or not _text(uids[0]):
        reason = f"SAML_UID needs exactly one value of {uid_name}. {received}"
        raise ClaimsRejected(NO_IDENTIFIER, reason)
    _require(settings, attributes, "SAML_REQUIRED_ATTRIBUTES")
    names = (settings["login"], GIVEN_NAME, SURNAME)
    login, first, last = (_text(next(iter(attributes.get(name, [])), "")) for name in names)
    emails = _addresses(attributes.get(email_name, []))
    problem = (
        f"no valid email address was sent in {email_name}. Ask the university to release that"
        f" attribute, or set SAML_EMAIL to the one it uses. {received}"
    )
    # Only ASCII letters are lower-cased the same way by every database.
    ignores_case = uid_name in IDENTIFIERS.values() and uids[0].isascii()
    return Claims(
        provider=settings["idp"]["entity_id"],
        uid=uids[0].lower() if ignores_case else uids[0],
        emails=emails,
        login=login.lower(),
        first_name=first,
        last_name=last,
        uid_as_sent=uids[0] if ignores_case else "",
        email_problem="" if emails else problem,
    )


def _require(settings: Mapping[str, Any], received: Mapping[str, Any], setting: str) -> None:
    if violation := sso_access_rules.violation(settings.get("required", {}), received):
        raise ClaimsRejected(NOT_A_MEMBER, f"{setting}: {violation}")


def _verification_problem(received: Mapping[str, Any], trust_email: bool) -> str:
    for name in ("email_verified", "xms_edov"):  # Microsoft Entra ID sends only the second
        if received.get(name) is not None:
            is_verified = str(received[name]).lower() in ("true", "1")
            return (
                ""
                if is_verified
                else f"the provider marks the email address as unverified ({name})"
            )
    if trust_email:
        return ""
    return (
        "the provider sent an email address without email_verified. Set OIDC_TRUST_EMAIL=1 if "
        "users cannot change their own email address there"
    )


def _names(received: Mapping[str, Any]) -> str:
    return repr(sorted(received))[:2000]


def _addresses(values: list[Any]) -> list[str]:
    return [address for value in values if (address := extract_email(_text(value)))]


def _text(value: Any) -> str:
    return " ".join(value.split())[:150] if isinstance(value, str) else ""
