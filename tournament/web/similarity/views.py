"""Staff views that show similar code in a tournament's submissions and download all the sources."""

from __future__ import annotations

from itertools import islice
from typing import Any

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_POST, require_safe

from tournament.classroom.similarity import services
from tournament.classroom.similarity.fingerprints import (
    Files,
    Passage,
    fingerprints_of,
    shared_passages,
)
from tournament.classroom.similarity.groups import Group
from tournament.classroom.similarity.sources import (
    code_of,
    comparison,
    entries_of,
    group_passages,
    starter_code_of,
    write_sources,
)
from tournament.core.errors import Refusal
from tournament.core.files.downloads import build_temp_file, download
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.models import Entry, Tournament
from tournament.web.common.access import requires
from tournament.web.common.current_course import course_of
from tournament.web.common.flash_messages import flash_result
from tournament.web.common.tournament_lookups import get_tournament
from tournament.web.tournaments.frame import render_tab
from tournament.web.tournaments.views.pages import PER_PAGE

MAX_PASSAGES, MAX_PASSAGE_LENGTH = 30, 20_000  # on the page of a pair or a group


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
        "groups": [(one, [entries[number] for number in one.teams]) for one in result.groups],
        "starter_code": starter_code_of(tournament),
        "may_mark": not course_of(request).archived_at,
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


@require_safe
@requires(Resource.STAFF)
def group(request: HttpRequest, slug: str, key: str) -> HttpResponse:
    tournament = get_tournament(request, slug)
    try:
        found, members = _get_group(tournament, key)
    except Refusal as refusal:
        messages.info(request, str(refusal))
        return redirect("similarity:pairs", slug)
    passages = list(islice(group_passages(found, members), MAX_PASSAGES + 1))
    context = {
        "tournament": tournament,
        "title": f"Code that {len(members)} teams share",
        "key": key,
        "members": members,
        "passages": [_passage_context(*one) for one in passages[:MAX_PASSAGES]],
        "has_more": len(passages) > MAX_PASSAGES,
        "may_mark": not course_of(request).archived_at,
    }
    return render(request, "similarity/group.html", context)


@require_POST
@requires(Resource.STAFF)
def mark(request: HttpRequest, slug: str, key: str) -> HttpResponse:
    tournament = get_tournament(request, slug)
    with flash_result(request, "Marked as starter code. It is now ignored in this course."):
        found, members = _get_group(tournament, key)
        sample = _passage_context(*next(group_passages(found, members)))["text"]
        services.mark_starter_code(course=tournament.course, group=found, sample=sample)
    return redirect("similarity:pairs", slug)


@require_POST
@requires(Resource.STAFF)
def unmark(request: HttpRequest, slug: str, key: str) -> HttpResponse:
    course = get_tournament(request, slug).course
    with flash_result(request, "This code is compared again."):
        services.unmark_starter_code(course=course, key=key)
    return redirect("similarity:pairs", slug)


def _get_group(tournament: Tournament, key: str) -> tuple[Group, list[Entry]]:
    entries = {entry.number: entry for entry in entries_of(tournament)}
    for one in comparison(tournament, list(entries.values())).groups:
        if one.key == key:
            return one, [entries[number] for number in one.teams]
    raise Refusal("This group has changed, or has already been marked as starter code.")


def _passage_context(entry: Entry, code: Files, passage: Passage) -> dict[str, Any]:
    lines = code[passage.file].split("\n")[passage.first - 1 : passage.last]
    return {"entry": entry, "passage": passage, "text": "\n".join(lines)[:MAX_PASSAGE_LENGTH]}
