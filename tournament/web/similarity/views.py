"""Staff views that show similar code in a tournament's submissions and download all the sources."""

from __future__ import annotations

from typing import Any

from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import get_object_or_404, render
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_safe

from tournament.classroom.similarity.fingerprints import (
    Files,
    Passage,
    fingerprints_of,
    shared_passages,
)
from tournament.classroom.similarity.sources import code_of, comparison, entries_of, write_sources
from tournament.core.files.downloads import build_temp_file, download
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.models import Entry
from tournament.web.common.access import requires
from tournament.web.common.tournament_lookups import get_tournament
from tournament.web.tournaments.frame import render_tab
from tournament.web.tournaments.views.pages import PER_PAGE

MAX_PASSAGES, MAX_PASSAGE_LENGTH = 30, 20_000  # on the page that compares two teams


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
    entries = {entry.number: entry for entry in entries_of(tournament)}
    result = comparison(tournament, list(entries.values()))
    found = [(one, entries[one.first], entries[one.second]) for one in result.pairs]
    context = {
        "page": Paginator(found, PER_PAGE).get_page(request.GET.get("page")),
        "published": sum(entry.agent.published for entry in entries.values()),
        "cut": [(entries[number], names) for number, names in sorted(result.cut.items())],
    }
    return render_tab(request, tournament, "similar", "similarity/pairs.html", **context)


@require_safe
@requires(Resource.STAFF)
def pair(request: HttpRequest, slug: str, first: int, second: int) -> HttpResponse:
    tournament = get_tournament(request, slug)
    entries = [get_object_or_404(entries_of(tournament), number=one) for one in (first, second)]
    code = [code_of(entry.agent).files for entry in entries]
    result = comparison(tournament, list(entries_of(tournament)))
    found = shared_passages(fingerprints_of(code[0]), fingerprints_of(code[1]), result.shared)
    context = {
        "tournament": tournament,
        "title": " and ".join(entry.team.name for entry in entries),
        "passages": [
            list(map(_passage_context, entries, code, both)) for both in found[:MAX_PASSAGES]
        ],
        "more": len(found[MAX_PASSAGES:]),
        "cut": [(one, result.cut[one.number]) for one in entries if one.number in result.cut],
    }
    return render(request, "similarity/pair.html", context)


def _passage_context(entry: Entry, code: Files, passage: Passage) -> dict[str, Any]:
    lines = code[passage.file].split("\n")[passage.first - 1 : passage.last]
    return {"entry": entry, "passage": passage, "text": "\n".join(lines)[:MAX_PASSAGE_LENGTH]}
