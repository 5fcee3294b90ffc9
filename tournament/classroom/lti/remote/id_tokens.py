"""Verification of the signed ID token in a launch."""

from __future__ import annotations

from typing import Any, cast

from jwcrypto.common import JWException
from jwt import PyJWTError
from pylti1p3.exception import LtiException, ToolConfException
from pylti1p3.message_launch import MessageLaunch
from pylti1p3.tool_config.dict import ToolConfDict

from tournament.classroom.lti.errors import PlatformError
from tournament.classroom.lti.messages import CLAIM
from tournament.classroom.lti.models import Platform
from tournament.core.errors import Refusal

from .transport import TIMEOUT, open_session, platform_errors

# `launches` checks the times with a tolerance, which the library lacks.
_UNCHECKED: Any = dict.fromkeys(
    ("verify_aud", "verify_exp", "verify_iat", "verify_nbf", "verify_sub"), False
)
_INVALID = (LtiException, ToolConfException, JWException, PyJWTError)
_MALFORMED = (ValueError, LookupError, TypeError, AttributeError)


def verified_claims(platform: Platform, id_token: str) -> dict[str, Any]:
    """Verify that `platform` signed this launch token for this site, and return its claims.

    The platform's keys are fetched every time, so a new or revoked key takes effect at once.
    """
    message = _Message(platform, id_token)
    try:
        message.validate_jwt_format().validate_registration()
        message.validate_jwt_signature().validate_message()
    except (*_INVALID, *_MALFORMED):
        raise Refusal(
            f"This site could not verify that the link comes from {platform}. Open the link again."
            " If that fails too, ask the site's operator to check the registration."
        ) from None
    claims = cast(dict[str, Any], message.get_launch_data())
    if claims[CLAIM + "message_type"] != "LtiResourceLinkRequest":
        raise Refusal("This site has no content to select. Add it to the course as a plain link.")
    return claims


class _Message(MessageLaunch[Any, Any, Any, Any]):
    """A PyLTI1p3 launch without session or cookies. The `launches` module does their checks."""

    def __init__(self, platform: Platform, id_token: str) -> None:
        registration: Any = {
            "client_id": platform.client_id,
            "auth_login_url": platform.auth_url,
            "auth_token_url": platform.token_url,
            "key_set_url": platform.key_set_url,
            "deployment_ids": platform.deployment_ids,
        }
        configuration = ToolConfDict({platform.issuer: [registration]})
        super().__init__(None, configuration, session_service=object(), cookie_service=object())
        self.set_auto_validation(False).set_jwt_verify_options(_UNCHECKED)
        self._platform, self._id_token = platform, id_token

    def _get_request_param(self, key: str) -> str:
        return self._id_token

    def fetch_public_key(self, key_set_url: str) -> Any:
        name = self._platform.name
        with open_session(name, self._platform.origins, TIMEOUT) as session, platform_errors(name):
            response = session.get(key_set_url)
            if not response.ok:
                raise PlatformError(f"{name} did not send its keys (error {response.status_code}).")
            return {"keys": response.json()["keys"]}
