"""Extensions for the future runs of a series, most of which have no tournament yet."""

from __future__ import annotations

from datetime import date, datetime
from typing import Any, NamedTuple

from django.db import transaction
from django.db.models import F

from tournament.core.errors import Refusal
from tournament.domain.agents.models import Team
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.deadlines import format_moment
from tournament.domain.tournaments.models import PlannedExtension
from tournament.pipeline.controls import Actor
from tournament.pipeline.planning import extensions
from tournament.results.notices.services import Notification, notify_teams

from .models import Series


class FutureRun(NamedTuple):
    """A scheduled run whose tournament does not exist yet."""

    series: Series
    day: date

    def __str__(self) -> str:
        return self.series.name_of(self.day)

    @property
    def deadline(self) -> datetime:
        return self.series.moment(self.day)


def future_runs(course: Course) -> list[FutureRun]:
    """Return the course's future runs, earliest first."""
    existing = set(course.tournaments.exclude(night=None).values_list("series", "night"))
    runs = (
        FutureRun(series, day)
        for series in course.series.all()
        for day in series.days_from(series.next_at)
        if (series.pk, day) not in existing
    )
    return sorted(runs, key=lambda run: run.deadline)


def extend(
    *, run: FutureRun, team: Team, until: datetime | None, reason: str, actor: Actor, **options: Any
) -> extensions.Outcome:
    """Extend a team's deadline for a future run. `options` are those of `extensions.extend`.

    Raise Refusal if the extension is not allowed.
    """
    with transaction.atomic():
        series = lock(run.series.course_id).series.get(pk=run.series.pk)
        tournament = series.nights.filter(night=run.day).first()
        if tournament is None:
            return _plan(FutureRun(series, run.day), team, until, reason, options)
    return extensions.extend(
        tournament=tournament, team=team, until=until, reason=reason, actor=actor, **options
    )


@transaction.atomic
def revoke(planned: PlannedExtension) -> None:
    """Raise Refusal if the run has been created in the meantime, or the course is archived."""
    lock(planned.series.course_id)
    if not PlannedExtension.objects.filter(pk=planned.pk).delete()[0]:
        raise Refusal("This extra time has changed since you opened the page. Try again.")
    run = FutureRun(planned.series, planned.day)
    _announce(run, planned.team, f"The extra time for {planned.team} was revoked.")


def _plan(
    run: FutureRun, team: Team, until: datetime | None, reason: str, options: dict[str, Any]
) -> extensions.Outcome:
    series, zone = run.series, run.series.course.zone
    if run.day not in series.days_from(series.next_at):
        raise Refusal(f"{run} is no longer scheduled.")
    if until is None or until <= run.deadline:
        deadline = format_moment(run.deadline, zone)
        raise Refusal(f"Choose a time after the tournament's deadline ({deadline}).")
    if series.teams and team.pk not in series.teams:
        raise Refusal(f"{team} is not in this tournament. Add the team in its settings first.")
    fields = {"until": until, "reason": reason, "is_penalised": False, "counts_for_all": False}
    series.planned_extensions.update_or_create(day=run.day, team=team, defaults=fields | options)
    message = extensions.granted_message(
        team, format_moment(until, zone), reason, is_penalised=options.get("is_penalised", False)
    )
    _announce(run, team, message)
    return extensions.Outcome(message)


def _announce(run: FutureRun, team: Team, message: str) -> None:
    # Calendar programs update an event only if its sequence number has increased.
    series = Series.objects.filter(pk=run.series.pk)
    series.update(revision=F("revision") + 1)
    key = f"series-{run.series.pk}-extension-{series.get().revision}"
    notification = Notification(key, str(run), message, "my-team/", "My team")
    notify_teams(team.course_id, {team.pk: notification})
