"""Preview of the tournaments and gradings that the next course would copy. Nothing is saved."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass, replace
from datetime import date
from zoneinfo import ZoneInfo

from tournament.classroom.grades.models import Grading
from tournament.classroom.release import Source
from tournament.classroom.series.models import Series
from tournament.classroom.teams.baselines import inheritable
from tournament.core.digests import repr_digest
from tournament.core.errors import Refusal
from tournament.domain.courses.models import Course
from tournament.domain.games.comparison import GameFields
from tournament.domain.games.selectors import game_of
from tournament.domain.tournaments.states import TournamentState

from .columns import ColumnCopy, copy_column, copy_league_column
from .dates import Shift, weeks_until
from .tournaments import (
    NextTerm,
    TournamentCopy,
    copy_series,
    copy_tournament,
    first_date,
    key_of,
    seed_key,
)


class FirstDayNeeded(Refusal):
    """Raised when a plan with dates is copied without the first day of the new term."""


@dataclass(frozen=True)
class TermPlan:
    """The tournaments and gradings that a new course would copy from the course `former`.

    `began` is their first date in `former`. `baselines` maps copied baselines' IDs to their names.
    `columns` are gradings without a tournament, and `dropped` those whose tournament is not copied.
    """

    former: Course
    began: date | None
    shift: Shift
    baselines: dict[int, str]
    tournaments: list[TournamentCopy]
    left_out: list[Source]
    columns: list[ColumnCopy]
    dropped: list[Grading]

    @property
    def problems(self) -> list[str]:
        return [f"{one.source}: {text}" for one in self.tournaments for text in one.problems]

    @property
    def copied_columns(self) -> list[ColumnCopy]:
        attached = (column for one in self.tournaments for column in one.columns)
        return [one for one in (*attached, *self.columns) if one.is_copied]

    @property
    def digest(self) -> str:
        """A hash that changes with everything that would be created."""
        copies = [one.digest_values for one in self.tournaments]
        columns = [one.digest_values for one in self.columns]
        values = (self.former.pk, self.shift.new_zone.key, self.baselines, copies, columns)
        return repr_digest(values)


def has_plan(course: Course) -> bool:
    return bool(_sources(course)) or course.gradings.filter(tournament=None, series=None).exists()


def preview_plan(
    former: Course,
    *,
    first_day: date | None,
    zone: ZoneInfo | None = None,
    holidays: Collection[date] = (),
    leave_out: Collection[str] = (),
) -> TermPlan:
    """Return the plan, moved so that its first date is in the week that starts on `first_day`.

    `zone` is the new course's time zone. `leave_out` has the keys (see `key_of`) of the tournaments
    not to copy. Raises FirstDayNeeded.
    """
    shift, found = Shift(0, former.zone, zone or former.zone), _sources(former)
    starts = {one: first_date(one, shift) for one in found if key_of(one) not in leave_out}
    sources = sorted(starts, key=lambda one: starts[one] or date.max)
    if began := min(filter(None, starts.values()), default=None):
        if first_day is None:
            raise FirstDayNeeded(f"Enter the new first day. The plan began on {began:%-d %B %Y}.")
        shift = replace(shift, weeks=weeks_until(began, first_day))
    baselines = {agent.team_id: agent.team.name for agent in inheritable(former)}
    term = NextTerm(
        shift=shift,
        holidays=set(holidays),
        game=GameFields.of(game_of(former)),
        retired_layouts=set(former.layouts.filter(retired=True).values_list("name", flat=True)),
        baselines=baselines,
        tournaments=set(map(seed_key, sources)),
    )
    copies = {
        one: copy_series(one, term) if isinstance(one, Series) else copy_tournament(one, term)
        for one in sources
    }
    columns, dropped = [], []
    for grading in former.gradings.select_related("course", "series", "tournament__series"):
        source = _source_of(grading)
        if source is None:
            columns.append(copy_column(grading, baselines))
        elif (copy := copies.get(source)) is None:
            dropped.append(grading)
        elif isinstance(source, Series):
            copy.columns.append(copy_league_column(grading, baselines, shift, copy.runs))
        else:
            copy.columns.append(copy_column(grading, baselines))
    left_out = [one for one in found if one not in copies]
    return TermPlan(former, began, shift, baselines, [*copies.values()], left_out, columns, dropped)


def _sources(course: Course) -> list[Source]:
    single = course.tournaments.filter(series=None, incremental=False)
    return [
        *(series for series in course.series.all() if series.days),
        *single.exclude(state=TournamentState.CANCELLED).order_by("pk"),
    ]


def _source_of(grading: Grading) -> Source | None:
    tournament = grading.tournament
    return grading.series or (tournament and tournament.series) or tournament
