"""The three requests of a launch: the login, the platform's signed POST, and a redirect.

The POST comes from another site, so it has none of our cookies. It therefore only verifies the
launch. The redirect then proves with a cookie that the same browser started the login.
"""

from __future__ import annotations

import re
import secrets
import time
from collections.abc import Mapping
from dataclasses import asdict
from datetime import UTC, datetime, timedelta
from typing import Any
from urllib.parse import urlencode

from django.utils.crypto import salted_hmac

from tournament.core.errors import Refusal

from . import tokens
from .errors import require_library
from .messages import CLOCK_TOLERANCE, Launch, read_launch
from .models import Platform
from .platform_urls import site_url

LIFETIME = timedelta(minutes=10)
LOGIN_FIELDS = ("iss", "client_id", "login_hint", "lti_message_hint")
EXPIRED = "This link has expired or has already been used. Open it again in your learning platform."
OPEN_LINK = "To sign in, open this site's link in your learning platform."
_STATE = re.compile(r"([0-9]{1,9})-[0-9a-f]{32}")
_MAX_TOKEN_AGE = 86_400


def find_platform(fields: Mapping[str, str]) -> Platform:
    """Return the platform that sent an LTI login's `fields`.

    `client_id` is needed only if the issuer is registered more than once.
    """
    if not (fields.get("iss") and fields.get("login_hint")):
        raise Refusal(OPEN_LINK)
    found = Platform.objects.registered().filter(issuer=fields["iss"])
    if client_id := fields.get("client_id"):
        found = found.filter(client_id=client_id)
    if len(found) != 1:
        raise Refusal(
            f"This learning platform is not registered here (issuer {fields['iss'][:100]}, client"
            f" ID {(client_id or 'not sent')[:100]}). Ask the site's operator to register it."
        )
    return found[0]


def start(platform: Platform, fields: Mapping[str, str]) -> tuple[str, str]:
    """Return the URL at which the platform confirms the login, and the state for a cookie."""
    state = f"{platform.pk}-{secrets.token_hex(16)}"
    query = {
        "scope": "openid",
        "response_type": "id_token",
        "response_mode": "form_post",
        "prompt": "none",
        "client_id": platform.client_id,
        "redirect_uri": site_url("launch"),
        "state": state,
        "nonce": _nonce(state),
        **{name: fields[name] for name in ("login_hint", "lti_message_hint") if fields.get(name)},
    }
    separator = "&" if "?" in platform.auth_url else "?"
    return f"{platform.auth_url}{separator}{urlencode(query)}", state


def verify(state: str, id_token: str) -> str:
    """Verify a launch, and return a token for `finish`.

    The state cannot serve as that token. The user who started the login knows it, and may have had
    someone else's browser complete the launch.
    """
    require_library()
    from .remote.id_tokens import verified_claims

    found = _STATE.fullmatch(state)
    platform = Platform.objects.registered().filter(pk=int(found[1])).first() if found else None
    if platform is None:
        raise Refusal(EXPIRED)
    if not id_token:
        raise Refusal(f"{platform} did not confirm who you are. Sign in there, and try again.")
    claims = verified_claims(platform, id_token)
    until = _valid_until(platform, claims)
    if claims.get("nonce") != _nonce(state) or not tokens.remember("nonce", state, until):
        raise Refusal(EXPIRED)
    try:
        launch = read_launch(platform.pk, claims)
    except ValueError:
        raise Refusal(
            f"{platform} did not identify you or your course. Open the link inside a course."
        ) from None
    if launch.deployment_id not in platform.deployment_ids:
        raise Refusal(
            f"This link's deployment ID, {launch.deployment_id}, is not registered here. Ask the"
            f" site's operator to add it to {platform} (client ID {platform.client_id})."
        )
    return tokens.issue("launch", [state, asdict(launch)], LIFETIME)


def finish(token: str) -> tuple[str, Launch]:
    """Redeem `verify`'s token for (state, launch). The caller must match the state to a cookie."""
    if not (data := tokens.use("launch", token)):
        raise Refusal(EXPIRED)
    return data[0], Launch.from_json(data[1])


def _nonce(state: str) -> str:
    """Derive the nonce from the state, so that an anonymous login request stores nothing."""
    return salted_hmac("tournament.lti.nonce", state, algorithm="sha256").hexdigest()


def _valid_until(platform: Platform, claims: Mapping[str, Any]) -> datetime:
    """Return the time at which the token expires. Raise Refusal if it is not valid now."""
    issued, expires = claims.get("iat"), claims.get("exp")
    start = claims.get("nbf", issued)
    if not (isinstance(issued, int | float) and isinstance(expires, int | float)):
        raise Refusal(EXPIRED)
    now, end = time.time(), min(expires, issued + _MAX_TOKEN_AGE) + CLOCK_TOLERANCE
    if not isinstance(start, int | float) or max(issued, start) > now + CLOCK_TOLERANCE:
        raise Refusal(
            f"The clocks of {platform} and this site differ by more than a minute. Ask the site's"
            " operator to check them."
        )
    if not now <= end:
        raise Refusal(EXPIRED)
    return datetime.fromtimestamp(end + CLOCK_TOLERANCE, UTC)
