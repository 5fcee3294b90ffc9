"""A tournament's Extensions tab, where instructors give a team more time or add it
after the start.
"""

from __future__ import annotations

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.views.decorators.http import require_http_methods, require_POST

from tournament.core.errors import Refusal
from tournament.domain.permissions import Resource
from tournament.pipeline.planning import extensions
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.flash_messages import flash_result
from tournament.web.common.tournament_lookups import get_tournament
from tournament.web.tournaments.forms import ExtensionForm
from tournament.web.tournaments.views.pages import render_tab


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def index(request: SignedInRequest, slug: str) -> HttpResponse:
    tournament = get_tournament(request, slug)
    form = ExtensionForm(request.POST or None, tournament=tournament)
    if form.is_valid():
        try:
            outcome = extensions.extend(
                tournament=tournament, actor=request.user, **form.cleaned_data
            )
        except Refusal as refusal:
            form.add_error(None, str(refusal))
        else:
            (messages.error if outcome.is_refused else messages.success)(request, outcome.message)
            return redirect("tournaments:extensions", slug)
    published = tournament.entries.filter(team__is_baseline=False, agent__published=True)
    context = {
        "form": form,
        "extensions": tournament.extensions.select_related("team"),
        "sources_published": published.exists(),
    }
    response = render_tab(
        request, tournament, "extensions", "tournaments/extensions.html", **context
    )
    response.status_code = 422 if form.errors else 200
    return response


@require_POST
@requires(Resource.MANAGE)
def revoke(request: SignedInRequest, slug: str, number: int) -> HttpResponse:
    extension = get_object_or_404(get_tournament(request, slug).extensions, pk=number)
    with flash_result(request, "Extension revoked."):
        extensions.revoke(extension=extension, actor=request.user)
    return redirect("tournaments:extensions", slug)
