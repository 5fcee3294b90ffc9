"""Extensions for the future runs of a series, most of which have no tournament yet."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import date, datetime
from typing import Any

from django.db import transaction
from django.db.models import F

from tournament.core.errors import Refusal
from tournament.core.sentences import without_reasons
from tournament.domain.agents.models import Team
from tournament.domain.courses.enrolment import lock
from tournament.domain.tournaments.deadline_rule import hours_after
from tournament.domain.tournaments.deadlines import format_moment, penalty_note
from tournament.domain.tournaments.extra_time import accommodations_by_team
from tournament.domain.tournaments.models import PlannedExtension
from tournament.pipeline.controls import Actor
from tournament.pipeline.planning import extensions
from tournament.results.notices.services import Notification, notify_teams

from .models import Series
from .planned_deadlines import FutureRun, PlannedDeadline


def extend(*, run: FutureRun, team: Team, actor: Actor, **terms: Any) -> extensions.Outcome:
    """Extend a team's deadline for a future run. `terms` are those of `extensions.extend`.

    Raise Refusal if the extension is not allowed.
    """
    with transaction.atomic():
        series = lock(run.series.course_id).series.get(pk=run.series.pk)
        tournament = series.nights.filter(night=run.day).first()
        if tournament is None:
            return _plan(FutureRun(series, run.day), team, **terms)
    return extensions.extend(tournament=tournament, team=team, actor=actor, **terms)


def follow_schedule(series: Series, moved: Mapping[date, date]) -> None:
    """Move the planned extensions with their runs, and recalculate those given in hours.

    `moved` maps runs' old dates to their new ones. The caller must hold the course's lock.
    """
    planned = series.planned_extensions
    for old, new in moved.items():
        teams = list(planned.filter(day=old).values_list("team", flat=True))
        if teams:
            # A team has one extension per run, and the one that was in effect wins.
            planned.filter(day=new, team__in=teams).delete()
            planned.filter(day=old).update(day=new)
    for one in planned.all():
        if one.hours:
            one.until = hours_after(series.moment(one.day), one.hours, series.course.zone)
            one.save(update_fields=["until"])


@transaction.atomic
def revoke(planned: PlannedExtension) -> None:
    """Delete an extension. Raises Refusal if its run now exists or the course is archived."""
    lock(planned.series.course_id)
    if not PlannedExtension.objects.filter(pk=planned.pk).delete()[0]:
        raise Refusal("This extra time has changed since you opened the page. Try again.")
    run = FutureRun(planned.series, planned.day)
    _announce(run, planned.team, f"The extra time for {planned.team} was revoked.")


def _plan(
    run: FutureRun,
    team: Team,
    *,
    reason: str,
    hours: int | None = None,
    until: datetime | None = None,
    is_penalised: bool = False,
    counts_for_all: bool = False,
    replaces: str | None = None,
) -> extensions.Outcome:
    series, zone = run.series, run.series.course.zone
    if run.day not in series.days_from(series.next_at):
        raise Refusal(f"{run} is no longer scheduled.")
    if hours:
        until = hours_after(run.deadline, hours, zone)
    if until is None or until <= run.deadline:
        deadline = format_moment(run.deadline, zone)
        raise Refusal(f"Choose a time after the tournament's deadline ({deadline}).")
    if series.teams and team.pk not in series.teams:
        raise Refusal(f"{team} is not in this tournament. Add the team in its settings first.")
    previous = series.planned_extensions.filter(day=run.day, team=team).first()
    extensions.check_version(team, previous.until if previous else None, replaces, zone)
    fields = {"until": until, "hours": hours, "reason": reason}
    fields |= {"is_penalised": is_penalised, "counts_for_all": counts_for_all}
    planned, _ = series.planned_extensions.update_or_create(day=run.day, team=team, defaults=fields)
    accommodations = accommodations_by_team(team.course_id).get(team.pk, [])
    own = PlannedDeadline.of(run, planned, accommodations).own
    message = extensions.granted_message(
        team, format_moment(own.closes, zone), reason, penalty_note(run.unsaved, own.free_until)
    )
    _announce(run, team, message)
    return extensions.Outcome(message)


def _announce(run: FutureRun, team: Team, message: str) -> None:
    # Calendar programs update an event only if its sequence number has increased.
    series = Series.objects.filter(pk=run.series.pk)
    series.update(revision=F("revision") + 1)
    key = f"series-{run.series.pk}-extension-{series.get().revision}"
    notification = Notification(key, str(run), without_reasons(message), "my-team/", "My team")
    notify_teams(team.course_id, {team.pk: notification})
