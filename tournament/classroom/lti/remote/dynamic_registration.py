"""Dynamic registration, which a platform's administrator starts with the operator's link."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any
from urllib.parse import urlsplit

import requests
from django.conf import settings
from django.templatetags.static import static
from pylti1p3.dynamic_registration import DynamicRegistration
from pylti1p3.exception import LtiServiceException

from tournament.classroom.lti.messages import identifier
from tournament.classroom.lti.models import Platform, Product
from tournament.classroom.lti.platform_urls import origin_of, site_url
from tournament.core.errors import Refusal

from .services import GRADE_SCOPES, MEMBERS_SCOPE
from .transport import TIMEOUT, open_session, platform_errors

_NAME = "The learning platform"
_TOOL = "https://purl.imsglobal.org/spec/lti-tool-configuration"
_CANVAS = "https://canvas.instructure.com/lti/"
_ENDPOINTS = {
    "auth_url": "authorization_endpoint",
    "token_url": "token_endpoint",
    "key_set_url": "jwks_uri",
}


def register(origins: Any, configuration_url: str, token: str | None) -> Any:
    """Register this site in a platform, and return the arguments for `platforms.save`."""
    with platform_errors(_NAME):
        return _Registration(origins, configuration_url, token).register()


class _Registration(DynamicRegistration):
    client_name = "Pacman Tournament"
    description = "Submit Pacman agents and follow the course's tournaments."

    def __init__(self, origins: Any, configuration_url: str, token: str | None) -> None:
        self._origins: Sequence[str] = origins
        self._url, self._token = configuration_url, token

    def get_request_session(self) -> requests.Session:
        return open_session(_NAME, self._origins, TIMEOUT)

    def get_openid_configuration_endpoint(self) -> str:
        return self._url

    def get_registration_token(self) -> Any:
        return self._token

    def get_openid_configuration(self) -> dict[str, Any]:
        """Fetch and check the platform's URLs, before anything is registered there."""
        self._require_origins([self._url])
        headers = {"Authorization": f"Bearer {self._token}"} if self._token else {}  # for Canvas
        with self.get_request_session() as session:
            response = session.get(self._url, headers=headers)
        if not response.ok:
            raise LtiServiceException("", response)
        configuration: dict[str, Any] = response.json()
        if not self._url.startswith(configuration["issuer"].rstrip("/") + "/"):
            raise Refusal(f"{_NAME}'s issuer does not match the URL of its configuration.")
        names = ("registration_endpoint", *_ENDPOINTS.values())
        self._require_origins([configuration[name] for name in names])
        return configuration

    def _require_origins(self, urls: list[str]) -> None:
        if others := [
            one for one in dict.fromkeys(map(origin_of, urls)) if one not in self._origins
        ]:
            raise Refusal(
                f"This link is for {', '.join(self._origins)}, but the platform uses"
                f" {', '.join(one or 'an invalid URL' for one in others)}. Ask the site's operator"
                " for a link that names all of the platform's addresses."
            )

    def get_initiate_login_uri(self) -> str:
        return site_url("login")

    def get_jwks_uri(self) -> str:
        return site_url("keys")

    def get_redirect_uris(self) -> list[str]:
        return [site_url("launch")]

    def get_target_link_uri(self) -> str:
        return site_url("launch")

    def get_domain(self) -> str:
        return urlsplit(settings.SITE_URL).netloc

    def get_logo_uri(self) -> str:
        return settings.SITE_URL + static("img/mark.svg")

    def get_scopes(self) -> list[str]:
        return [MEMBERS_SCOPE, *GRADE_SCOPES]

    def get_claims(self) -> list[str]:
        return ["iss", "sub", "name", "given_name", "family_name", "email"]

    def lti_registration_data(self) -> dict[str, Any]:
        """Add the settings that make Canvas send names and show a link. Moodle ignores them."""
        data = super().lti_registration_data()
        link = {"type": "LtiResourceLinkRequest", "label": self.client_name}
        # By default, the link would be in the menu of every course of the institution.
        menu = {
            "placements": ["course_navigation"],
            f"{_CANVAS}course_navigation/default_enabled": False,
        }
        data[_TOOL]["messages"] = [link | menu]
        data[_TOOL][f"{_CANVAS}privacy_level"] = "public"
        return data

    def complete_registration(
        self, openid_configuration: dict[str, Any], openid_registration: dict[str, Any]
    ) -> dict[str, Any]:
        """Return the arguments for `platforms.save`."""
        key = {
            "issuer": identifier(openid_configuration["issuer"]),
            "client_id": identifier(openid_registration["client_id"]),
        }
        if Platform.objects.registered().filter(**key).exists():
            raise Refusal("This site already has a registration with that client ID.")
        found = openid_registration[_TOOL].get("deployment_id")
        found = found or openid_registration.get("deployment_id")  # where Canvas puts it
        endpoints = {field: openid_configuration[name] for field, name in _ENDPOINTS.items()}
        audience = openid_configuration.get("authorization_server")
        # Canvas announces a bare host name, but accepts its token URL.
        has_audience = audience and Platform(**endpoints).product != Product.CANVAS
        return {
            **key,
            **endpoints,
            "token_audience": identifier(audience) if has_audience else "",
            "deployment_ids": [identifier(found)] if found else [],
            "urls": self._origins,
        }
