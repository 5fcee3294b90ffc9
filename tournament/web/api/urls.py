"""The URLconf for API requests. It includes the site's URLs, so that endpoints can link to them."""

from __future__ import annotations

from django.http import HttpRequest, HttpResponse
from django.urls import path

from tournament import urls as site_urls

from .endpoints import (
    accommodations,
    courses,
    deadlines,
    extensions,
    games,
    grades,
    gradings,
    matches,
    overrides,
    people,
    play_settings,
    practice,
    removals,
    rosters,
    run_extensions,
    series,
    site,
    standings,
    submissions,
    teams,
    tournament_management,
    tournaments,
    trial_matches,
)
from .error_handlers import add_error_handlers
from .middleware import ROOT
from .openapi import DESCRIPTION, Api
from .problems import generic_problem
from .routers import merge_routers

_MODULES = (
    site,
    courses,
    games,
    deadlines,
    play_settings,
    people,
    rosters,
    teams,
    submissions,
    trial_matches,
    practice,
    tournaments,
    tournament_management,
    removals,
    series,
    extensions,
    run_extensions,
    accommodations,
    standings,
    matches,
    grades,
    gradings,
    overrides,
)

api = Api(
    title="Pacman tournament API",
    version="1",
    description=DESCRIPTION,
    urls_namespace="api",
    docs_url=None,
)
add_error_handlers(api)
api.add_router("", merge_routers(module.router for module in _MODULES))

urlpatterns = [path(ROOT.removeprefix("/"), api.urls), *site_urls.urlpatterns]


def handler404(request: HttpRequest, exception: Exception) -> HttpResponse:
    return generic_problem(404).response()


handler400 = site_urls.handler400  # `ApiMiddleware` converts its response
handler500 = site_urls.handler500
