"""A team's deadlines for the runs of a series whose tournaments do not exist yet."""

from __future__ import annotations

from datetime import datetime
from typing import NamedTuple

from tournament.domain.courses.models import Course
from tournament.domain.tournaments.extra_time import accommodated, accommodations_by_team
from tournament.domain.tournaments.models import PlannedExtension

from .run_extensions import FutureRun, future_runs


class PlannedDeadline(NamedTuple):
    run: FutureRun
    extension: PlannedExtension | None
    accommodated_until: datetime | None

    @property
    def closes(self) -> datetime:
        """The team's deadline, including any extension and accommodation."""
        extended_until = self.extension.until if self.extension else None
        return max(filter(None, (self.run.deadline, extended_until, self.accommodated_until)))


def planned_deadlines(course: Course, team: int | None) -> list[PlannedDeadline]:
    """Return the deadlines of a team, or of a visitor without a team."""
    accommodations = accommodations_by_team(course.pk).get(team, []) if team else []
    extensions = {
        (one.series_id, one.day): one for one in PlannedExtension.objects.filter(team=team or 0)
    }
    return [
        PlannedDeadline(
            run,
            extensions.get((run.series.pk, run.day)),
            accommodated(run.deadline, accommodations),
        )
        for run in future_runs(course)
        if not run.series.teams or team in run.series.teams
    ]
