"""Endpoints for matches, replays and logs."""

from __future__ import annotations

from datetime import datetime
from typing import Any, cast

from django.http import Http404, HttpRequest, HttpResponse
from ninja import Field, Query, Router, Schema
from pydantic import create_model

from pacman_engine.match.analysis.figures import FIGURES
from pacman_engine.match.replay import End, Winner
from pacman_engine.teams.faults import Side
from tournament.domain.agents.models import Team
from tournament.domain.permissions import (
    PRIVATE_REASON,
    Resource,
    allowed,
    is_member,
    may_read_reason,
)
from tournament.domain.tournaments import models
from tournament.domain.tournaments.labels import fault_label
from tournament.domain.tournaments.match_list import MatchList, matches_with_teams
from tournament.domain.tournaments.rulings import counts_for
from tournament.results.statistics.match_figures import measurement_of, with_figures
from tournament.web.api.access import BearerToken
from tournament.web.api.match_documents import MatchLogs, MatchReplay, match_logs, replay_response
from tournament.web.api.pagination import Page, PageQuery, paginate
from tournament.web.api.schemas import TeamReference, TournamentReference, absolute_url
from tournament.web.common import tournament_lookups
from tournament.web.common.access import may
from tournament.web.common.current_course import course_of
from tournament.web.replays import match_views

router = Router(tags=["Results"])
_SLUG = r"^[-a-zA-Z0-9_]*$"
_UNCOUNTED = "Null for an old match that has not been counted."
_WHO_READS = f"Only the two teams and the staff get the reason. Others get `{PRIVATE_REASON}`."


class MatchQuery(PageQuery):
    team: str = Field("", pattern=_SLUG, max_length=200, description="A team's slug.")
    tournament: str = Field("", pattern=_SLUG, max_length=200, description="A tournament's slug.")


_FIGURE_FIELDS: dict[str, Any] = {
    key: (int, Field(description=f"{one.explanation}.")) for key, one in FIGURES.items()
}
MatchFigures = create_model(
    "MatchFigures", __base__=Schema, __doc__="What a side did in a match.", **_FIGURE_FIELDS
)


class MatchSide(Schema):
    team: TeamReference
    version: int = Field(description="The version of the submission that played.")
    is_baseline: bool
    counts: bool = Field(
        description="False if the result is not part of this team's standings. That applies to an"
        " annulled match, a removed team's pairing, a replaced submission, and the opponent in a"
        " catch-up pairing."
    )
    figures: MatchFigures | None = Field(description=_UNCOUNTED)  # type: ignore[valid-type]


class MatchError(Schema):
    """An agent's error that forfeited the match. The team's log has the details."""

    side: Side
    move: int = Field(description="0 if the error occurred before the first move.")
    kind: str = Field(description="A stable name, such as `crash` or `move_time`.")
    description: str = Field(description="A phrase to follow the team's name, such as `crashed`.")


class MatchRuling(Schema):
    """An instructor's decision on how a match counts."""

    decision: str = Field(
        description="`stands`, `annulled`, `draw`, or the side that is awarded the match."
    )
    reason: str = Field(description=_WHO_READS)


class MatchPairing(Schema):
    """The meeting of two teams that a match belongs to."""

    id: int
    url: str
    round: int
    annulled: str = Field(description=f"Empty unless the pairing was annulled. {_WHO_READS}")


class Match(Schema):
    """A match as it was played. A ruling changes how it counts, but not its score or winner."""

    id: int
    url: str
    tournament: TournamentReference
    pairing: MatchPairing
    number: int = Field(description="The match's number in its pairing, from 1 to 3.")
    finished_at: datetime
    red: MatchSide
    blue: MatchSide
    layout: str
    score: int = Field(description="Red's lead over blue.")
    winner: Winner
    end: End = Field(
        description="`returned`: enough food was collected. `length`: the move limit was"
        " reached. `fault`: a team forfeited. `void`: neither team's code could be loaded."
    )
    moves: int
    first_move: Side | None = Field(description=_UNCOUNTED)
    errors: list[MatchError]
    ruling: MatchRuling | None
    is_public: bool = Field(description="False while only staff can see the match.")
    digest: str
    image: str | None = Field(description="The digest of the runtime image.")
    has_replay: bool = Field(description="False once the replay and logs have been removed.")
    own_sides: list[Side] = Field(description="The side on which your team played, if any.")
    readable_logs: list[Side] = Field(description="The sides whose logs you can read.")


@router.get(
    "/courses/{slug:course}/matches", auth=BearerToken(Resource.STANDINGS), response=Page[Match]
)
def list_matches(request: HttpRequest, course: str, query: Query[MatchQuery]) -> dict[str, Any]:
    """List the tournament matches that you can see, newest pairing first.

    A volunteer's result appears only once it has been accepted.
    """
    matches = MatchList(
        course_of(request),
        with_figures(matches_with_teams()),
        with_hidden=may(request, Resource.STAFF),
        team=_team(request, query.team) if query.team else None,
        tournament=_tournament(request, query.tournament) if query.tournament else None,
    )
    return paginate(request, query, matches, lambda page: [_describe(request, m) for m in page])


@router.get("/matches/{int:id}", auth=BearerToken(Resource.REPLAY), response=Match)
def get_match(request: HttpRequest, id: int) -> Match:
    """Return a tournament match."""
    matches = with_figures(matches_with_teams())
    return _describe(request, tournament_lookups.get_match(request, id, matches))


@router.get("/matches/{int:id}/replay", auth=BearerToken(Resource.REPLAY), response=MatchReplay)
def get_match_replay(request: HttpRequest, id: int) -> HttpResponse:
    """Return a match's replay. The status is 410 if the replay has been removed."""
    return replay_response(match_views.find(request, id))


@router.get("/matches/{int:id}/logs/{side}", auth=BearerToken(Resource.ACCOUNT), response=MatchLogs)
def get_match_logs(request: HttpRequest, id: int, side: Side) -> dict[str, Any]:
    """Return a team's output, error and debug drawings. Only that team and staff can read them.

    The status is 410 if the logs have been removed.
    """
    return match_logs(request, match_views.find(request, id), side)


def _team(request: HttpRequest, slug: str) -> Team:
    team = Team.objects.filter(course=course_of(request), slug=slug).first()
    if team is None:
        raise Http404("There is no such team in this course.")
    return team


def _tournament(request: HttpRequest, slug: str) -> models.Tournament:
    # The look-up assumes that the tournament belongs to the request's course.
    if not course_of(request).tournaments.filter(slug=slug).exists():
        raise Http404(tournament_lookups.NO_SUCH_TOURNAMENT)
    return tournament_lookups.get_tournament_with_results(request, slug)


def _describe(request: HttpRequest, match: models.Match) -> Match:
    job, measurement = match.job, measurement_of(match)
    entries = {Side.RED: match.red, Side.BLUE: match.blue}
    has_replay = not job.pruned_after_days
    shows_reasons = may_read_reason(request.user, match.red.team, match.blue.team)
    red, blue = (
        MatchSide(
            team=TeamReference.from_orm(entry.team),
            version=submission.version,
            is_baseline=entry.team.is_baseline,
            counts=counts_for(match, entry),
            figures=measurement.figures_of(side) if measurement else None,
        )
        for (side, entry), submission in zip(entries.items(), match.submissions, strict=True)
    )
    return Match(
        id=match.pk,
        url=absolute_url(match.get_absolute_url()),
        tournament=TournamentReference.from_orm(job.tournament),
        pairing=MatchPairing(
            id=job.pk,
            url=absolute_url(job.get_absolute_url()),
            round=job.round,
            annulled=job.annulled and (job.annulled if shows_reasons else PRIVATE_REASON),
        ),
        number=match.number,
        finished_at=cast("datetime", job.finished_at),
        red=red,
        blue=blue,
        layout=match.layout_name,
        score=match.score,
        winner=Winner(match.winner),
        end=End(match.end),
        moves=match.moves,
        first_move=Side.of(measurement.starter) if measurement else None,
        errors=[
            MatchError(
                side=Side(one.side), move=one.move, kind=one.kind, description=fault_label(one.kind)
            )
            for one in match.faults.all()
        ],
        ruling=(
            MatchRuling(
                decision=match.ruling or "stands",
                reason=match.reason if shows_reasons else PRIVATE_REASON,
            )
            if match.reason
            else None
        ),
        is_public=job.tournament.shows(job.finished_at),
        digest=match.digest,
        image=job.image or None,
        has_replay=has_replay,
        own_sides=[side for side, entry in entries.items() if is_member(request.user, entry.team)],
        readable_logs=[
            side
            for side, entry in entries.items()
            if has_replay and job.logs_of(entry.pk)
            if allowed(request.user, Resource.LOGS, entry.team)
        ],
    )
