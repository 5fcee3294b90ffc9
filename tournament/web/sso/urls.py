"""The django-allauth URLs that single sign-on needs, under the names that allauth expects."""

from __future__ import annotations

from django.conf import settings
from django.urls import path
from django.utils.module_loading import import_string

from tournament.core.sso_settings import OIDC, SAML

from .views import catch_provider_errors

_MODULES = {OIDC: "oidc_views", SAML: "saml_views"}
_ROUTES = {
    OIDC: {
        "login": "oidc/<provider_id>/login/",
        "callback": "oidc/<provider_id>/login/callback/",
    },
    SAML: {
        "login": "saml/<organization_slug>/login/",
        "acs": "saml/<organization_slug>/acs/",
        "finish_acs": "saml/<organization_slug>/acs/finish/",
        "sls": "saml/<organization_slug>/sls/",
        "metadata": "saml/<organization_slug>/metadata/",
    },
}
urlpatterns = [
    path(
        f"accounts/{route}",
        catch_provider_errors(import_string(f"{__package__}.{_MODULES[kind]}.{view}")),
        name=f"{kind}_{view}",
    )
    for kind in settings.SOCIALACCOUNT_PROVIDERS
    for view, route in _ROUTES[kind].items()
]
