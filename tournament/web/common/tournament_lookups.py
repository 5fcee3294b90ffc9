"""Look-ups of tournaments, jobs and matches that enforce what the visitor may see.

Views must fetch these objects through this module. Jobs and matches have consecutive IDs, so a
hidden one must get the same answer as one that does not exist. Otherwise a visitor could count the
rematches of a hidden knockout.
"""

from __future__ import annotations

from typing import NoReturn

from django.core.exceptions import PermissionDenied
from django.db.models import Q, QuerySet
from django.http import Http404, HttpRequest

from tournament.domain.permissions import Resource, allowed, course_access
from tournament.domain.tournaments.models import Job, Match, Tournament
from tournament.domain.tournaments.selectors import job_with_matches
from tournament.domain.tournaments.visibility import RESTRICTED, public_jobs
from tournament.web.common.access import may
from tournament.web.common.missing_file import Pruned

NO_SUCH_TOURNAMENT = "There is no such tournament."
NO_PUBLIC_RESULT = "This result is not public yet, or it does not exist."
_PATHS_TO_JOB: dict[str, tuple[type[Job | Match], str]] = {
    "jobs": (Job, ""),
    "matches": (Match, "job__"),
}
"""Maps a URL's first path segment to its model, and to the lookup from that model to its job."""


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
    if tournament.visibility.shows_nothing:
        vars(request)["withheld"] = tournament  # 403.html shows when the results become public
        raise PermissionDenied(f"The results of {tournament} are not public.")
    return tournament


def get_job(request: HttpRequest, pk: int) -> Job:
    job = job_with_matches(pk)
    if job is None or not _is_visible(request, job):
        _refuse(request, _staffed_courses(request))
    return job


def get_match(request: HttpRequest, pk: int, matches: QuerySet[Match] | None = None) -> Match:
    """Return a match that the visitor may see, with its job, tournament and teams preloaded.

    Pass the queryset `matches` to preload something else instead.
    """
    if matches is None:
        related = ("job__tournament", "job__first__team", "job__second__team")
        matches = Match.objects.select_related(*related).defer("job__spec")
    match = next(iter(matches.filter(pk=pk).order_by()), None)
    if match is None or not _is_visible(request, match.job):
        _refuse(request, _staffed_courses(request))
    return match


def get_match_with_replay(request: HttpRequest, pk: int) -> Match:
    """Return a match like `get_match`, but raise `Pruned` if its replay has expired."""
    match = get_match(request, pk)
    if days := match.job.pruned_after_days:
        raise Pruned(days, match.get_absolute_url())
    return match


def reject_hidden_result(
    request: HttpRequest, segment: str, pk: int, *, as_staff: bool = True
) -> None:
    """Raise 403 or 404 if the job or match with the ID `pk` is hidden or does not exist.

    `segment` is the start of the URL, and tells which kind of object `pk` identifies. Call this
    before any check that needs the object's course, because a missing object has none. With
    `as_staff=False`, the user's staff roles do not count.
    """
    if segment not in _PATHS_TO_JOB:
        return
    model, prefix = _PATHS_TO_JOB[segment]
    staffed = _staffed_courses(request) if as_staff else []
    visible = public_jobs(prefix) | Q(**{f"{prefix}tournament__course__in": staffed})
    if not model.objects.filter(visible, pk=pk).exists():
        _refuse(request, staffed)


def _is_visible(request: HttpRequest, job: Job) -> bool:
    is_public = job.tournament.shows(job.finished_at)
    return is_public or allowed(request.user, Resource.STAFF, job.first.team)


def _staffed_courses(request: HttpRequest) -> list[int]:
    accesses = course_access(request.user).items()
    return [pk for pk, one in accesses if allowed(request.user, Resource.STAFF, one.course)]


def _refuse(request: HttpRequest, staffed: list[int]) -> NoReturn:
    """Raise 403 if the visitor can see a course with hidden results, and otherwise 404.

    The courses in `staffed` do not count. The answer depends only on the visitor, never on the job
    or match that was requested.
    """
    accesses = course_access(request.user).items()
    courses = [pk for pk, one in accesses if one.is_visible and pk not in staffed]
    started = Tournament.objects.filter(course__in=courses).exclude(started_at=None)
    if not started.filter(RESTRICTED).exists():
        raise Http404("There is no such pairing or match.")
    vars(request)["unknown_result"] = NO_PUBLIC_RESULT  # for 403.html and the API
    raise PermissionDenied(NO_PUBLIC_RESULT)
