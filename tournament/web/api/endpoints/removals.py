"""Endpoints for disqualifying, withdrawing and reinstating teams, and restoring entries."""

from __future__ import annotations

from typing import Any, Literal

from django.http import Http404, HttpRequest
from ninja import Field, Router, Schema, Status

from tournament.classroom.grades.disqualifications import surviving_overrides
from tournament.classroom.grades.grading_texts.missing_baselines import removal_warning
from tournament.classroom.series import removals
from tournament.core.errors import Refusal
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.models import Entry
from tournament.domain.tournaments.states import EntryState
from tournament.domain.tournaments.transitions import IllegalTransition
from tournament.pipeline import entry_controls
from tournament.pipeline.planning import late_entry
from tournament.web.api.access import BearerToken
from tournament.web.api.error_handlers import cleaned_data, invalid
from tournament.web.api.form_input import Slug, StrictBody, Text
from tournament.web.api.schemas import TeamReference
from tournament.web.common.access import SignedInRequest
from tournament.web.common.tournament_lookups import get_tournament
from tournament.web.tournaments.forms import RemoveEntryForm

router = Router(tags=["Tournaments"])
_PATH = "/tournaments/{slug:slug}/removals"
_INSTRUCTORS = BearerToken(Resource.MANAGE)


class Removal(Schema):
    """A team that was taken out of a tournament."""

    team: TeamReference
    state: str
    reason: str
    all_runs: bool = Field(validation_alias="is_out_of_series")
    warnings: list[str] = Field(
        description="Overrides that still give the team marks, and marks that need this baseline."
    )


class NewRemoval(StrictBody):
    team: Slug = Field(description="The team's slug.")
    state: Literal["withdrawn", "disqualified"] = Field(
        description="A disqualified team gets 0 marks. A withdrawn team counts as absent."
    )
    reason: Text = Field("", description="Shown in the standings.")
    all_runs: bool = Field(
        False, description="Remove the team from all past and future runs of the same series."
    )


@router.post(_PATH, auth=_INSTRUCTORS, response={201: Removal})
def remove_team(request: SignedInRequest, slug: str, body: NewRemoval) -> Status[Any]:
    """Disqualify or withdraw a team. Its results stop counting, for its opponents too."""
    given = cleaned_data(RemoveEntryForm({"state": body.state, "reason": body.reason}))
    entry = _entry(request, slug, body.team)
    if body.all_runs and not entry.tournament.series_id:
        raise invalid(("all_runs", "This tournament is not a run of a series."))
    remove = removals.remove if body.all_runs else entry_controls.remove_entry
    try:
        remove(
            entry=entry, state=EntryState(body.state), reason=given["reason"], actor=request.user
        )
    except IllegalTransition as error:
        raise Refusal(str(error)) from error
    removed = _entry(request, slug, body.team)
    warnings = surviving_overrides(removed), removal_warning(removed)
    vars(removed)["warnings"] = list(filter(None, warnings))
    return Status(201, removed)


@router.delete(_PATH + "/{slug:team}", auth=_INSTRUCTORS, response={204: None})
def reinstate_team(request: SignedInRequest, slug: str, team: str) -> Status[None]:
    """Reinstate a team. If it was removed from all runs, it returns to all of them."""
    entry = _entry(request, slug, team)
    undo = removals.reinstate if entry.is_out_of_series else entry_controls.reinstate
    try:
        undo(entry=entry, actor=request.user)
    except IllegalTransition as error:
        raise Refusal(str(error)) from error
    return Status(204, None)


class RestoredEntry(StrictBody):
    version: int = Field(ge=1, le=10**9, description="The submission's number: 1 for v1.")


@router.put("/tournaments/{slug:slug}/entries/{slug:team}", auth=_INSTRUCTORS, response={204: None})
def restore_entry(
    request: SignedInRequest, slug: str, team: str, body: RestoredEntry
) -> Status[None]:
    """Let a submission that was replaced after the start count again, with its original results."""
    entry = _entry(request, slug, team)
    late_entry.restore(entry=entry, version=body.version, actor=request.user)
    return Status(204, None)


def _entry(request: HttpRequest, slug: str, team: str) -> Entry:
    entries = get_tournament(request, slug).entries.select_related("team")
    found = next((one for one in entries if one.team.slug == team), None)
    if found is None:
        raise Http404("This team is not in the tournament.")
    return found
