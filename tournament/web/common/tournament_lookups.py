"""Look-ups of tournaments, jobs and matches that enforce what the visitor may see.

Views must fetch these objects through this module.
"""

from __future__ import annotations

from typing import NoReturn

from django.core.exceptions import PermissionDenied
from django.db.models import QuerySet
from django.http import Http404, HttpRequest

from tournament.domain.permissions import Resource, allowed
from tournament.domain.tournaments.models import Job, Match, Tournament
from tournament.domain.tournaments.selectors import job_with_matches
from tournament.web.common.access import may
from tournament.web.common.missing_file import Pruned

NO_SUCH_TOURNAMENT = "There is no such tournament."


def get_tournament(request: HttpRequest, slug: str) -> Tournament:
    """Return the tournament with the given slug, or raise `Http404`.

    Only instructors can fetch a draft. For staff, the returned tournament includes hidden results.
    """
    tournament = next(iter(Tournament.objects.filter(slug=slug).order_by()), None)
    if tournament is None or not (tournament.started_at or may(request, Resource.MANAGE)):
        raise Http404(NO_SUCH_TOURNAMENT)
    return (
        tournament.in_full()
        if tournament.withholds and may(request, Resource.STAFF)
        else tournament
    )


def get_tournament_with_results(request: HttpRequest, slug: str) -> Tournament:
    """Return the tournament, or raise `PermissionDenied` if the user may not see its results."""
    tournament = get_tournament(request, slug)
    if tournament.is_hidden and not tournament.shows_all:
        _deny_hidden_results(request, tournament)
    return tournament


def get_job(request: HttpRequest, pk: int) -> Job:
    job = job_with_matches(pk)
    if job is None:
        raise Http404("There is no such pairing.")
    _require_visible(request, job)
    return job


def get_match(request: HttpRequest, pk: int, matches: QuerySet[Match] | None = None) -> Match:
    """Return a match with its job, tournament and teams preloaded, or as `matches` loads it.

    Raise `Http404` if the match does not exist, and `PermissionDenied` if it is hidden from the
    user.
    """
    if matches is None:
        related = ("job__tournament", "job__first__team", "job__second__team")
        matches = Match.objects.select_related(*related).defer("job__spec")
    match = matches.filter(pk=pk).first()
    if match is None:
        raise Http404("There is no such match.")
    _require_visible(request, match.job)
    return match


def get_match_with_replay(request: HttpRequest, pk: int) -> Match:
    """Return a match like `get_match`, but raise `Pruned` if its replay has expired."""
    match = get_match(request, pk)
    if days := match.job.pruned_after_days:
        raise Pruned(days, match.get_absolute_url())
    return match


def _require_visible(request: HttpRequest, job: Job) -> None:
    is_public = job.tournament.shows(job.finished_at)
    if not (is_public or allowed(request.user, Resource.STAFF, job.first.team)):
        _deny_hidden_results(request, job.tournament)


def _deny_hidden_results(request: HttpRequest, tournament: Tournament) -> NoReturn:
    vars(request)["withheld"] = tournament  # 403.html shows when the results become public
    raise PermissionDenied(f"The results of {tournament} are not public.")
