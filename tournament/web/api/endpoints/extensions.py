"""Endpoints for deadline extensions."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from django.http import Http404, HttpRequest
from ninja import Field, Query, Router, Schema, Status

from tournament.core.plurals import listed
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Course
from tournament.domain.permissions import Resource
from tournament.domain.tournaments import models
from tournament.domain.tournaments.deadlines import deadline_of
from tournament.pipeline.planning import extensions
from tournament.pipeline.planning.extension_preview import possible_changes
from tournament.web.api.access import BearerToken
from tournament.web.api.error_handlers import cleaned_data, invalid
from tournament.web.api.form_input import (
    DeadlineText,
    Slug,
    StrictBody,
    form_values,
    team_keys,
)
from tournament.web.api.pagination import Page, PageQuery, paginate
from tournament.web.api.problems import confirmation_required
from tournament.web.api.schemas import TeamReference
from tournament.web.common.access import SignedInRequest
from tournament.web.common.current_course import course_of
from tournament.web.common.tournament_lookups import get_tournament
from tournament.web.extensions.forms import ExtensionForm, bracket_warning
from tournament.web.extensions.granting import needs_preview, published_code_warning
from tournament.web.extensions.rows import row_of

router = Router(tags=["Extensions"])
_PATH = "/tournaments/{slug:slug}/extensions"
_NAMES = {"until": "deadline", "is_penalised": "has_late_penalty"}
HOURS = "The extra hours, which follow the tournament's deadline. Null for a fixed time."


class Extension(Schema):
    """A later deadline for one team in one tournament."""

    team: TeamReference
    deadline: datetime = Field(description="The team's deadline, which includes its whole minute.")
    hours: int | None = Field(description=HOURS)
    reason: str
    has_late_penalty: bool
    counts_for_all: bool = Field(description="Whether new results count for the opponents too.")
    accommodation_deadline: datetime | None = Field(
        description="The deadline that the team's accommodation gives it, if it has one."
    )
    uses_late_window: bool = Field(description="Whether the team has submitted in the late window.")
    is_settled: bool = Field(description="Whether the extension has ended and been processed.")
    note: str = Field(description="The extension's outcome, or the reason why it has no effect.")


class GrantedExtension(Extension):
    warnings: list[str] = Field(
        description="Problems that need your attention, such as a team that could not enter."
    )


class NewExtension(StrictBody):
    team: Slug = Field(description="The team's slug.")
    hours: int | None = Field(
        None,
        description="Extra hours, which follow the tournament's deadline if it moves. Send either"
        " this or `deadline`.",
    )
    deadline: DeadlineText | None = Field(
        None,
        description="A fixed time. Without an offset, it is in the course's time zone. Null adds"
        " the team to a started tournament now, with its active submission.",
    )
    reason: str = Field(description="Visible only to the staff.")
    has_late_penalty: bool = Field(False, description="The grading sets the penalty.")
    counts_for_all: bool = Field(
        False, description="Count the new results for the opponents too. Needs `confirm`."
    )
    confirm: bool = Field(False, description="Accept that other teams' results can change.")


@router.get(_PATH, auth=BearerToken(Resource.MANAGE), response=Page[Extension])
def list_extensions(request: HttpRequest, slug: str, query: Query[PageQuery]) -> dict[str, Any]:
    """List a tournament's extensions, earliest deadline first."""
    rows = get_tournament(request, slug).extensions.select_related("team")
    return paginate(request, query, rows, lambda page: map(_describe, page))


@router.post(_PATH, auth=BearerToken(Resource.MANAGE), response={201: GrantedExtension})
def grant_extension(
    request: SignedInRequest, slug: str, body: NewExtension
) -> Status[dict[str, Any]]:
    """Give a team a later deadline, which replaces its current extension. The team is notified.

    An extension does not delay the tournament. When the extension ends, the team enters with its
    active submission, and the other teams keep their points. With `counts_for_all`, or for a
    baseline, their points can change. The response is then 409 with the possible changes, unless
    you send `confirm`.

    In a knockout whose results are public, the extension lets new code change the bracket.
    """
    tournament = get_tournament(request, slug)
    given = confirmed_terms(body, course_of(request), tournament)
    outcome = extensions.extend(tournament=tournament, actor=request.user, **given)
    granted = _describe(_extension_of(tournament, body.team))
    return Status(201, {**granted, "warnings": warnings_about(outcome, tournament)})


@router.delete(_PATH + "/{slug:team}", auth=BearerToken(Resource.MANAGE), response={204: None})
def revoke_extension(request: SignedInRequest, slug: str, team: str) -> Status[None]:
    """Revoke a team's extension, unless it is settled. Extra time from an accommodation remains."""
    extension = _extension_of(get_tournament(request, slug), team)
    extensions.revoke(extension=extension, actor=request.user)
    return Status(204, None)


def confirmed_terms(
    body: NewExtension, course: Course, tournament: models.Tournament | None
) -> dict[str, Any]:
    """Validate a requested extension, and return the arguments for `extend` or raise a Problem.

    `tournament` is None for a future run of a series.
    """
    if body.hours is None and "deadline" not in body.model_fields_set:
        raise invalid(("deadline", "Send either `hours` or `deadline`."))
    if body.hours is not None and body.deadline is not None:
        raise invalid(("hours", "Send either `hours` or `deadline`, but not both."))
    data = form_values(body.model_dump(), _NAMES)
    (data["team"],) = team_keys(course, "team", [body.team])
    given = cleaned_data(ExtensionForm(data, course=course), _NAMES)
    if needs_preview(given) and not body.confirm:
        raise confirmation_required(_consequence(tournament, given["team"]))
    return given


def warnings_about(outcome: extensions.Outcome, tournament: models.Tournament | None) -> list[str]:
    refusal = outcome.message if outcome.is_refused else ""
    risks = (
        (published_code_warning(tournament), bracket_warning([tournament])) if tournament else ()
    )
    return list(filter(None, (refusal, *risks)))


def _extension_of(tournament: models.Tournament, team: str) -> models.Extension:
    found = tournament.extensions.select_related("team").filter(team__slug=team).first()
    if found is None:
        raise Http404("This team has no extension in this tournament.")
    return found


def _describe(extension: models.Extension) -> dict[str, Any]:
    own = deadline_of(extension)
    return {
        "team": extension.team,
        "deadline": own.extra_until,
        "hours": extension.hours,
        "reason": extension.reason,
        "has_late_penalty": own.has_penalty,
        "counts_for_all": extension.counts_for_all,
        "accommodation_deadline": extension.accommodated_until,
        "uses_late_window": own.is_late_window,
        "is_settled": bool(extension.outcome),
        "note": row_of(extension).status,
    }


def _consequence(tournament: models.Tournament | None, team: Team) -> str:
    text = (
        f"If {team} enters a new submission, its new results count for all teams. Points, ranks and"
        " ratings can change. Published grades change only when you publish them again."
    )
    if not (tournament and tournament.started_at):
        return text
    changes = [
        f"{one.line.entry.team} (now {one.line.points_text}, then {one.afterwards})"
        for one in possible_changes(tournament, team)
    ]
    return f"{text} These teams' points can change: {listed(changes)}." if changes else text
