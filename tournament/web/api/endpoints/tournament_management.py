"""Endpoints for creating, starting and publishing tournaments."""

from __future__ import annotations

from typing import Any

from django.core.exceptions import ValidationError
from django.db import IntegrityError
from django.http import HttpRequest
from ninja import Field, Router, Status

from tournament.classroom.deletion.tournaments import delete_tournament
from tournament.core.errors import Refusal
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.states import STARTED_STATES, TournamentState
from tournament.domain.tournaments.transitions import IllegalTransition
from tournament.pipeline import controls
from tournament.pipeline.errors import ConcurrentChange
from tournament.pipeline.planning import drafts, start
from tournament.pipeline.planning.start_plan import plan_of
from tournament.web.api.access import BearerToken
from tournament.web.api.form_input import StrictBody
from tournament.web.api.tournament_settings import NewTournament, validated_settings
from tournament.web.common.access import SignedInRequest
from tournament.web.common.current_course import course_of
from tournament.web.common.tournament_lookups import get_tournament

from .tournaments import Tournament, describe_tournament

router = Router(tags=["Tournaments"])
_INSTRUCTORS = BearerToken(Resource.MANAGE)


class StartOptions(StrictBody):
    confirm: bool = Field(False, description="Start despite what a 409 response names.")
    wait_for_checks: bool = Field(
        True,
        description="If false, a team whose submission is still being checked plays with an earlier"
        " one, or is left out.",
    )


class PublishOptions(StrictBody):
    confirm: bool = Field(False, description="Publish even if a team can still submit.")


class CreatedTournament(Tournament):
    warnings: list[str] = Field(
        description="For a knockout: why it cannot start yet, and which seeds would be random."
    )


_DEFAULT_START = StartOptions.model_validate({})
DEFAULT_PUBLISH = PublishOptions.model_validate({})


@router.post(
    "/courses/{slug:course}/tournaments", auth=_INSTRUCTORS, response={201: CreatedTournament}
)
def create_tournament(
    request: SignedInRequest, course: str, body: NewTournament
) -> Status[dict[str, Any]]:
    """Create a draft tournament. Only `name` is required."""
    settings = {**validated_settings(body, course_of(request)), "course": course_of(request)}
    try:
        created = drafts.create_tournament(actor=request.user, **settings)
    except (IntegrityError, ValidationError) as error:
        raise Refusal("Another tournament with a similar name has just been created.") from error
    warnings = plan_of(created).seeding.notes if created.is_knockout else []
    return Status(201, {**dict(_current(request, created.slug)), "warnings": warnings})


@router.post("/tournaments/{slug:slug}/start", auth=_INSTRUCTORS, response=Tournament)
def start_tournament(
    request: SignedInRequest, slug: str, body: StartOptions = _DEFAULT_START
) -> Tournament:
    """Start a tournament. This fixes its settings and the teams' submissions.

    If submissions are still being checked, the state is `starting` until the checks have finished.
    The response is 409 unless you send `confirm` if the deadline has not passed, a knockout's seeds
    are doubtful, or a change of the game would make a team forfeit. A tournament that has already
    started is returned unchanged.
    """
    tournament = get_tournament(request, slug)
    try:
        start.start_tournament(
            tournament=tournament,
            actor=request.user,
            wait=body.wait_for_checks,
            confirmed=body.confirm,
        )
    except (IllegalTransition, ConcurrentChange) as error:
        if get_tournament(request, slug).state not in STARTED_STATES:
            raise Refusal(str(error)) from error
    return _current(request, slug)


@router.post("/tournaments/{slug:slug}/publish", auth=_INSTRUCTORS, response=Tournament)
def publish_results(
    request: SignedInRequest, slug: str, body: PublishOptions = DEFAULT_PUBLISH
) -> Tournament:
    """Make a tournament's hidden or frozen results public. Source code stays private.

    The teams are notified of their ranks once the tournament has finished. While late code can
    still enter, the response is 409 unless you send `confirm`. A tournament whose results are
    already public is returned unchanged.
    """
    tournament = get_tournament(request, slug)
    if tournament.visibility.is_restricted:
        controls.set_visibility(tournament=tournament, actor=request.user, confirmed=body.confirm)
    return _current(request, slug)


@router.post("/tournaments/{slug:slug}/cancel", auth=_INSTRUCTORS, response=Tournament)
def cancel_tournament(request: SignedInRequest, slug: str) -> Tournament:
    """Cancel an unfinished tournament permanently. Existing results are kept.

    A tournament that has already been cancelled is returned unchanged.
    """
    try:
        controls.cancel(tournament=get_tournament(request, slug), actor=request.user)
    except IllegalTransition as error:
        if error.old != TournamentState.CANCELLED:
            raise Refusal(str(error)) from error
    return _current(request, slug)


@router.delete("/tournaments/{slug:slug}", auth=_INSTRUCTORS, response={204: None})
def delete_draft(request: SignedInRequest, slug: str) -> Status[None]:
    """Delete a tournament that has never started, with its extensions.

    A tournament that has started can be deleted only on its page, which lists what would be lost.
    """
    tournament = get_tournament(request, slug)
    if tournament.started_at:
        raise Refusal(f"{tournament} has started. To delete it and its results, use its page.")
    delete_tournament(tournament=tournament, actor=request.user)
    return Status(204, None)


def _current(request: HttpRequest, slug: str) -> Tournament:
    return describe_tournament(request, get_tournament(request, slug))
