"""This site's SAML service provider metadata, which the university imports. Does no I/O."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any
from urllib.parse import urlsplit
from xml.sax.saxutils import escape

from onelogin.saml2.constants import OneLogin_Saml2_Constants as Constants  # type: ignore[import-untyped]
from onelogin.saml2.settings import OneLogin_Saml2_Settings  # type: ignore[import-untyped]
from onelogin.saml2.xml_utils import OneLogin_Saml2_XML as Xml  # type: ignore[import-untyped]

from tournament.core.sso_settings import GIVEN_NAME, MAIL, SHORT_NAMES, STABLE_IDENTIFIERS, SURNAME

_FRIENDLY_NAMES = {name: short for short, name in SHORT_NAMES.items()}
# The Subject Identifier Attributes profile requests its identifiers with an entity attribute.
_SUBJECT_ID_REQUEST = f"""\
<md:Extensions xmlns:md="{Constants.NS_MD}" xmlns:saml="{Constants.NS_SAML}">
  <mdattr:EntityAttributes xmlns:mdattr="urn:oasis:names:tc:SAML:metadata:attribute">
    <saml:Attribute Name="urn:oasis:names:tc:SAML:profiles:subject-id:req"
        NameFormat="{Constants.ATTRNAME_FORMAT_URI}">
      <saml:AttributeValue>{{}}</saml:AttributeValue>
    </saml:Attribute>
  </mdattr:EntityAttributes>
</md:Extensions>"""


def render(library_config: Mapping[str, Any], settings: Mapping[str, Any]) -> bytes:
    """Return the metadata XML, including a request for the attributes that the site needs."""
    uid = settings["attribute_mapping"]["uid"]
    required = [uid, settings["email"] or MAIL, *settings["required"]]
    names = dict.fromkeys(filter(None, [*required, GIVEN_NAME, SURNAME, settings["login"]]))
    sp = library_config["sp"]
    service = {
        "serviceName": f"Pacman tournaments at {urlsplit(sp['entityId']).hostname}",
        "requestedAttributes": [_requested(name, name in required) for name in names],
    }
    config = {**library_config, "sp": {**sp, "attributeConsumingService": service}}
    root = Xml.to_etree(OneLogin_Saml2_Settings(config, sp_validation_only=True).get_sp_metadata())
    if uid in (STABLE_IDENTIFIERS["subject-id"], STABLE_IDENTIFIERS["pairwise-id"]):
        root.insert(0, Xml.to_etree(_SUBJECT_ID_REQUEST.format(_FRIENDLY_NAMES[uid])))
    return bytes(Xml.to_string(root))


def _requested(name: str, is_required: bool) -> dict[str, Any]:
    is_uri = ":" in name
    return {
        "name": escape(name, {'"': "&quot;"}),  # the library does not escape it
        "nameFormat": Constants.ATTRNAME_FORMAT_URI if is_uri else Constants.ATTRNAME_FORMAT_BASIC,
        "friendlyName": _FRIENDLY_NAMES.get(name, ""),
        "isRequired": is_required,
    }
