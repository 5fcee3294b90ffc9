"""Views for live feeds. `LiveFeedMiddleware` answers most requests for `feed` and `strip`."""

from __future__ import annotations

from django.http import Http404, HttpRequest, HttpResponse
from django.views.decorators.http import require_safe

from tournament.domain.permissions import Resource
from tournament.domain.tournaments.models import Tournament
from tournament.web.common.access import requires
from tournament.web.common.current_course import course_of
from tournament.web.common.tournament_lookups import get_tournament
from tournament.web.live import fragments
from tournament.web.live.access import Scope
from tournament.web.live.copies import Copy, shared_copy
from tournament.web.live.fragments import TableChoice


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
    html = fragments.for_staff(request, tournament, TableChoice.of(request.GET))
    return Copy.of(html).response_for(request)


def _started_tournament(request: HttpRequest, slug: str) -> Tournament:
    tournament = get_tournament(request, slug)
    if tournament.started_at is None:
        raise Http404("This tournament has not started.")
    return tournament


def _shared(request: HttpRequest, scope: Scope, table: TableChoice) -> HttpResponse:
    copy = shared_copy(scope, table)
    if copy is None:  # the visibility changed during this request
        return HttpResponse(status=503, headers={"Retry-After": "2", "Cache-Control": "no-store"})
    return copy.response_for(request)
