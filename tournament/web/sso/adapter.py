"""The django-allauth adapter that hands a completed single sign-on over to the site's own code.

This module is imported only if an identity provider is configured.

The site does not use allauth's account models. On MySQL they treat identifiers that differ only in
case as equal. They also store everything that a provider sends, and keep an email address after it
has changed.
"""

from __future__ import annotations

import logging
from typing import Any, NoReturn

from allauth.core.exceptions import ImmediateHttpResponse
from allauth.socialaccount.adapter import DefaultSocialAccountAdapter
from django.http import HttpRequest

from tournament.classroom.sso import claims
from tournament.core.errors import Refusal
from tournament.core.sso_settings import SAML

from . import views

log = logging.getLogger(__name__)


class SignatureError(Exception):
    """A SAML response is not signed by any key in the provider's cached metadata."""


class Adapter(DefaultSocialAccountAdapter):  # type: ignore[misc]
    def pre_social_login(self, request: HttpRequest, sociallogin: Any) -> NoReturn:
        provider = sociallogin.provider
        parse_claims = claims.from_saml if provider.id == SAML else claims.from_oidc
        try:
            user_claims = parse_claims(sociallogin.account.extra_data, provider.app.settings)
            response = views.complete_sign_in(
                request, user_claims, sociallogin.get_redirect_url(request)
            )
        except Refusal as refusal:
            if isinstance(refusal, claims.ClaimsRejected):
                log.warning("Single sign-on rejected: %s", refusal.reason)
            response = views.render_failure(request, str(refusal))
        raise ImmediateHttpResponse(response)

    def on_authentication_error(
        self,
        request: HttpRequest,
        provider: Any,
        exception: Exception | None = None,
        extra_context: dict[str, Any] | None = None,
        **_: Any,
    ) -> NoReturn:
        saml_error = (extra_context or {}).get("saml_last_error_reason") or ""
        if "Signature validation failed" in saml_error:
            raise SignatureError(saml_error)
        oidc_error = " ".join(request.GET.get(name, "") for name in ("error", "error_description"))
        reason = exception or saml_error or oidc_error.strip()[:300] or None
        raise ImmediateHttpResponse(views.handle_error(request, reason))
