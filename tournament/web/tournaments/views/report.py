"""The download of a finished tournament's static report."""

from __future__ import annotations

from django.contrib import messages
from django.http import HttpRequest
from django.http.response import HttpResponseBase
from django.shortcuts import redirect
from django.utils.cache import patch_cache_control
from django.views.decorators.http import require_safe

from tournament.core.files.downloads import build_temp_file, download
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.states import TournamentState
from tournament.web.common.access import requires
from tournament.web.common.tournament_lookups import get_tournament_with_results
from tournament.web.static_report.report import write_report_zip

MAX_PAIRINGS = 1_500
"""The largest report that a request builds. All other downloads wait while it is built."""


@require_safe
@requires(Resource.STAFF)
def report(request: HttpRequest, slug: str) -> HttpResponseBase:
    tournament = get_tournament_with_results(request, slug)
    if tournament.state != TournamentState.FINISHED:
        messages.error(request, "Only a finished tournament has a report.")
        return redirect(tournament)
    if tournament.jobs.count() > MAX_PAIRINGS:
        messages.error(
            request,
            f"A report of more than {MAX_PAIRINGS:,} pairings is too large to download here. Ask"
            " the site's operator to export it.",
        )
        return redirect(tournament)
    response = download(
        request,
        lambda: build_temp_file(lambda file: write_report_zip(file, tournament)),
        name=f"{tournament.slug}-report.zip",
        kind="application/zip",
    )
    patch_cache_control(response, no_store=True)
    return response
