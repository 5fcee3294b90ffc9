"""Endpoints for grading schemes, and for publishing their grades."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from django.http import HttpRequest
from ninja import Field, Query, Router, Schema, Status

from tournament.classroom.grades import (
    calculated,
    description,
    missing_baselines,
    models,
    schemes,
    selectors,
    services,
)
from tournament.classroom.grades.preview import Change
from tournament.core.errors import Refusal
from tournament.core.plurals import counted, listed
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.states import TournamentState
from tournament.web.api.access import BearerToken
from tournament.web.api.form_input import (
    Slug,
    StrictBody,
    confirmation_required,
    team_keys,
)
from tournament.web.api.grading_settings import NewGrading, validated_rules
from tournament.web.api.pagination import Page, PageQuery, paginate
from tournament.web.api.schemas import TournamentReference, absolute_url
from tournament.web.common.access import SignedInRequest
from tournament.web.common.current_course import course_of
from tournament.web.common.tournament_lookups import get_tournament
from tournament.web.grades import views

router = Router(tags=["Grades"])


class Grading(Schema):
    """A grading scheme, which turns results into one column of the gradebook."""

    id: int
    name: str
    url: str
    tournament: TournamentReference | None
    series: str | None = Field(description="The name of the series whose best runs are graded.")
    out_of: float = Field(description="The highest possible grade.")
    weight: float | None = Field(description="The share of the term's total, in percent.")
    rules: list[str] = Field(description="The rules, as sentences.")
    is_shown_to_students: bool = Field(description="Whether students can read the rules.")
    published_at: datetime | None


class GradingStatus(Grading):
    """A grading scheme, with the status of its grades."""

    obstacle: str = Field(description="The reason why no grade can be published now, or empty.")
    issues: list[str] = Field(description="Unresolved matters that can still change grades.")
    unpublished_changes: int | None = Field(
        description="The number of grades that publishing would add or change. Null while the"
        " grades are being calculated."
    )
    digest: str | None = Field(
        description="Identifies the current grades. Null while they are being calculated."
    )


class GradePublicationOptions(StrictBody):
    teams: list[Slug] | None = Field(
        None,
        description="The slugs of the teams whose grades to publish. The default is all grades,"
        " except those of teams with an open extension or an undecided pairing.",
    )
    digest: str | None = Field(
        None, description="The scheme's `digest`. If the grades have changed, the response is 409."
    )
    confirm: bool = Field(
        False, description="Publish even if published grades change, or a baseline did not play."
    )


_DEFAULT_OPTIONS = GradePublicationOptions.model_validate({})


class GradePublication(Schema):
    """The numbers of grades that a publication affected."""

    changed: int = Field(description="New or changed grades. These students were notified.")
    kept: int = Field(description="Published grades that a recalculation would have lowered.")
    lowered: int = Field(description="Published grades that an override or a sanction has lowered.")
    left_out: int = Field(description="New or changed grades of teams that were not selected.")


@router.get(
    "/courses/{slug:course}/gradings", auth=BearerToken(Resource.STAFF), response=Page[Grading]
)
def list_gradings(request: HttpRequest, course: str, query: Query[PageQuery]) -> dict[str, Any]:
    """List a course's grading schemes, oldest first."""
    found = course_of(request).gradings.select_related("tournament", "series")
    return paginate(request, query, found, _describe)


@router.post(
    "/tournaments/{slug:slug}/gradings",
    auth=BearerToken(Resource.MANAGE),
    response={201: GradingStatus},
)
def create_grading(request: HttpRequest, slug: str, body: NewGrading) -> Status[dict[str, Any]]:
    """Add a grading scheme to a tournament. Students see no grades until you publish them."""
    tournament = get_tournament(request, slug)
    if tournament.state == TournamentState.CANCELLED:
        raise Refusal(f"{tournament} has been cancelled, so it cannot be graded.")
    grading = models.Grading(course=course_of(request), tournament=tournament, name=tournament.name)
    schemes.save(grading=grading, **validated_rules(body, grading))
    return Status(201, get_grading(request, grading.pk))


@router.get("/gradings/{int:id}", auth=BearerToken(Resource.STAFF), response=GradingStatus)
def get_grading(request: HttpRequest, id: int) -> dict[str, Any]:
    """Return a grading scheme, and whether its grades are up to date and can be published."""
    grading = views.get_grading(id)
    preview = selectors.preview_of(grading)
    return {
        **_describe([grading])[0],
        "obstacle": selectors.publication_blocker(grading),
        "issues": list(map(str, selectors.team_issues(grading))),
        "unpublished_changes": None if preview.is_pending else len(preview.changes),
        "digest": None if preview.is_pending else preview.digest,
    }


@router.post(
    "/gradings/{int:id}/publish", auth=BearerToken(Resource.MANAGE), response=GradePublication
)
def publish_grades(
    request: SignedInRequest, id: int, body: GradePublicationOptions = _DEFAULT_OPTIONS
) -> dict[str, int]:
    """Publish the current grades, and notify the students whose grade is new or has changed.

    The tournament must have finished, and its results must be public. If a published grade would
    change, the response is 409 unless you send `confirm`. A recalculation never lowers a published
    grade here; you can choose that on the scheme's page.
    """
    grading = views.get_grading(id)
    if obstacle := selectors.publication_blocker(grading):
        raise Refusal(obstacle)
    preview = selectors.preview_of(grading, calculated.refresh(grading))
    groups = selectors.groups_of(preview, selectors.team_issues(grading))
    if body.teams is None:
        selected = [one for one in groups if one.is_suggested]
    else:
        keys = team_keys(grading.course, "teams", body.teams)
        selected = [one for one in groups if one.team and one.team.pk in keys]
    if not body.confirm:
        _check_consequences(grading, [row for one in selected for row in one.rows])
    outcome = services.publish(
        grading=grading,
        seen=preview.digest if body.digest is None else body.digest,
        actor=request.user,
        only=[one.key for one in selected] if groups or body.teams is not None else None,
    )
    return outcome._asdict()


def _check_consequences(grading: models.Grading, rows: list[Change]) -> None:
    """Raise a Problem with the warnings that the publishing page shows, if there are any."""
    warnings = missing_baselines.warnings(grading)
    if changes := [
        f"{row.person} ({row.old} to {row.new or 'no grade'})"
        for row in rows
        if row.old and row.changes_value
    ]:
        number = counted(len(changes), "published grade")
        warnings.append(f"This changes {number}: {listed(changes)}.")
    if warnings:
        raise confirmation_required(" ".join(warnings))


def _describe(gradings: list[models.Grading]) -> list[dict[str, Any]]:
    rules = description.describe_all(gradings)
    return [
        {
            "id": one.pk,
            "name": one.name,
            "url": absolute_url(one.get_absolute_url()),
            "tournament": one.tournament,
            "series": one.series.name if one.series else None,
            "out_of": one.most,
            "weight": one.weight,
            "rules": rules[one.pk],
            "is_shown_to_students": one.is_shown_to_students,
            "published_at": one.published_at,
        }
        for one in gradings
    ]
