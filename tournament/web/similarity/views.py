"""Staff views that show similar code in a tournament's submissions and download all the sources."""

from __future__ import annotations

from typing import Any

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import Http404, HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import redirect, render
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_POST, require_safe

from tournament.classroom.similarity import background, services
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
from tournament.web.common.flash_messages import flash_result
from tournament.web.common.tournament_lookups import get_tournament
from tournament.web.tournaments.frame import render_tab
from tournament.web.tournaments.views.pages import PER_PAGE

from .presenters import Findings, GroupRow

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
        findings = _findings(tournament)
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
    findings = _findings(tournament)
    if not findings.entries.keys() >= {first, second}:
        raise Http404("There is no such team in this tournament.")
    context = findings.pair(first, second) | {"tournament": tournament}
    return render(request, "similarity/pair.html", context)


@never_cache
@require_safe
@requires(Resource.STAFF)
def match(request: HttpRequest, slug: str, first: int, key: str) -> HttpResponse:
    """Only a listed match has a page, so nobody can browse another course's code."""
    tournament = get_tournament(request, slug)
    findings = _findings(tournament)
    if not any((one.team, one.reference) == (first, key) for one in findings.result.matches):
        messages.info(request, "This match is not in the current comparison.")
        return redirect("similarity:pairs", slug)
    context = findings.pair(first, key) | {"tournament": tournament}
    return render(request, "similarity/pair.html", context)


@require_safe
@requires(Resource.STAFF)
def group(request: HttpRequest, slug: str, key: str) -> HttpResponse:
    tournament = get_tournament(request, slug)
    findings = _findings(tournament)
    try:
        context = findings.group(_get_group(findings, key))
    except Refusal as refusal:
        messages.info(request, str(refusal))
        return redirect("similarity:pairs", slug)
    context |= {"tournament": tournament, "may_mark": not course_of(request).archived_at}
    return render(request, "similarity/group.html", context)


@require_POST
@requires(Resource.STAFF)
def mark(request: HttpRequest, slug: str, key: str) -> HttpResponse:
    tournament = get_tournament(request, slug)
    with flash_result(request, "Marked as starter code. It is now ignored in this course."):
        findings = _findings(tournament)
        row = _get_group(findings, key)
        sample = findings.group(row)["passages"][0].text
        services.mark_starter_code(course=tournament.course, group=row.group, sample=sample)
    return redirect("similarity:pairs", slug)


@require_POST
@requires(Resource.STAFF)
def unmark(request: HttpRequest, slug: str, key: str) -> HttpResponse:
    course = get_tournament(request, slug).course
    with flash_result(request, "This code is compared again."):
        services.unmark_starter_code(course=course, key=key)
    return redirect("similarity:pairs", slug)


def _check(tournament: Tournament) -> SimilarityCheck | None:
    """Return None if the course has no reference solutions."""
    if not (references := references_of(tournament.course_id)):
        return None
    return background.current_check(tournament, list(entries_of(tournament)), references)


def _findings(tournament: Tournament) -> Findings:
    """The reference solutions are left out until a worker has compared them."""
    entries, references = list(entries_of(tournament)), references_of(tournament.course_id)
    check = background.current_check(tournament, entries, references) if references else None
    if check and (result := background.result_of(check)):
        return Findings(result, entries, references)
    return Findings(background.between_teams(tournament, entries), entries, NO_REFERENCES)


def _get_group(findings: Findings, key: str) -> GroupRow:
    for row in findings.groups:
        if row.group.key == key:
            return row
    raise Refusal("This group has changed, or has already been marked as starter code.")
