"""Views for live feeds. `LiveFeedMiddleware` answers most requests for `feed` and `strip`."""

from __future__ import annotations

from django.http import Http404, HttpRequest, HttpResponse
from django.views.decorators.http import require_safe

from tournament.domain.permissions import Resource
from tournament.domain.tournaments.models import Tournament
from tournament.web.common.access import requires
from tournament.web.common.current_course import course_of
from tournament.web.common.tournament_lookups import get_tournament, get_tournament_with_results
from tournament.web.live import fragments
from tournament.web.live.access import Scope
from tournament.web.live.copies import Copy, shared_copy
from tournament.web.live.fragments import Parts, TableChoice
from tournament.web.tournaments.views.cached_tables import highlight_team, requested_blocks
from tournament.web.tournaments.views.pages import own_team


@require_safe
def strip(request: HttpRequest) -> HttpResponse:
    """Return the running tournament's progress banner, which is empty if none is running."""
    return _shared(request, Scope.of(course_of(request)), TableChoice())


@require_safe
@requires(Resource.STANDINGS)
def feed(request: HttpRequest, slug: str) -> HttpResponse:
    """Return the banner, the tournament's header and one of its tables, as spectators see them."""
    scope = Scope.of(course_of(request), _started_tournament(request, slug))
    return _shared(request, scope, TableChoice.of(request.GET))


@require_safe
@requires(Resource.STAFF)
def staff_feed(request: HttpRequest, slug: str) -> HttpResponse:
    """Return the same fragments as `feed`, rendered for one member of staff."""
    tournament = _started_tournament(request, slug)
    parts = Parts(
        fragments.strip(tournament.course_id),
        fragments.header_for(request, tournament),
        fragments.table_for(request, tournament, TableChoice.of(request.GET)),
    )
    return Copy.of(parts).response_for(request)


@require_safe
@requires(Resource.STANDINGS)
def header(request: HttpRequest, slug: str) -> HttpResponse:
    """Return only the header. A page polls this while its tournament is starting."""
    html = fragments.header_for(request, get_tournament(request, slug))
    return Copy.of(Parts(header=html)).response_for(request)


@require_safe
@requires(Resource.STANDINGS)
def table(request: HttpRequest, slug: str, name: str) -> HttpResponse:
    """Return only the table called `name`, with the visitor's team highlighted."""
    tournament = get_tournament_with_results(request, slug)
    choice = TableChoice(name, *requested_blocks(request.GET))
    html = fragments.table_for(request, tournament, choice)
    highlighted = highlight_team(html, own_team(request, tournament))
    return Copy.of(Parts(table=highlighted)).response_for(request)


def _started_tournament(request: HttpRequest, slug: str) -> Tournament:
    tournament = get_tournament(request, slug)
    if tournament.started_at is None:
        raise Http404("This tournament has not started.")
    return tournament


def _shared(request: HttpRequest, scope: Scope, choice: TableChoice) -> HttpResponse:
    copy = shared_copy(scope, choice)
    if copy is None:  # the visibility changed during this request
        return HttpResponse(status=503, headers={"Retry-After": "2", "Cache-Control": "no-store"})
    return copy.response_for(request)
