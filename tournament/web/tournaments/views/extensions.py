"""A tournament's Extensions tab, where instructors give a team more time or add it late."""

from __future__ import annotations

from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.views.decorators.http import require_http_methods, require_POST

from tournament.domain.permissions import Resource
from tournament.pipeline.planning import extensions
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.flash_messages import flash_result
from tournament.web.common.tournament_lookups import get_tournament
from tournament.web.extensions.forms import ExtensionForm
from tournament.web.extensions.granting import grant, has_published_code
from tournament.web.extensions.rows import row_of
from tournament.web.tournaments.frame import render_tab


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def index(request: SignedInRequest, slug: str) -> HttpResponse:
    tournament = get_tournament(request, slug)
    form = ExtensionForm(request.POST or None, course=tournament.course)
    if granted := grant(request, form, tournament):
        return granted
    context = {
        "form": form,
        "extensions": [row_of(one) for one in tournament.extensions.select_related("team")],
        "sources_published": has_published_code(tournament),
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
