"""The rule for which runs a grading covers, as a function and as a filter.

No other module compares a run's date with a grading's days. The rule does not depend on a run's
state, so it also works for runs that are yet to be created. `Grading` belongs to a higher layer, so
`Season` finds it through Django's registry.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import date, timedelta
from typing import NamedTuple

from django.apps import apps
from django.db.models import Q

from tournament.domain.tournaments.models import Tournament


class RunKey(NamedTuple):
    """The identity of a run of a series, or of a standalone tournament.

    `tournament` is None for a run not yet created. A standalone one has no `series` or `day`.
    """

    tournament: int | None = None
    series: int | None = None
    day: date | None = None

    @classmethod
    def of(cls, run: Tournament) -> RunKey:
        return cls(run.pk, run.series_id, run.night)


class Scope(NamedTuple):
    """The runs that a grading covers: one tournament, or a series within a range of days."""

    tournament: int | None = None
    series: int | None = None
    first_day: date | None = None
    last_day: date | None = None

    @property
    def day_after(self) -> date | None:
        """The day after the last graded day, or None if the range has no end."""
        last = self.last_day or date.max
        return None if last == date.max else last + timedelta(days=1)


def grades(scope: Scope, run: RunKey) -> bool:
    if scope.series is None or run.day is None:
        return scope.tournament is not None and scope.tournament == run.tournament
    first, last = scope.first_day or date.min, scope.last_day or date.max
    return scope.series == run.series and first <= run.day <= last


def days_following(scope: Scope, moves: Mapping[date, date]) -> dict[str, date]:
    """Return the graded days that must change, so that `scope` keeps its runs when they move.

    `moves` has the old and the new day of every run. If a run passes another, no range may fit.
    Then, as when nothing needs to change, the result is empty.
    """

    def covers(own: Scope, day: date) -> bool:
        return grades(own, RunKey(None, scope.series, day))

    kept = [new for old, new in moves.items() if covers(scope, old)]
    ends = {"first_day": min(kept, default=None), "last_day": max(kept, default=None)}
    for names in ((), ("first_day",), ("last_day",), tuple(ends)):
        changes = {name: day for name in names if (day := ends[name]) and getattr(scope, name)}
        moved = scope._replace(**changes)  # type: ignore[arg-type]
        if all(covers(moved, new) == covers(scope, old) for old, new in moves.items()):
            return changes
    return {}


def graded_by(scope: Scope) -> Q:
    """Return a filter for the tournaments that `scope` covers."""
    if scope.series is None:
        return Q(pk=scope.tournament or 0)
    days = scope.first_day or date.min, scope.last_day or date.max
    return Q(series=scope.series, night__range=days)


class Season(NamedTuple):
    """A series' ID, and the `Scope` of each grading of the series or of one of its runs."""

    series: int
    scopes: Sequence[Scope]

    @staticmethod
    def grading_filter(series: int) -> Q:
        """Return a filter for the gradings of a series and of its single runs."""
        return Q(series=series) | Q(tournament__series=series)

    @classmethod
    def load(cls, series: int) -> Season:
        return cls(series, _scopes(cls.grading_filter(series)))

    def counts(self, run: RunKey) -> bool:
        """Return True if a run counts towards the season's ranking, which can seed a final.

        If the series has a grading, only graded runs count. Otherwise all runs count.
        """
        is_graded = any(scope.series == self.series for scope in self.scopes)
        return not is_graded or any(grades(scope, run) for scope in self.scopes)


class Columns(NamedTuple):
    """The `Scope` of each of a course's gradings."""

    scopes: Sequence[Scope]

    @classmethod
    def load(cls, course: int) -> Columns:
        return cls(_scopes(Q(course=course)))

    def grade(self, run: RunKey) -> bool:
        return any(grades(scope, run) for scope in self.scopes)

    def season(self, series: int | None) -> Season:
        """Return the season of a series. Without one, every tournament counts."""
        return Season(series or 0, self.scopes)


def _scopes(found: Q) -> list[Scope]:
    gradings = apps.get_model("grades.Grading").objects.filter(found).order_by()
    return list(map(Scope._make, gradings.values_list(*Scope._fields)))


def is_graded(run: Tournament) -> bool:
    return Columns.load(run.course_id).grade(RunKey.of(run))
