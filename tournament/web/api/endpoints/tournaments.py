"""Endpoints for reading tournaments."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from functools import partial
from typing import Any, Literal

from django.http import HttpRequest
from ninja import Field, Query, Router, Schema

from pacman_engine.teams.limits import TimeLimits
from tournament.domain.permissions import Resource
from tournament.domain.tournaments import models
from tournament.domain.tournaments.formats import RankedBy, System
from tournament.domain.tournaments.progress import Progress, job_counts
from tournament.domain.tournaments.selectors import entry_counts, visible_tournaments
from tournament.domain.tournaments.states import TournamentState
from tournament.web.api.access import BearerToken
from tournament.web.api.pagination import Page, PageQuery, paginate
from tournament.web.api.schemas import absolute_url
from tournament.web.common import tournament_lookups
from tournament.web.common.access import may
from tournament.web.common.current_course import course_of

router = Router(tags=["Tournaments"])


class TournamentProgress(Schema):
    """The number of pairings in each state."""

    total: int = Field(description="All pairings except the cancelled ones.")
    done: int
    running: int = Field(description="Includes results that a second host has yet to confirm.")
    waiting: int
    undecided: int = Field(description="Pairings that need an instructor's decision.")
    cancelled: int


class TournamentMatchSettings(Schema):
    """The conditions under which a tournament's matches are played."""

    layouts: list[str]
    limits: dict[str, int | float] = Field(description="The time limits, with times in seconds.")
    backend: models.Backend
    image: str | None = Field(description="The runtime image's digest, which is set at the start.")


class Tournament(Schema):
    slug: str
    name: str
    url: str
    state: TournamentState
    deadline: datetime | None = Field(
        description="The deadline for teams without an extension. It includes its whole minute."
        " If it is null, submissions close when the tournament starts."
    )
    late_hours: int | None = Field(description="The length of the late window, if there is one.")
    late_until: datetime | None = Field(description="The end of the late window.")
    started_at: datetime | None
    finished_at: datetime | None
    format: System
    rounds: int
    ranked_by: RankedBy
    win_points: float = Field(description="For a pairing or a match, whichever ranks the teams.")
    draw_points: float
    rules: models.RulesName | str = Field(
        description="A preset, optionally followed by changes to single options."
    )
    length: int = Field(description="The most moves in a match.")
    teams: int | None = Field(description="The entrants, with baselines. Null before the start.")
    is_rated: bool | None = Field(
        description="True if the results count towards the ratings. Only instructors get this."
    )
    results: Literal["public", "hidden", "frozen"] = Field(
        description="Students see all results, none, or only those up to `frozen_at`. Staff"
        " always see all results."
    )
    frozen_at: datetime | None = Field(
        description="Results that come in after this time are hidden. Only instructors see a"
        " time that is still in the future."
    )
    public_at: datetime | None = Field(
        description="The time at which hidden results are published, unless an instructor or a"
        " series' weekly rule publishes them earlier."
    )
    waiting_for: list[str] = Field(
        description="What an automatic start or release is waiting for, and how to end the wait."
        " Only instructors get this."
    )
    progress: TournamentProgress | None = Field(description="Null unless running or paused.")
    match_settings: TournamentMatchSettings | None = Field(
        description="Null while the results are hidden from you."
    )


@router.get(
    "/courses/{slug:course}/tournaments",
    auth=BearerToken(Resource.STANDINGS),
    response=Page[Tournament],
)
def list_tournaments(request: HttpRequest, course: str, query: Query[PageQuery]) -> dict[str, Any]:
    """List a course's tournaments, newest first.

    Only instructors see tournaments that have not started. Students find those under `deadlines`.
    """
    found = visible_tournaments(drafts=may(request, Resource.MANAGE), course=course_of(request))
    return paginate(request, query, found, partial(describe_tournaments, request))


@router.get("/tournaments/{slug:slug}", auth=BearerToken(Resource.STANDINGS), response=Tournament)
def get_tournament(request: HttpRequest, slug: str) -> Tournament:
    """Return a tournament, with its progress and the visibility of its results."""
    return describe_tournament(request, tournament_lookups.get_tournament(request, slug))


def describe_tournament(request: HttpRequest, tournament: models.Tournament) -> Tournament:
    """Return a tournament of the request's course, as the caller may see it."""
    return describe_tournaments(request, [tournament])[0]


def describe_tournaments(
    request: HttpRequest, tournaments: Sequence[models.Tournament]
) -> list[Tournament]:
    teams = entry_counts(tournaments)
    progress = job_counts([one for one in tournaments if one.is_live])
    return [
        _describe(request, one, teams.get(one.pk, 0), progress.get(one.pk)) for one in tournaments
    ]


def _describe(
    request: HttpRequest, one: models.Tournament, teams: int, progress: Progress | None
) -> Tournament:
    may_manage = may(request, Resource.MANAGE)
    shows_times = one.withholds or may_manage
    shows_settings = not one.is_hidden or may(request, Resource.STAFF)
    return Tournament(
        slug=one.slug,
        name=one.name,
        url=absolute_url(one.get_absolute_url()),
        state=TournamentState(one.state),
        deadline=one.submissions_close_at,
        late_hours=one.late_hours,
        late_until=one.late_until,
        started_at=one.started_at,
        finished_at=one.finished_at,
        format=System(one.system),
        rounds=one.rounds,
        ranked_by=RankedBy(one.ranked_by),
        win_points=one.win_points,
        draw_points=one.draw_points,
        rules=one.rules,
        length=one.length,
        teams=teams if one.started_at else None,
        is_rated=one.counts if may_manage else None,
        results=one.visibility.status,
        frozen_at=one.visibility.frozen_at if shows_times else None,
        public_at=one.public_at if shows_times else None,
        waiting_for=list(map(str, one.obstacles)) if may_manage else [],
        progress=TournamentProgress.from_orm(progress) if progress else None,
        match_settings=_match_settings(one) if shows_settings else None,
    )


def _match_settings(tournament: models.Tournament) -> TournamentMatchSettings:
    return TournamentMatchSettings(
        layouts=tournament.layouts,
        limits=TimeLimits.parse(tournament.limits).document(),
        backend=models.Backend(tournament.backend),
        image=tournament.image or None,
    )
