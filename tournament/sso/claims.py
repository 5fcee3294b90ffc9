"""What a provider says of somebody, as far as it is needed and can be believed. No I/O."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from tournament.agents.refusals import Refusal
from tournament.rosters.lines import address_in

from .config import GIVEN_NAME, MAIL, SURNAME

NO_IDENTIFIER = "The university sent no lasting identifier of you. Tell whoever runs this site."


@dataclass(frozen=True)
class Claims:
    """`emails` are those that the provider vouches for."""

    provider: str
    uid: str
    emails: list[str] = field(default_factory=list)
    login: str = ""
    first_name: str = ""
    last_name: str = ""


def of_oidc(data: Mapping[str, Any], settings: Mapping[str, Any]) -> Claims:
    """Raises Refusal."""
    token = data.get("id_token", {})
    said = {**token, **data.get("userinfo", {})}
    if not token.get("sub") or token["sub"] != said["sub"]:
        raise Refusal(NO_IDENTIFIER)
    verified = said.get("email_verified", settings["trust_email"]) in (True, "true")
    family = said.get("family_name")
    return Claims(
        provider=token["iss"],
        uid=str(token["sub"]),
        emails=_addresses([said.get("email")] if verified else []),
        login=_text(said.get(settings["login"])).lower(),
        first_name=_text(family and said.get("given_name")),
        last_name=_text(family or said.get("name")),
    )


def of_saml(attributes: Mapping[str, list[Any]], settings: Mapping[str, Any]) -> Claims:
    """Never by the NameID, which may be new at each sign-in. Raises Refusal."""
    uids = attributes.get(settings["attribute_mapping"]["uid"], [])
    if len(uids) != 1 or not _text(uids[0]):
        raise Refusal(NO_IDENTIFIER)
    names = (settings["login"], GIVEN_NAME, SURNAME)
    login, first, last = (_text(next(iter(attributes.get(name, [])), "")) for name in names)
    emails = _addresses(attributes.get(MAIL, []))
    return Claims(settings["idp"]["entity_id"], uids[0], emails, login.lower(), first, last)


def _addresses(values: list[Any]) -> list[str]:
    return [address for value in values if (address := address_in(_text(value)))]


def _text(value: Any) -> str:
    return " ".join(value.split())[:150] if isinstance(value, str) else ""
