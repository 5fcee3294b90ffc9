"""Making the nights of a series: each once, also those that passed while nobody looked."""

from __future__ import annotations

from datetime import date, datetime
from itertools import count
from typing import Any

from django.db import transaction
from django.db.models import Exists, OuterRef, Q, QuerySet
from django.utils import timezone

from tournament.accounts.names import same_name_key
from tournament.courses.models import Course
from tournament.courses.services.enrolling import lock
from tournament.database.locks import hold
from tournament.tournaments import controls
from tournament.tournaments.models import Tournament
from tournament.tournaments.planning.drafts import create_tournament, update_draft
from tournament.tournaments.states import TournamentState

from .models import Series


@transaction.atomic
def create_series(*, course: Course, **fields: Any) -> Series:
    """Nights whose time has passed are not played. Raises Refusal."""
    series = Series.objects.create(course=lock(course), next_at=timezone.now(), **fields)
    _make_nights(series)
    return series


def change(*, series: Series, actor: controls.Actor, **fields: Any) -> None:
    """For the nights to come; who sees results, for all of them. Raises Refusal."""
    make_nights(series)
    with transaction.atomic():
        row = _locked(series)
        shown = _shown(row)
        for name, value in fields.items():
            setattr(row, name, value)
        _plan_again(row, actor, timezone.now())
    if shown != _shown(row):
        for night in row.nights.order_by("pk"):
            controls.show(tournament=night, actor=actor, **_shown(row))


@transaction.atomic
def end(*, series: Series) -> None:
    """No more nights come; saving it again takes it up."""
    _plan_again(_locked(series), None, None)


def follow_zone(*, course: Course) -> None:
    """After the time zone of a course, which is locked, has changed."""
    for series in course.series.exclude(next_at=None):
        _plan_again(series, None, min(timezone.now(), series.next_at or timezone.now()))


def due() -> QuerySet[Series]:
    """Those whose next night has closed, or was started or cancelled by hand."""
    none_open = ~Exists(_open().filter(series=OuterRef("pk")))
    return Series.objects.exclude(next_at=None).filter(Q(next_at__lte=timezone.now()) | none_open)


@transaction.atomic
def make_nights(series: Series) -> None:
    _make_nights(_locked(series))


def _locked(series: Series) -> Series:
    return lock(series.course_id).series.get(pk=series.pk)


def _open() -> QuerySet[Tournament]:
    drafts = Tournament.objects.filter(state=TournamentState.DRAFT)
    return drafts.filter(submissions_close_at__gt=timezone.now())


def _plan_again(series: Series, actor: controls.Actor, since: datetime | None) -> None:
    drafts = _open().filter(series=series)
    hold(drafts)
    drafts.exclude(night__in=series.days_from(since)).delete()
    for draft in drafts:
        if draft.night:
            update_draft(tournament=draft, actor=actor, **_night(series, draft.night))
    series.next_at = since
    series.revision += 1
    _make_nights(series)


def _make_nights(series: Series) -> None:
    """All that have closed, and the next one."""
    now, days = timezone.now(), series.days_from(series.next_at)
    made = set(series.nights.filter(night__in=days).values_list("night", flat=True))
    series.next_at = None
    for day in days:
        if day not in made:
            fields = _night(series, day) | _shown(series)
            create_tournament(course=series.course, series=series, night=day, actor=None, **fields)
        if series.moment(day) > now and _open().filter(series=series, night=day).exists():
            series.next_at = series.moment(day)
            break
    series.save()


def _night(series: Series, day: date) -> dict[str, Any]:
    others = series.course.tournaments.exclude(series=series, night=day)
    names = (series.name_of(day) + (f" ({n})" if n > 1 else "") for n in count(1))
    return {
        **series.pattern,
        "name": next(one for one in names if not others.filter(name_key=same_name_key(one))),
        "teams": series.course.teams.filter(pk__in=series.teams),
        "submissions_close_at": series.moment(day),
        "starts_itself": True,
    }


def _shown(series: Series) -> dict[str, Any]:
    if series.public_at and series.public_at <= timezone.now():
        return {"shown_until": None, "public_at": None}
    return {"shown_until": series.shown_until, "public_at": series.public_at}
