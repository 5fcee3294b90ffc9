"""Creating and editing a recurring series of tournaments, and creating each of its tournaments.

Each tournament is created exactly once, even if its deadline passed while the site was not running.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from copy import copy
from datetime import date, datetime
from itertools import count
from typing import Any

from django.db import transaction
from django.db.models import Exists, OuterRef, Q, QuerySet
from django.utils import timezone

from pacman_engine.teams.limits import TimeLimits
from tournament.core.database.locks import lock_rows
from tournament.core.obstacles import Confirmed
from tournament.domain.accounts.names import same_name_key
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.models import GRANTED, AuditEvent, Extension, Tournament
from tournament.domain.tournaments.states import UPCOMING_STATES, TournamentState
from tournament.domain.tournaments.visibility_settings import current_fields
from tournament.pipeline import controls
from tournament.pipeline.planning.drafts import create_tournament, save_draft
from tournament.pipeline.planning.extra_hours import follow_deadline
from tournament.results.notices.moved_deadlines import Move, announce

from . import publication, run_extensions
from .calendar_feed import CALENDAR_ACTIONS
from .deadline_snapshots import Key, moves_since, snapshot
from .models import Series, open_drafts
from .moved_columns import keep_columns
from .planned_deadlines import FutureRun
from .schedule_changes import ScheduleChange, match_runs
from .schedule_warnings import warnings_about

_DEADLINE = "submissions_close_at"


@transaction.atomic
def create_series(*, course: Course, **fields: Any) -> Series:
    """Create a series and the draft of its first tournament. Dates in the past are skipped.

    Raises Refusal if the course is archived.
    """
    series = Series.objects.create(course=lock(course), next_at=timezone.now(), **fields)
    series.next_publication_at = series.publication_after(timezone.now())
    _create_tournaments(series)
    return series


def change(
    *, series: Series, actor: controls.Actor, confirmed: Confirmed = False, **fields: Any
) -> list[str]:
    """Update a series and its future tournaments, and return warnings for staff.

    Runs move to their new dates as `match_runs` decides, and their teams are notified.

    A change to the visibility of results applies to its past tournaments too, but never hides
    results that are public. A release whose obstacles are not `confirmed` is left to the clock.
    Raises Refusal if the course is archived.
    """

    def edit(row: Series) -> ScheduleChange:
        before, now = copy(row), timezone.now()
        for name, value in fields.items():
            setattr(row, name, value)
        if row.needs_teams and row.teams:
            _give_teams_to_waiting_runs(row, actor)
        if (row.publish_weekday, row.publish_time) != (before.publish_weekday, before.publish_time):
            row.next_publication_at = row.publication_after(now)
        return _settle_dates(before, row, now)

    return apply_edit(series, actor, edit, confirmed)


def _give_teams_to_waiting_runs(series: Series, actor: controls.Actor) -> None:
    """Apply a copied league's first selection to the runs that other edits no longer reach."""
    series.needs_teams = False
    runs = series.nights.filter(state__in=UPCOMING_STATES, all_ready=True)
    for run in runs.select_for_update().order_by("pk"):
        if not series.open_drafts.filter(pk=run.pk).exists():
            Tournament.objects.filter(pk=run.pk).update(all_ready=False)
            run.teams.set(series.course.teams.filter(pk__in=series.teams))
            sentence = "Took the teams that were selected for the league."
            record(tournament=run, actor=actor, action=Action.EDIT, sentence=sentence)


def apply_edit(
    series: Series,
    actor: controls.Actor,
    edit: Callable[[Series], ScheduleChange],
    confirmed: Confirmed = False,
) -> list[str]:
    """Call `edit` on the locked series, update its runs to match, and return warnings for staff."""
    create_due_tournaments(series)
    publication.publish_due_runs(series)
    with transaction.atomic():
        row = _locked(series)
        before, old_visibility = copy(row), current_fields(row)
        old_deadlines, now = snapshot(row.course), timezone.now()
        dates = edit(row)
        _reschedule(row, actor, now, before=before, moved=dates.moved)
        moved: dict[Key, Key] = {
            FutureRun(row, old): FutureRun(row, new) for old, new in dates.moved.items()
        }
        warnings = [*warnings_about(dates, before, row), *keep_columns(dates, before, row)]
        warnings += announce(row.course, moves_since(old_deadlines, row.course, moved))
    if old_visibility != current_fields(row):
        warnings += publication.apply_visibility(row, actor, confirmed)
    return warnings


def _settle_dates(before: Series, series: Series, now: datetime) -> ScheduleChange:
    """Match runs to the new schedule, and skip or add dates so that none is repeated or lost."""
    lock_rows(series.open_drafts)
    drafts = {one.night for one in series.open_drafts.only("night", "series") if one.night}
    existing = set(filter(None, series.nights.values_list("night", flat=True)))
    dates = match_runs(before, series, drafts=drafts, over=existing - drafts, now=now)
    series.without = sorted({*series.without, *map(date.isoformat, dates.repeats)})
    series.also = sorted({*series.also, *map(date.isoformat, dates.stays)})
    return dates


@transaction.atomic
def end(*, series: Series) -> None:
    """Stop the series from creating more tournaments. Saving the series again resumes it."""
    _reschedule(_locked(series), None, None)


def forget_run(run: Tournament) -> None:
    """Update the series of a tournament that is being deleted, so that it is not created again.

    The caller must hold the lock on the course. Does nothing if the tournament is in no series.
    """
    series, day = run.series, run.night
    if series is None or day is None:
        return
    # An edit of the series can still move today's run to a later time.
    today = timezone.localdate(timezone=series.course.zone)
    if day >= today or day in series.days_from(series.next_at):
        series.without = sorted({*series.without, day.isoformat()})
    # A calendar event's SEQUENCE must not decrease if the date is added again.
    series.revision += 1 + run.events.filter(action__in=CALENDAR_ACTIONS).count()
    series.save(update_fields=["without", "revision"])


def apply_time_zone(*, course: Course, before: Course) -> list[Move]:
    """Apply a new time zone to the active series and to all extra time that is given in hours.

    `before` is the course with its old time zone. The caller must hold the course's lock, and
    `announce` the result.
    """
    drafts = course.tournaments.filter(state=TournamentState.DRAFT)
    lock_rows(drafts)
    old_deadlines, old_series, now = snapshot(before), before.series.in_bulk(), timezone.now()
    for series in course.series.filter(next_publication_at__gt=now):
        series.next_publication_at = series.publication_after(now)
        series.save(update_fields=["next_publication_at"])
    for series in course.series.exclude(next_at=None):
        _reschedule(series, None, min(now, series.next_at or now), before=old_series[series.pk])
    for draft in drafts:
        follow_deadline(draft)
    return moves_since(old_deadlines, course)


def customised_drafts(series: Series) -> list[Tournament]:
    """Return the series' drafts that have a moved deadline, an extension or their own grading.

    Such a draft is not deleted when the series ends or its date is removed from the schedule.
    """
    drafts = _annotated(series.nights.filter(state=TournamentState.DRAFT)).order_by("night")
    return [one for one in drafts if _is_customised(one, series)]


def drafts_with_overrides(series: Series) -> list[Tournament]:
    """Return the upcoming drafts that differ from the series in anything but the deadline."""
    drafts = series.open_drafts.order_by("night").prefetch_related("teams")
    by_day = {draft.night: draft for draft in drafts if draft.night}
    planned = _fields_by_day(series, by_day)
    return [
        draft for day, draft in by_day.items() if _overridden(draft, planned[day]) - {_DEADLINE}
    ]


def due() -> QuerySet[Series]:
    """Return the series that need their next tournament created.

    A series is due when its latest tournament has reached its deadline, started or been cancelled.
    """
    none_open = ~Exists(open_drafts().filter(series=OuterRef("pk")))
    return Series.objects.exclude(next_at=None).filter(Q(next_at__lte=timezone.now()) | none_open)


@transaction.atomic
def create_due_tournaments(series: Series) -> None:
    _create_tournaments(_locked(series))


def _locked(series: Series) -> Series:
    return lock(series.course_id).series.get(pk=series.pk)


def _reschedule(
    series: Series,
    actor: controls.Actor,
    since: datetime | None,
    *,
    before: Series | None = None,
    moved: Mapping[date, date] | None = None,
) -> None:
    """Apply the series' settings and schedule to its upcoming draft tournaments.

    Settings that were changed on an individual draft are kept. To detect these changes, each draft
    is compared with `before`, the series as it was before this edit. `moved` maps runs' old dates
    to their new ones. A draft whose new time has already passed keeps its deadline.

    Tournaments are scheduled from the time `since` onwards. If `since` is None, the series ends.
    """
    before, moved, days = before or series, moved or {}, series.days_from(since)
    lock_rows(series.open_drafts)
    run_extensions.follow_schedule(series, moved)
    dropped, redated = [], []
    for draft in _annotated(series.open_drafts):
        day = moved.get(draft.night, draft.night) if draft.night else None
        if not (since and day in series.days) and not _is_customised(draft, before):
            dropped.append(draft.pk)
        elif draft.night and day and since:
            old = _tournament_fields(before, draft.night)
            fields = _merged(draft, old, _tournament_fields(series, day))
            follows = day in days and not _was_moved(draft, before)
            fields[_DEADLINE] = series.moment(day) if follows else draft.submissions_close_at
            save_draft(tournament=draft, actor=actor, night=day, **fields)
            if day != draft.night:
                redated.append(draft.pk)
    # A calendar event's SEQUENCE counts these audit events. It must not decrease if the date is
    # added again.
    lost_events = AuditEvent.objects.filter(
        tournament__in=dropped + redated, action__in=CALENDAR_ACTIONS
    ).count()
    Tournament.objects.filter(pk__in=dropped).delete()
    series.next_at = since
    series.revision += 1 + lost_events
    _create_tournaments(series)


def _annotated(drafts: QuerySet[Tournament]) -> QuerySet[Tournament]:
    later = Tournament.objects.filter(series=OuterRef("series"), night__gt=OuterRef("night"))
    return drafts.annotate(
        is_latest=~Exists(later),
        is_extended=Exists(Extension.objects.filter(GRANTED, tournament=OuterRef("pk"))),
        is_graded=Exists(Tournament.objects.filter(pk=OuterRef("pk"), gradings__isnull=False)),
    )


def _was_moved(draft: Tournament, series: Series) -> bool:
    # After a change of the site's time zone, only `next_at` still has the planned deadline.
    planned = (series.moment(draft.night) if draft.night else None, series.next_at)
    return draft.submissions_close_at not in (planned if vars(draft)["is_latest"] else planned[:1])


def _is_customised(draft: Tournament, series: Series) -> bool:
    return bool(_was_moved(draft, series) or vars(draft)["is_extended"] or vars(draft)["is_graded"])


def _merged(draft: Tournament, old: dict[str, Any], new: dict[str, Any]) -> dict[str, Any]:
    """Return the series' `new` settings, but keep those that the draft has changed from `old`."""
    return new | {name: _value(draft, name) for name in _overridden(draft, old)}


def _overridden(draft: Tournament, planned: dict[str, Any]) -> set[str]:
    return {
        name
        for name, value in planned.items()
        if _comparable(name, value) != _comparable(name, _value(draft, name))
    }


def _value(draft: Tournament, name: str) -> Any:
    return list(draft.teams.all()) if name == "teams" else getattr(draft, name)


def _comparable(name: str, value: Any) -> Any:
    if name == "limits":
        return TimeLimits.parse(value or {}).document()
    return set(value) if name in ("teams", "layouts", "baselines") and value is not None else value


def _create_tournaments(series: Series) -> None:
    """Create the series' missing tournaments, up to and including the next upcoming one.

    A tournament is created even if its deadline has passed, for example while the site was down.
    """
    now, days = timezone.now(), series.days_from(series.next_at)
    existing = set(series.nights.filter(night__in=days).values_list("night", flat=True))
    series.next_at = None
    for day in days:
        if day not in existing:
            fields: dict[str, Any] = _tournament_fields(series, day) | current_fields(series)
            create_tournament(course=series.course, series=series, night=day, actor=None, **fields)
        if series.moment(day) > now and series.open_drafts.filter(night=day).exists():
            series.next_at = series.moment(day)
            break
    series.save()


def _tournament_fields(series: Series, day: date) -> dict[str, Any]:
    return _fields_by_day(series, [day])[day]


def _fields_by_day(series: Series, days: Iterable[date]) -> dict[date, dict[str, Any]]:
    existing = list(series.course.tournaments.values_list("name_key", "series", "night"))
    teams = series.course.teams.filter(pk__in=series.teams)
    fields: dict[date, dict[str, Any]] = {}
    for day in days:
        taken = {key for key, owner, held in existing if (owner, held) != (series.pk, day)}
        names = (series.name_of(day) + (f" ({n})" if n > 1 else "") for n in count(1))
        fields[day] = {
            **series.pattern,
            "name": next(one for one in names if same_name_key(one) not in taken),
            "teams": teams,
            _DEADLINE: series.moment(day),
            "starts_itself": True,
        }
    return fields
