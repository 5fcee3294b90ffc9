"""Requests to an OpenID provider's token endpoint, including client authentication."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any
from urllib.parse import quote

import requests
from django.core.cache import cache

from tournament.core.sso_settings import BASIC, POST, TIMEOUT

_UNENCODED_BASIC = "client_secret_basic without URL encoding"
_LAST_METHOD = "sso.token_auth_method"  # cache key


class TokenError(Exception):
    """An error response from the token endpoint. `code` is the OAuth error code, if any."""

    def __init__(self, status: int, body: Mapping[str, Any]) -> None:
        self.status, self.code = status, str(body.get("error", ""))
        details = f"{self.code} {body.get('error_description', '')}".strip()
        super().__init__(f"the token endpoint answered with HTTP {status} {details:.300}".strip())

    @property
    def rejects_client(self) -> bool:
        return self.status == 401 or self.code in ("invalid_client", "unauthorized_client")


def redeem(
    app: Mapping[str, Any], discovery: Mapping[str, Any], grant: Mapping[str, str]
) -> dict[str, Any]:
    """Exchange an authorization code for tokens. Raises TokenError or OSError.

    The discovery document lists the authentication methods that the provider supports, but not
    the one that this client is registered for. Each method is therefore tried in turn, starting
    with the one that last worked.
    """
    errors: list[Exception] = []
    last = cache.get(_LAST_METHOD)
    for method in sorted(_methods(app, discovery), key=lambda method: method != last):
        try:
            tokens = _request(app, discovery["token_endpoint"], grant, method)
        except TokenError as error:
            if error.code == "invalid_grant":  # the client was accepted, but the code was not
                raise
            if method != _UNENCODED_BASIC:  # a conforming provider may fail to parse that request
                errors.append(error)
        except (requests.ConnectionError, requests.HTTPError) as error:
            if isinstance(error, requests.Timeout):
                raise
            errors.append(error)
        else:
            cache.set(_LAST_METHOD, method, None)
            return tokens
    # Prefer an error that is not about the client's credentials, because it comes from the
    # authentication method that the provider accepted.
    raise min(errors, key=lambda error: isinstance(error, TokenError) and error.rejects_client)


def _methods(app: Mapping[str, Any], discovery: Mapping[str, Any]) -> Iterator[str]:
    configured = app["settings"]["token_auth_method"]
    supported = discovery.get("token_endpoint_auth_methods_supported") or []
    advertised = [method for method in (BASIC, POST) if method in supported]
    methods = [configured] if configured else advertised or [BASIC, POST]
    yield from methods
    # RFC 6749 requires URL-encoded credentials, but some providers do not decode them.
    if BASIC in methods and _encoded(app) != (app["client_id"], app["secret"]):
        yield _UNENCODED_BASIC


def _encoded(app: Mapping[str, Any]) -> tuple[str, str]:
    return quote(app["client_id"], safe=""), quote(app["secret"], safe="")


def _request(
    app: Mapping[str, Any], url: str, grant: Mapping[str, str], method: str
) -> dict[str, Any]:
    form = {"grant_type": "authorization_code", **grant}
    credentials = None
    if method == POST:
        form |= {"client_id": app["client_id"], "client_secret": app["secret"]}
    else:
        credentials = _encoded(app) if method == BASIC else (app["client_id"], app["secret"])
    response = requests.post(
        url,
        data=form,
        auth=credentials,
        headers={"Accept": "application/json"},
        timeout=TIMEOUT,
    )
    try:
        body = dict(response.json())
    except ValueError, TypeError:
        body = {}
    if response.status_code >= 500:
        response.raise_for_status()
    if not response.ok or "access_token" not in body:
        raise TokenError(response.status_code, body)
    return body
