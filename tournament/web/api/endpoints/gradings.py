"""Endpoints for gradings, and for publishing their grades."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from django.http import HttpRequest
from ninja import Field, Query, Router, Schema, Status

from tournament.classroom.grades import calculated, grading_services, models, selectors, services
from tournament.classroom.grades.comparison.preview import Preview
from tournament.classroom.grades.comparison.regrade import effect_to_confirm
from tournament.classroom.grades.gradebook import totals, weights
from tournament.classroom.grades.grading_texts import description
from tournament.classroom.grades.manual import services as manual
from tournament.classroom.marks.document import write_parts
from tournament.core.errors import Refusal
from tournament.domain.agents.models import Team
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.states import TournamentState
from tournament.web.api.access import BearerToken
from tournament.web.api.error_handlers import cleaned_data, invalid
from tournament.web.api.form_input import (
    Slug,
    StrictBody,
    Text,
    query_dict,
    team_keys,
)
from tournament.web.api.grading_settings import (
    WEIGHT,
    NewGrading,
    NewSeriesGrading,
    validated_rules,
)
from tournament.web.api.pagination import Page, PageQuery, paginate
from tournament.web.api.problems import confirmation_required
from tournament.web.api.schemas import TournamentReference, absolute_url
from tournament.web.common.access import SignedInRequest
from tournament.web.common.current_course import course_of
from tournament.web.common.tournament_lookups import get_tournament
from tournament.web.grades import views
from tournament.web.grades.column_forms import ColumnForm
from tournament.web.grades.weights_form import WeightsForm, ask_for_weight

from .series import series_of

router = Router(tags=["Grades"])
_WARNINGS = "Sentences about provisional grades, and about disqualified students who get marks."
_NO_WEIGHT = "This column has no weight yet. Set one, or 0 if it does not count."


class Grading(Schema):
    """A grading, which turns results into one column of the gradebook."""

    id: int
    name: str
    url: str
    tournament: TournamentReference | None
    series: str | None = Field(description="The name of the series whose best runs are graded.")
    out_of: float = Field(description="The highest possible grade without extra credit.")
    weight: float | None = Field(description="The share of the term's total, in percent.")
    relative_weight: float | None = Field(description="The weight as it was set, or null.")
    is_manual: bool = Field(description="Whether staff enter the grades, as overrides.")
    rules: list[str] = Field(description="The rules, as sentences.")
    parts: list[dict[str, Any]] = Field(description="The marks, as in a request's `marks.parts`.")
    is_shown_to_students: bool = Field(description="Whether students can read the rules.")
    published_at: datetime | None


class GradingStatus(Grading):
    """A grading, with the status of its grades."""

    obstacle: str = Field(description="The reason why no grade can be published now, or empty.")
    issues: list[str] = Field(description="Unresolved matters that can still change grades.")
    warnings: list[str] = Field(description=f"{_WARNINGS} Also about doubtful percentages.")
    unpublished_changes: int | None = Field(
        description="The number of grades that publishing would add or change. Null while the"
        " grades are being calculated."
    )
    digest: str | None = Field(
        description="Identifies the current grades. Null while they are being calculated."
    )


class NewManualColumn(StrictBody):
    name: Text
    out_of: float = Field(description="The highest possible grade.")
    weight: float | None = Field(None, description=WEIGHT)


class NewWeights(StrictBody):
    weights: dict[Slug, float] = Field(
        description="Weights by the ID of a grading. One with 0 is not in the total. One that is"
        " omitted gets 0, unless it has no weight yet.",
        examples=[{"1": 2, "2": 1}],
    )


class Weights(Schema):
    gradings: list[Grading]


class GradePublicationOptions(StrictBody):
    teams: list[Slug] | None = Field(
        None,
        description="The slugs of the teams whose grades to publish. The default is all grades,"
        " except those of teams with an open extension or an undecided pairing.",
    )
    digest: str | None = Field(
        None, description="The grading's `digest`. If the grades have changed, the response is 409."
    )
    confirm: bool = Field(
        False, description="Publish even if published grades change, or a baseline did not play."
    )


_DEFAULT_OPTIONS = GradePublicationOptions.model_validate({})


class GradePublication(Schema):
    """The numbers of grades that a publication affected."""

    changed: int = Field(description="New or changed grades. These students were notified.")
    kept: int = Field(description="Final grades that a recalculation would have lowered.")
    lowered: int = Field(description="Grades that are now lower than when last published.")
    left_out: int = Field(description="New or changed grades of teams that were not selected.")
    warnings: list[str] = Field(description=_WARNINGS)


@router.get(
    "/courses/{slug:course}/gradings", auth=BearerToken(Resource.STAFF), response=Page[Grading]
)
def list_gradings(request: HttpRequest, course: str, query: Query[PageQuery]) -> dict[str, Any]:
    """List a course's gradings, oldest first."""
    found = course_of(request).gradings.select_related("tournament", "series")
    return paginate(request, query, found, _describe)


@router.post(
    "/tournaments/{slug:slug}/gradings",
    auth=BearerToken(Resource.MANAGE),
    response={201: GradingStatus},
)
def create_grading(request: HttpRequest, slug: str, body: NewGrading) -> Status[dict[str, Any]]:
    """Add a grading to a tournament. Students see no grades until you publish them."""
    tournament = get_tournament(request, slug)
    if tournament.state == TournamentState.CANCELLED:
        raise Refusal(f"{tournament} has been cancelled, so it cannot be graded.")
    return _create(request, grading_services.unsaved_for(tournament), body)


@router.post(
    "/series/{int:id}/gradings", auth=BearerToken(Resource.MANAGE), response={201: GradingStatus}
)
def create_series_grading(
    request: HttpRequest, id: int, body: NewSeriesGrading
) -> Status[dict[str, Any]]:
    """Grade the best runs of a series. Students see no grades until you publish them."""
    return _create(request, grading_services.unsaved_for(series_of(id)), body)


@router.post(
    "/courses/{slug:course}/manual-columns",
    auth=BearerToken(Resource.MANAGE),
    response={201: GradingStatus},
)
def create_manual_column(
    request: SignedInRequest, course: str, body: NewManualColumn
) -> Status[dict[str, Any]]:
    """Add a column such as a written report. Enter its grades as overrides, then publish them."""
    weight = "" if body.weight is None else body.weight
    data = query_dict({"name": body.name, "maximum": body.out_of, "weight": weight})
    form = ColumnForm(data, None, None)
    ask_for_weight(form, course_of(request).pk, insists=False)
    given = cleaned_data(form, {"maximum": "out_of"})
    grading = manual.create(
        course=course_of(request),
        name=given["name"],
        maximum=given["maximum"],
        weight=given["weight"],
        actor=request.user,
    )
    return Status(201, get_grading(request, grading.pk))


@router.put("/courses/{slug:course}/weights", auth=BearerToken(Resource.MANAGE), response=Weights)
def set_weights(request: SignedInRequest, course: str, body: NewWeights) -> dict[str, Any]:
    """Replace the weights of all columns. Weights are relative, so 1, 1 and 1 give three thirds."""
    own = course_of(request)
    gradings = list(own.gradings.all())
    if unknown := body.weights.keys() - {str(one.pk) for one in gradings}:
        raise invalid(("weights", f"This course has no grading with the ID {min(unknown)!a}."))
    data = query_dict({f"weight_{key}": value for key, value in body.weights.items()})
    form = WeightsForm(data, gradings)
    cleaned_data(form, {f"weight_{one.pk}": f"weights.{one.pk}" for one in gradings})
    seen = weights.digest(gradings)
    weights.save(course=own, weights=form.weights(), seen=seen, actor=request.user)
    return {"gradings": _describe(list(own.gradings.select_related("tournament", "series")))}


@router.get("/gradings/{int:id}", auth=BearerToken(Resource.STAFF), response=GradingStatus)
def get_grading(request: HttpRequest, id: int) -> dict[str, Any]:
    """Return a grading, and whether its grades are up to date and can be published."""
    grading = views.get_grading(id)
    preview = selectors.preview_of(grading)
    return {
        **_describe([grading])[0],
        "obstacle": selectors.publication_blocker(grading),
        "issues": list(map(str, selectors.team_issues(grading))),
        "warnings": selectors.grade_warnings(grading.course_id, preview.marks, grading)
        + grading.terms.doubts
        + [_NO_WEIGHT] * (grading in weights.unanswered(list(grading.course.gradings.all()))),
        "unpublished_changes": None if preview.is_pending else len(preview.changes),
        "digest": None if preview.is_pending else preview.digest,
    }


@router.post(
    "/gradings/{int:id}/publish", auth=BearerToken(Resource.MANAGE), response=GradePublication
)
def publish_grades(
    request: SignedInRequest, id: int, body: GradePublicationOptions = _DEFAULT_OPTIONS
) -> dict[str, Any]:
    """Publish the current grades, and notify the students whose grade is new or has changed.

    The tournament must have finished, and its results must be public. If a published grade would
    change, the response is 409 unless you send `confirm`. A provisional grade follows the results
    in both directions. A final grade is lowered only if you choose that on the grading's page.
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
    chosen = Preview([row for one in selected for row in one.rows])
    warnings = selectors.grade_warnings(grading.course_id, chosen.marks, grading)
    outcome = services.publish(
        grading=grading,
        seen=preview.digest if body.digest is None else body.digest,
        actor=request.user,
        only=[one.key for one in selected] if groups or body.teams is not None else None,
        confirmed=body.confirm,
        is_reviewed=False,
    )
    return outcome._asdict() | {"warnings": warnings}


def _create(
    request: HttpRequest, grading: models.Grading, body: NewGrading
) -> Status[dict[str, Any]]:
    rules, doubts = validated_rules(body, grading)
    if not body.reprices and (effect := effect_to_confirm(grading, rules, None, reprices=False)):
        doubts.append(f"{effect.prices} That penalty stays, unless you send `reprices`.")
    if doubts and not body.confirm:
        raise confirmation_required(" ".join(doubts))
    grading_services.save(grading=grading, reprices=body.reprices, **rules)
    return Status(201, get_grading(request, grading.pk))


def _describe(gradings: list[models.Grading]) -> list[dict[str, Any]]:
    rules = description.describe_all(gradings)
    used = {team for one in gradings for team in one.scheme.named_baselines}
    slugs = dict(Team.objects.filter(pk__in=used).values_list("pk", "slug"))
    every = list(models.Grading.objects.filter(course__in={one.course_id for one in gradings}))
    return [
        {
            "id": one.pk,
            "name": one.name,
            "url": absolute_url(one.get_absolute_url()),
            "tournament": one.tournament,
            "series": one.series.name if one.series else None,
            "out_of": one.most,
            "weight": totals.share_of(one, every),
            "relative_weight": one.weight,
            "is_manual": one.is_manual,
            "rules": rules[one.pk],
            "parts": write_parts(one.scheme.parts, slugs.get),
            "is_shown_to_students": one.is_shown_to_students,
            "published_at": one.published_at,
        }
        for one in gradings
    ]
