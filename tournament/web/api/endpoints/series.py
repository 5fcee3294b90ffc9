"""Endpoints for tournaments that repeat."""

from __future__ import annotations

from datetime import date, datetime
from typing import Any, Literal

from django.http import HttpRequest
from django.shortcuts import get_object_or_404
from ninja import Field, Query, Router, Schema, Status

from tournament.classroom import release
from tournament.classroom.series import models, publication, services
from tournament.classroom.series.schedule_text import describe_schedule
from tournament.core.obstacles import require_confirmed
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.domain.tournaments.visibility_settings import visibility_settings
from tournament.web.api.access import BearerToken
from tournament.web.api.pagination import Page, PageQuery, paginate
from tournament.web.api.schemas import TournamentReference, absolute_url
from tournament.web.api.series_settings import (
    WEEKDAYS,
    NewSeries,
    SeriesChanges,
    Weekday,
    validated_form,
)
from tournament.web.common.access import SignedInRequest
from tournament.web.common.current_course import course_of

from .tournament_management import DEFAULT_PUBLISH, PublishOptions

router = Router(tags=["Series"])
_INSTRUCTORS = BearerToken(Resource.MANAGE)


class Series(Schema):
    """A tournament that repeats. Each of its runs is a tournament that starts automatically."""

    id: int
    name: str
    url: str
    schedule: str = Field(description="The schedule, as a sentence.")
    time: str = Field(description="Each run's deadline, in the course's time zone.")
    first_day: date | None
    last_day: date | None
    weekdays: list[Weekday]
    extra_dates: list[date]
    skipped_dates: list[date]
    next_deadline: datetime | None = Field(description="Null if the series has ended.")
    late_hours: int | None = Field(description="The length of each run's late window, if any.")
    format: System
    rounds: int
    results: Literal["public", "hidden", "frozen"]
    public_at: datetime | None
    publish_weekday: Weekday | None
    publish_time: str | None


class SeriesRun(Schema):
    day: date
    deadline: datetime | None
    tournament: TournamentReference | None = Field(description="Null until the run is the next.")
    state: TournamentState | None
    has_hidden_results: bool


class SeriesWithRuns(Series):
    runs: list[SeriesRun] = Field(description="The past and future runs, earliest first.")


class SavedSeries(SeriesWithRuns):
    warnings: list[str] = Field(
        description="Dates and extra time without effect, and runs that are kept or skipped."
    )


@router.get("/courses/{slug:course}/series", auth=_INSTRUCTORS, response=Page[Series])
def list_series(request: HttpRequest, course: str, query: Query[PageQuery]) -> dict[str, Any]:
    """List a course's series, oldest first."""
    found = course_of(request).series.all()
    return paginate(request, query, found, lambda page: map(_describe, page))


@router.post("/courses/{slug:course}/series", auth=_INSTRUCTORS, response={201: SavedSeries})
def create_series(request: HttpRequest, course: str, body: NewSeries) -> Status[dict[str, Any]]:
    """Create a series. It needs `name`, and `last_day` or `extra_dates`."""
    form = validated_form(body, course_of(request))
    series = services.create_series(course=course_of(request), **form.values())
    return Status(201, _saved(series.pk, form.warnings_about_dates()))


@router.get("/series/{int:id}", auth=_INSTRUCTORS, response=SeriesWithRuns)
def get_series(request: HttpRequest, id: int) -> dict[str, Any]:
    """Return a series with its runs."""
    return _with_runs(series_of(id))


@router.patch("/series/{int:id}", auth=_INSTRUCTORS, response=SavedSeries)
def change_series(request: SignedInRequest, id: int, body: SeriesChanges) -> dict[str, Any]:
    """Change a series and the runs that have not started. This resumes a series that has ended.

    A run whose date changes keeps its extensions and gradings, and its teams are notified.
    A change to `results` applies to past runs too, but never hides results that are public. If
    it shows a run that late code can still enter, the response is 409 unless you send `confirm`.
    """
    series = series_of(id)
    form = validated_form(body, course_of(request), series)
    values = form.values()
    require_confirmed(publication.obstacles_to_change(series, values), body.confirm)
    warnings = services.change(series=series, actor=request.user, confirmed=body.confirm, **values)
    return _saved(id, form.warnings_about_dates() + warnings)


@router.post("/series/{int:id}/end", auth=_INSTRUCTORS, response=SavedSeries)
def end_series(request: HttpRequest, id: int) -> dict[str, Any]:
    """Schedule no more runs. A run with its own deadline, an extension or a grading is kept."""
    services.end(series=series_of(id))
    return _saved(id, [])


@router.post("/series/{int:id}/publish", auth=_INSTRUCTORS, response=SeriesWithRuns)
def publish_series_results(
    request: SignedInRequest, id: int, body: PublishOptions = DEFAULT_PUBLISH
) -> dict[str, Any]:
    """Make the results of all finished runs public. Later runs follow the series' settings.

    While late code can still enter one of these runs, the response is 409 unless you send
    `confirm`. Publish the grades afterwards, because they count only public runs.
    """
    series = series_of(id)
    runs = list(release.hidden_runs(series))
    release.release(runs=runs, actor=request.user, confirmed=body.confirm)
    return _with_runs(series)


def series_of(key: int) -> models.Series:
    return get_object_or_404(models.Series.objects.select_related("course"), pk=key)


def _saved(key: int, warnings: list[str]) -> dict[str, Any]:
    series = series_of(key)
    scheduled = series.days_from(series.next_at)
    kept = [
        f"{run} is not scheduled, but is kept for its deadline, extension or grading."
        for run in services.customised_drafts(series)
        if run.night not in scheduled
    ]
    return {**_with_runs(series), "warnings": warnings + kept}


def _with_runs(series: models.Series) -> dict[str, Any]:
    existing = {run.night: run for run in series.nights.all() if run.night}
    runs = []
    for day in sorted({*existing, *series.days_from(series.next_at)}):
        run = existing.get(day)
        runs.append(
            {
                "day": day,
                "deadline": run.submissions_close_at if run else series.moment(day),
                "tournament": run,
                "state": run and run.state,
                "has_hidden_results": bool(run and run.started_at and run.withholds),
            }
        )
    return {**_describe(series), "runs": runs}


def _describe(series: models.Series) -> dict[str, Any]:
    template = Tournament(**series.pattern)
    weekday = series.publish_weekday
    return {
        **visibility_settings(series),
        "id": series.pk,
        "name": series.name,
        "url": absolute_url(series.get_absolute_url()),
        "schedule": describe_schedule(series),
        "time": f"{series.at:%H:%M}",
        "first_day": series.first_day,
        "last_day": series.last_day,
        "weekdays": [WEEKDAYS[day] for day in series.weekdays],
        "extra_dates": series.also,
        "skipped_dates": series.without,
        "next_deadline": series.next_at,
        "late_hours": template.late_hours,
        "format": template.system,
        "rounds": template.rounds,
        "publish_weekday": None if weekday is None else WEEKDAYS[weekday],
        "publish_time": series.publish_time and f"{series.publish_time:%H:%M}",
    }
