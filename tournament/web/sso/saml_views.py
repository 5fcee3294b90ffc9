"""SAML endpoints, built on django-allauth's views.

`classroom.sso` replaces allauth's code for two tasks: downloading the identity provider's metadata,
and generating this site's metadata.
"""

from __future__ import annotations

from allauth.socialaccount.providers.saml import utils, views
from django.http import HttpRequest, HttpResponse

from tournament.classroom.sso import idp_metadata, sp_metadata

from .adapter import SignatureError

acs, sls = views.acs, views.sls


def login(request: HttpRequest, organization_slug: str) -> HttpResponse:
    idp_metadata.load(utils.get_app_or_404(request, organization_slug).settings["idp"])
    response: HttpResponse = views.login(request, organization_slug=organization_slug)
    return response


def finish_acs(request: HttpRequest, organization_slug: str) -> HttpResponse:
    """Validate the provider's response, and retry with fresh metadata if the signature fails."""
    idp = utils.get_app_or_404(request, organization_slug).settings["idp"]
    idp_metadata.load(idp)
    response: HttpResponse
    try:
        response = views.finish_acs(request, organization_slug=organization_slug)
    except SignatureError:  # the provider may have changed its key
        idp_metadata.refresh(idp)
        response = views.finish_acs(request, organization_slug=organization_slug)
    return response


def metadata(request: HttpRequest, organization_slug: str) -> HttpResponse:
    """Serve this site's metadata without contacting the provider, which may not be set up yet."""
    settings = utils.get_app_or_404(request, organization_slug).settings
    no_provider = dict.fromkeys(("entity_id", "x509cert", "sso_url"), "")
    config = utils.build_saml_config(request, {**settings, "idp": no_provider}, organization_slug)
    return HttpResponse(sp_metadata.render(config, settings), content_type="text/xml")
