"""The rule for which runs a column of the gradebook grades, as a function and as a filter.

No other module compares a run's date with a column's graded days. The rule does not depend on a
run's state, so it also answers for runs that are yet to be created.

Columns belong to a higher layer, so `Season` finds them through Django's registry.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, timedelta
from typing import NamedTuple

from django.apps import apps
from django.db.models import Q

from tournament.domain.tournaments.models import Tournament


class RunKey(NamedTuple):
    """A tournament's ID, which a future run lacks, and its series' ID and date, if it repeats."""

    tournament: int | None = None
    series: int | None = None
    day: date | None = None

    @classmethod
    def of(cls, run: Tournament) -> RunKey:
        return cls(run.pk, run.series_id, run.night)


class Scope(NamedTuple):
    """The ID of the tournament or series that a column belongs to, and its graded days."""

    tournament: int | None = None
    series: int | None = None
    first_day: date | None = None
    last_day: date | None = None

    @property
    def day_after(self) -> date | None:
        """The first graded day of a column that follows this one, unless this one has no end."""
        last = self.last_day or date.max
        return None if last == date.max else last + timedelta(days=1)


def grades(scope: Scope, run: RunKey) -> bool:
    if scope.series is None or run.day is None:
        return scope.tournament is not None and scope.tournament == run.tournament
    first, last = scope.first_day or date.min, scope.last_day or date.max
    return scope.series == run.series and first <= run.day <= last


def graded_by(scope: Scope) -> Q:
    """Return the filter for `grades`, on tournaments."""
    if scope.series is None:
        return Q(pk=scope.tournament or 0)
    days = scope.first_day or date.min, scope.last_day or date.max
    return Q(series=scope.series, night__range=days)


class Season(NamedTuple):
    """A series' ID, and the scopes of its columns and of those of its single runs."""

    series: int
    scopes: Sequence[Scope]

    @staticmethod
    def columns(series: int) -> Q:
        """Return the filter for the columns whose scopes a season has."""
        return Q(series=series) | Q(tournament__series=series)

    @classmethod
    def load(cls, series: int) -> Season:
        columns = apps.get_model("grades.Grading").objects.filter(cls.columns(series)).order_by()
        return cls(series, list(map(Scope._make, columns.values_list(*Scope._fields))))

    def counts(self, run: RunKey) -> bool:
        """Return True if a run counts for the season's order, and so for a final's seeds.

        These are the graded runs. In a series without a column of its own, all runs count.
        """
        is_graded = any(scope.series == self.series for scope in self.scopes)
        return not is_graded or any(grades(scope, run) for scope in self.scopes)
