"""OpenID Connect endpoints, built on django-allauth's views.

The authorisation code is exchanged for tokens by `classroom.sso.token_endpoint`, not by allauth.
"""

from __future__ import annotations

from typing import Any

from allauth.socialaccount.providers.oauth2.views import OAuth2CallbackView
from allauth.socialaccount.providers.openid_connect import views
from django.conf import settings
from django.http import Http404, HttpRequest, HttpResponse

from tournament.classroom.sso import token_endpoint
from tournament.core.sso_settings import OIDC

login = views.login


class _Adapter(views.OpenIDConnectOAuth2Adapter):  # type: ignore[misc]
    def get_access_token_data(
        self, request: HttpRequest, app: Any, client: Any, pkce_code_verifier: str | None = None
    ) -> dict[str, Any]:
        grant = {"code": request.GET["code"], "redirect_uri": client.callback_url}
        if pkce_code_verifier:
            grant["code_verifier"] = pkce_code_verifier
        tokens = token_endpoint.redeem(_app(), self.openid_config, grant)
        self.did_fetch_access_token = True
        return tokens


def callback(request: HttpRequest, provider_id: str) -> HttpResponse:
    if provider_id != _app()["provider_id"]:
        raise Http404
    view = OAuth2CallbackView.adapter_view(_Adapter(request, provider_id))
    response: HttpResponse = view(request)
    return response


def _app() -> Any:
    return settings.SOCIALACCOUNT_PROVIDERS[OIDC]["APP"]
