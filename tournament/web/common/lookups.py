"""Tournaments, jobs and matches as far as a visitor may see them. Pages get them nowhere else."""

from __future__ import annotations

from typing import NoReturn

from django.core.exceptions import PermissionDenied
from django.http import Http404, HttpRequest

from tournament.domain.permissions import Resource, allowed
from tournament.domain.tournaments.models import Job, Match, Tournament
from tournament.domain.tournaments.selectors import job_with_matches
from tournament.web.common.access import may


def find(request: HttpRequest, slug: str) -> Tournament:
    """A draft exists for instructors only; the staff gets hidden results too."""
    tournament = Tournament.objects.filter(slug=slug).first()
    if tournament is None or not (tournament.started_at or may(request, Resource.MANAGE)):
        raise Http404("There is no such tournament.")
    return (
        tournament.in_full()
        if tournament.withholds and may(request, Resource.STAFF)
        else tournament
    )


def with_results(request: HttpRequest, slug: str) -> Tournament:
    """The same for what has nothing to say of a hidden one."""
    tournament = find(request, slug)
    if tournament.is_hidden and not tournament.shows_all:
        _withhold(request, tournament)
    return tournament


def job_for(request: HttpRequest, pk: int) -> Job:
    job = job_with_matches(pk)
    if job is None:
        raise Http404("There is no such pairing.")
    _require_shown(request, job)
    return job


def match_for(request: HttpRequest, pk: int) -> Match:
    """With its job, tournament and teams."""
    found = Match.objects.select_related("job__tournament", "job__first__team", "job__second__team")
    match = found.defer("job__spec").filter(pk=pk).first()
    if match is None:
        raise Http404("There is no such match.")
    _require_shown(request, match.job)
    return match


def _require_shown(request: HttpRequest, job: Job) -> None:
    is_public = job.tournament.shows(job.finished_at)
    if not (is_public or allowed(request.user, Resource.STAFF, job.first.team)):
        _withhold(request, job.tournament)


def _withhold(request: HttpRequest, tournament: Tournament) -> NoReturn:
    vars(request)["withheld"] = tournament  # 403.html says until when
    raise PermissionDenied(f"The results of {tournament} are not public.")
