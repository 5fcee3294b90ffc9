"""The runs of a series whose tournaments do not exist yet, and the teams' deadlines for them."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import date, datetime
from typing import NamedTuple

from tournament.domain.courses.models import Course
from tournament.domain.tournaments.deadline_rule import (
    CommonDeadline,
    Deadline,
    Grant,
    Window,
    team_deadline,
)
from tournament.domain.tournaments.extra_time import accommodated, accommodations_by_team
from tournament.domain.tournaments.late_window import end_after
from tournament.domain.tournaments.models import Accommodation, PlannedExtension, Tournament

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

    @property
    def unsaved(self) -> Tournament:
        """The tournament that the run will be, without its name and teams."""
        series = self.series
        return Tournament(course=series.course, series=series, night=self.day, **series.pattern)

    @property
    def late_until(self) -> datetime | None:
        hours = self.series.pattern.get("late_hours")
        return end_after(self.deadline, hours, self.series.course.zone)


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


class PlannedDeadline(NamedTuple):
    """A team's deadline for a future run, without (`own`) and with the late window."""

    run: FutureRun
    own: Deadline
    with_window: Deadline

    @classmethod
    def of(
        cls,
        run: FutureRun,
        extension: PlannedExtension | None,
        accommodations: Iterable[Accommodation],
    ) -> PlannedDeadline:
        grant = Grant()
        if extension:
            grant = Grant(extension.until, extension.is_penalised)
        common, end = CommonDeadline(run.deadline), run.late_until
        accommodation = accommodated(run.deadline, accommodations, run.series.course.zone)
        own = team_deadline(common, grant, accommodation, None)
        if end and own.closes_before(end):
            return cls(run, own, team_deadline(common, grant, accommodation, Window(end)))
        return cls(run, own, own)


def planned_deadlines(course: Course, team: int | None) -> list[PlannedDeadline]:
    """Return the deadlines of a team, or of a visitor without a team."""
    accommodations = accommodations_by_team(course.pk).get(team, []) if team else []
    extensions = {
        (one.series_id, one.day): one for one in PlannedExtension.objects.filter(team=team or 0)
    }
    return [
        PlannedDeadline.of(run, extensions.get((run.series.pk, run.day)), accommodations)
        for run in future_runs(course)
        if not run.series.teams or team in run.series.teams
    ]
