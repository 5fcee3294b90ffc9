"""The rule for which runs a grading covers, as a function and as a filter.

No other module compares a run's date with a grading's days. The rule does not depend on a run's
state, so it also works for runs that are yet to be created. `Grading` belongs to a higher layer, so
`Season` finds it through Django's registry.
"""

from __future__ import annotations

from collections.abc import Sequence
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
        gradings = (
            apps.get_model("grades.Grading").objects.filter(cls.grading_filter(series)).order_by()
        )
        return cls(series, list(map(Scope._make, gradings.values_list(*Scope._fields))))

    def counts(self, run: RunKey) -> bool:
        """Return True if a run counts towards the season's ranking, which can seed a final.

        If the series has a grading, only graded runs count. Otherwise all runs count.
        """
        is_graded = any(scope.series == self.series for scope in self.scopes)
        return not is_graded or any(grades(scope, run) for scope in self.scopes)
