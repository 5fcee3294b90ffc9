"""Match statistics, represented as sums that can be stored, added and subtracted."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import astuple, dataclass, field, fields
from operator import add, sub
from typing import Any

from django.db.models import BigIntegerField, Count, F, Q, Sum
from django.db.models.functions import Abs, Cast, Round

from tournament.domain.courses.models import AnyCourse, key_of
from tournament.domain.tournaments.models import Fault, Match, Tournament, Winner
from tournament.domain.tournaments.visibility import UNSETTLED, visible_jobs_of
from tournament.results.standings.models import SiteTotals, TournamentTotals


@dataclass(frozen=True)
class MatchSums:
    """Sums over a set of matches.

    `red`, `blue` and `drawn` count the outcomes. `difference` is the sum of the absolute scores,
    and `milliseconds` is the total playing time.
    """

    matches: int = 0
    red: int = 0
    blue: int = 0
    drawn: int = 0
    difference: int = 0
    moves: int = 0
    milliseconds: int = 0

    @property
    def margin(self) -> float:
        """The average absolute score per match, or 0 if no matches were played."""
        return self.difference / self.matches if self.matches else 0.0

    @property
    def average_moves(self) -> float:
        return self.moves / self.matches if self.matches else 0.0

    @property
    def seconds(self) -> float:
        return self.milliseconds / 1000

    @property
    def average_seconds(self) -> float:
        return self.seconds / self.matches if self.matches else 0.0

    def __add__(self, other: MatchSums) -> MatchSums:
        return MatchSums(*map(add, astuple(self), astuple(other)))

    def __sub__(self, other: MatchSums) -> MatchSums:
        return MatchSums(*map(sub, astuple(self), astuple(other)))


@dataclass(frozen=True)
class Statistics:
    """Match sums by layout, match counts by type of ending, and fault counts by kind."""

    layouts: dict[str, MatchSums] = field(default_factory=dict)
    ends: dict[str, int] = field(default_factory=dict)
    faults: dict[str, int] = field(default_factory=dict)

    @property
    def total(self) -> MatchSums:
        return sum(self.layouts.values(), MatchSums())

    def __add__(self, other: Statistics) -> Statistics:
        names = {**self.layouts, **other.layouts}
        return Statistics(
            {name: self._on(name) + other._on(name) for name in names},
            dict(Counter(self.ends) + Counter(other.ends)),
            dict(Counter(self.faults) + Counter(other.faults)),
        )

    def __sub__(self, other: Statistics) -> Statistics:
        left = {name: self._on(name) - other._on(name) for name in self.layouts}
        return Statistics(
            {name: sums for name, sums in left.items() if sums.matches},
            dict(Counter(self.ends) - Counter(other.ends)),
            dict(Counter(self.faults) - Counter(other.faults)),
        )

    def _on(self, layout: str) -> MatchSums:
        return self.layouts.get(layout, MatchSums())

    def document(self) -> dict[str, Any]:
        """Serialise the statistics for a JSON field. `Statistics.of()` reverses this."""
        layouts = {name: astuple(sums) for name, sums in self.layouts.items()}
        return {"layouts": layouts, "ends": self.ends, "faults": self.faults}

    @classmethod
    def of(cls, document: Mapping[str, Any]) -> Statistics:
        layouts = {name: MatchSums(*sums) for name, sums in document.get("layouts", {}).items()}
        return cls(layouts, document.get("ends", {}), document.get("faults", {}))


def statistics(tournament: Tournament | None = None, *, course: AnyCourse) -> Statistics:
    """Return the match statistics of `tournament`, or of the whole `course` if it is None."""
    if tournament is None:
        live = Tournament.objects.filter(UNSETTLED, course=course)
        finished = SiteTotals.row().statistics.get(str(key_of(course)), {})
        return Statistics.of(finished) + count_matches(*live)
    stored = TournamentTotals.objects.filter(tournament=tournament).first()
    if stored is not None:
        return Statistics.of(stored.statistics)
    return count_matches(tournament)


def count_matches(*tournaments: Tournament) -> Statistics:
    """Compute statistics from the visible matches of the given tournaments."""
    done = Match.objects.filter(visible_jobs_of(*tournaments, prefix="job__")).order_by()
    names = [each.name for each in fields(MatchSums)]
    layouts = done.values("layout_name").annotate(**_SUMS).values_list("layout_name", *_SUMS)
    ends = done.values_list("end").annotate(number=Count("pk"))
    faults = Fault.objects.filter(entry__tournament__in=tournaments).order_by().values_list("kind")
    if any(one.cutoff for one in tournaments):
        faults = faults.filter(match__in=done)
    return Statistics(
        {name: MatchSums(**dict(zip(names, sums, strict=True))) for name, *sums in layouts},
        dict(ends),
        dict(faults.annotate(number=Count("pk"))),
    )


# One aggregate per field of `MatchSums`, in the same order. Names that would clash with a model
# field are changed.
_SUMS: dict[str, Any] = {
    "number": Count("pk"),
    "red": Count("pk", filter=Q(winner=Winner.RED)),
    "blue": Count("pk", filter=Q(winner=Winner.BLUE)),
    "drawn": Count("pk", filter=Q(winner=Winner.DRAW)),
    "difference": Sum(Abs("score")),
    "all_moves": Sum("moves"),
    # Whole milliseconds, so that subtraction leaves no rounding error.
    "time": Sum(Cast(Round(F("seconds") * 1000), BigIntegerField())),
}
