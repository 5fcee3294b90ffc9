"""The endpoint for the caller's upcoming deadlines."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from datetime import datetime
from typing import Any

from django.http import HttpRequest
from ninja import Field, Query, Router, Schema

from tournament.classroom.series.planned_deadlines import PlannedDeadline, planned_deadlines
from tournament.domain.permissions import Resource
from tournament.domain.tournaments import deadline_rule, late_window
from tournament.domain.tournaments.conditions import Conditions
from tournament.domain.tournaments.deadlines import is_open
from tournament.domain.tournaments.entrants import Entrant, entrant_before_deadline, must_qualify
from tournament.domain.tournaments.late_rate import Rates
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.team_deadlines import TeamDeadline, open_deadlines
from tournament.web.api.access import BearerToken
from tournament.web.api.pagination import Page, PageQuery, paginate
from tournament.web.api.schemas import TournamentReference
from tournament.web.common.current_course import current_access

router = Router(tags=["Tournaments"])


class OwnExtension(Schema):
    """The extra time that your team has for a tournament, or the tournament's late window."""

    reason: str = Field(description="Always empty, because only staff may read a reason.")
    is_late_window: bool = Field(description="True if `deadline` is the end of the late window.")
    is_penalised: bool = Field(description="True if the late penalty applies to the extra time.")
    penalty_after: datetime | None = Field(
        description="The last deadline without the late penalty. Null if there is no penalty."
    )
    penalty: str = Field(description="A sentence with the late penalty's rate and cap, or empty.")


class PlayingSubmission(Schema):
    id: int
    version: int


class Deadline(Schema):
    """A tournament that still accepts your team's submissions."""

    name: str = Field(description="The tournament's name.")
    tournament: TournamentReference | None = Field(
        description="Null for a later run of a series, whose tournament does not exist yet."
    )
    deadline: datetime = Field(
        description="Your team's deadline, with any extension or late window. It includes its"
        " whole minute."
    )
    extension: OwnExtension | None
    submission: PlayingSubmission | None = Field(
        description="The submission that will play unless your team submits or activates another."
        " In a final, your team may also have to qualify."
    )
    status: str = Field(description="A text such as `v3 will play`. Empty if you have no team.")


@router.get(
    "/courses/{slug:course}/deadlines",
    auth=BearerToken(Resource.STANDINGS),
    response=Page[Deadline],
)
def list_deadlines(request: HttpRequest, course: str, query: Query[PageQuery]) -> dict[str, Any]:
    """List the deadlines that your team can still meet, earliest first.

    Without a team, you get the common deadlines of the tournaments that are open to all teams.
    """
    access = current_access(request)

    entrants: dict[str, Entrant] = {}

    def entrant_for(run: Tournament) -> Entrant | None:
        setup = Conditions.of(run.backend, vars(run)).setup
        if access.team and setup not in entrants:
            entrants[setup] = entrant_before_deadline(access.team, run)
        return entrants.get(setup)

    found = [
        _existing(one, access.team, entrant_for)
        for one in open_deadlines(access.course, access.team)
    ]
    if not access.course.archived_at:
        planned = planned_deadlines(access.course, access.team)
        rates = Rates(access.course.pk)
        found += [_planned(one, entrant_for, rates) for one in planned if is_open(one.own.closes)]
    return paginate(request, query, sorted(found, key=lambda one: one["deadline"]))


def _existing(
    one: TeamDeadline, team: int | None, entrant_for: Callable[[Tournament], Entrant | None]
) -> dict[str, Any]:
    run, entrant = one.tournament, entrant_for(one.tournament)
    if team and one.is_overtime:
        entrant = late_window.entrant_of(run, team, run.extensions.filter(team=team).first())
    elif entrant:
        entrant = replace(entrant, must_qualify=must_qualify(run))
    return {
        "name": one.tournament.name,
        "tournament": one.tournament,
        "deadline": one.closes,
        "extension": one.extension and _extension(one.extension, one.rate_sentence),
        **_submission(entrant),
    }


def _planned(
    one: PlannedDeadline, entrant_for: Callable[[Tournament], Entrant | None], rates: Rates
) -> dict[str, Any]:
    own = one.with_window
    penalty = rates.sentence(one.run.unsaved) if own.free_until else ""
    return {
        "name": str(one.run),
        "tournament": None,
        "deadline": own.closes,
        "extension": _extension(own, penalty) if own.closes > one.run.deadline else None,
        **_submission(entrant_for(one.run.unsaved)),
    }


def _extension(own: deadline_rule.Deadline, penalty: str) -> OwnExtension:
    return OwnExtension(
        reason="",
        is_late_window=own.is_late_window,
        is_penalised=own.free_until is not None,
        penalty_after=own.free_until,
        penalty=penalty,
    )


def _submission(entrant: Entrant | None) -> dict[str, Any]:
    agent = entrant.agent if entrant else None
    return {
        "submission": PlayingSubmission(id=agent.pk, version=agent.version) if agent else None,
        "status": entrant.status_text if entrant else "",
    }
