"""The runs of a series whose tournaments do not exist yet, and the teams' deadlines for them."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import date, datetime
from typing import NamedTuple

from tournament.domain.courses.models import Course
from tournament.domain.tournaments.extra_time import accommodated, accommodations_by_team
from tournament.domain.tournaments.late_window import end_after
from tournament.domain.tournaments.models import Accommodation, PlannedExtension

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
    run: FutureRun
    extension: PlannedExtension | None
    accommodated_until: datetime | None

    @classmethod
    def of(
        cls,
        run: FutureRun,
        extension: PlannedExtension | None,
        accommodations: Iterable[Accommodation],
    ) -> PlannedDeadline:
        zone = run.series.course.zone
        return cls(run, extension, accommodated(run.deadline, accommodations, zone))

    @property
    def closes(self) -> datetime:
        """The team's deadline, including any extension and accommodation."""
        extended_until = self.extension.until if self.extension else None
        return max(filter(None, (self.run.deadline, extended_until, self.accommodated_until)))

    @property
    def penalty_after(self) -> datetime | None:
        """The deadline after which the late penalty applies, or None if it never does."""
        free = self.accommodated_until or self.run.deadline
        is_penalised = self.extension and self.extension.is_penalised
        return free if is_penalised and free < self.closes else None

    @property
    def is_late_window(self) -> bool:
        """True if the late window ends after the team's own deadline."""
        end = self.run.late_until
        return end is not None and end > self.closes

    def with_window(self) -> tuple[datetime, datetime | None]:
        """Return `closes` and `penalty_after` for a team that may use the late window."""
        end = self.run.late_until
        if end and self.is_late_window:
            return end, self.penalty_after or self.closes
        return self.closes, self.penalty_after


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
