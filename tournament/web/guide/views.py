"""Views for the guide's index, its pages and its search."""

from __future__ import annotations

from functools import cache

from django.conf import settings
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import render
from django.template.loader import render_to_string
from django.utils.safestring import SafeString
from django.views.decorators.http import require_safe

from pacman_engine.teams.upload.sizes import format_size
from tournament.domain.games.selectors import game_of
from tournament.domain.permissions import Resource
from tournament.web.common.access import may
from tournament.web.common.current_course import course_of, current_access
from tournament.web.guide import loader
from tournament.web.guide.contents import Reader
from tournament.web.guide.search import ranking
from tournament.web.play.game_description import GameDescription

MAX_QUESTION_LENGTH = 500


@require_safe
def index(request: HttpRequest) -> HttpResponse:
    """Render the guide's index, with an overview of the game, all pages and this site's limits."""
    context = {
        "all_texts": _table_of_contents(),
        "board": loader.load_page("rules").chapter("the-board"),
        "largest": format_size(settings.UPLOAD_MAX_BYTES),
        "per_hour": settings.UPLOADS_PER_HOUR,
    }
    return render(request, "guide/index.html", context)


@cache
def _table_of_contents() -> SafeString:
    """Render all pages and chapters. This is cached, as it contains about a hundred URLs."""
    return render_to_string("guide/_contents.html", {"shelves": loader.pages_by_reader()})


@require_safe
def page(request: HttpRequest, name: str) -> HttpResponse:
    """Render one page of `docs/`."""
    try:
        found = loader.load_page(name)
    except KeyError:
        raise Http404("The guide has no such page.") from None
    context = {
        "text": found,
        "name": name,
        "shelves": loader.pages_by_reader(),
        "differences": _differences(request) if name == "rules" else "",
    }
    return render(request, "guide/page.html", context)


def _differences(request: HttpRequest) -> str:
    """Return how the visitor's course differs from the default game, or ""."""
    if not current_access(request).is_visible:
        return ""
    return GameDescription(game_of(course_of(request))).differences


@require_safe
def search(request: HttpRequest) -> HttpResponse:
    question = request.GET.get("q", "").strip()[:MAX_QUESTION_LENGTH]
    visitor = Reader.INSTRUCTOR if may(request, Resource.STAFF) else Reader.STUDENT
    query, results = ranking.search(question, visitor)
    context = {"question": question, "query": query, "results": results}
    return render(request, "guide/search.html", context)
