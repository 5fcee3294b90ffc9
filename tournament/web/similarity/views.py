"""Staff views that show similar code in a tournament's submissions and download all the sources."""

from __future__ import annotations

from typing import Any

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import Http404, HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_safe

from tournament.classroom.similarity import background
from tournament.classroom.similarity.course_references import references_of
from tournament.classroom.similarity.models import SimilarityCheck
from tournament.classroom.similarity.references import NO_REFERENCES
from tournament.classroom.similarity.sources import entries_of, starter_code_of, write_sources
from tournament.core.background.work import WorkState
from tournament.core.errors import Refusal
from tournament.core.files.downloads import build_temp_file, download
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.models import Tournament
from tournament.web.common.access import requires
from tournament.web.common.current_course import course_of
from tournament.web.common.tournament_lookups import get_tournament
from tournament.web.tournaments.frame import render_tab
from tournament.web.tournaments.views.pages import PER_PAGE

from .presenters import Findings

_FAILED = (
    "The comparison with the reference solutions failed, so this page compares only the teams. "
    "Open it again in ten minutes to retry. The server's log has the error."
)


@never_cache
@require_safe
@requires(Resource.STAFF)
def archive(request: HttpRequest, slug: str) -> HttpResponseBase:
    tournament = get_tournament(request, slug)
    return download(
        request,
        lambda: build_temp_file(lambda file: write_sources(file, tournament)),
        name=f"{tournament.slug}-sources.zip",
        kind="application/zip",
    )


@require_safe
@requires(Resource.STAFF)
def pairs(request: HttpRequest, slug: str) -> HttpResponse:
    tournament = get_tournament(request, slug)
    check = _check(tournament)
    context: dict[str, Any] = {
        "is_pending": check and not check.is_over,
        "failure": _FAILED if check and check.state == WorkState.FAILED else "",
        "starter_code": starter_code_of(tournament.course_id),
        "may_mark": not course_of(request).archived_at,
    }
    if not context["is_pending"]:
        findings = current_findings(tournament)
        page = Paginator(findings.pairs, PER_PAGE).get_page(request.GET.get("page"))
        context |= findings.overview() | {"page": page}
    return render_tab(request, tournament, "similar", "similarity/pairs.html", **context)


@never_cache
@require_safe
@requires(Resource.STAFF)
def progress(request: HttpRequest, slug: str) -> HttpResponse:
    tournament = get_tournament(request, slug)
    check = _check(tournament)
    context = {"tournament": tournament, "is_pending": check and not check.is_over}
    return render(request, "similarity/_progress.html", context)


@require_safe
@requires(Resource.STAFF)
def pair(request: HttpRequest, slug: str, first: int, second: int) -> HttpResponse:
    tournament = get_tournament(request, slug)
    findings = current_findings(tournament)
    if not findings.has_page(first, second):
        raise Http404("There is no such team in this tournament.")
    mark_url = reverse("similarity:mark-pair", args=[slug, first, second])
    context = findings.pair(first, second) | _page_context(request, tournament, mark_url)
    return render(request, "similarity/pair.html", context)


@never_cache
@require_safe
@requires(Resource.STAFF)
def match(request: HttpRequest, slug: str, first: int, key: str) -> HttpResponse:
    tournament = get_tournament(request, slug)
    findings = current_findings(tournament)
    if not findings.has_page(first, key):
        messages.info(request, "This match is not in the current comparison.")
        return redirect("similarity:pairs", slug)
    mark_url = reverse("similarity:mark-match", args=[slug, first, key])
    context = findings.pair(first, key) | _page_context(request, tournament, mark_url)
    return render(request, "similarity/pair.html", context)


@require_safe
@requires(Resource.STAFF)
def group(request: HttpRequest, slug: str, key: str) -> HttpResponse:
    tournament = get_tournament(request, slug)
    findings = current_findings(tournament)
    try:
        context = findings.group(findings.group_row(key))
    except Refusal as refusal:
        messages.info(request, str(refusal))
        return redirect("similarity:pairs", slug)
    context |= _page_context(request, tournament, reverse("similarity:mark", args=[slug, key]))
    return render(request, "similarity/group.html", context)


def _page_context(request: HttpRequest, tournament: Tournament, mark_url: str) -> dict[str, Any]:
    may_mark = not course_of(request).archived_at
    return {"tournament": tournament, "may_mark": may_mark, "mark_url": mark_url}


def _check(tournament: Tournament) -> SimilarityCheck | None:
    """Return the background comparison with the reference solutions, or None if there are none."""
    if not (references := references_of(tournament.course_id)):
        return None
    return background.current_check(tournament, list(entries_of(tournament)), references)


def current_findings(tournament: Tournament) -> Findings:
    """Return the similarities found. Matches with reference solutions appear once computed."""
    entries, references = list(entries_of(tournament)), references_of(tournament.course_id)
    check = background.current_check(tournament, entries, references) if references else None
    if check and (result := background.result_of(check)):
        return Findings(result, entries, references, tournament)
    result = background.between_teams(tournament, entries)
    return Findings(result, entries, NO_REFERENCES, tournament)
