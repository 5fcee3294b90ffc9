"""What all those matches say together, as sums that can be kept, added and taken away again."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import astuple, dataclass, field, fields
from operator import add, sub
from typing import Any

from django.db.models import BigIntegerField, Count, F, Q, Sum
from django.db.models.functions import Abs, Cast, Round

from tournament.domain.courses.models import FIRST, AnyCourse, key_of
from tournament.domain.tournaments.models import Fault, Match, Tournament, Winner
from tournament.domain.tournaments.visibility import shown_of, unsettled
from tournament.results.standings.models import SiteTotals, TournamentTotals


@dataclass(frozen=True)
class Sums:
    """Sums over matches; `difference` has no sign, `milliseconds` are those of playing."""

    matches: int = 0
    red: int = 0
    blue: int = 0
    drawn: int = 0
    difference: int = 0
    moves: int = 0
    milliseconds: int = 0

    @property
    def margin(self) -> float:
        """By how much the sides were apart in a match; 0 when nothing was played."""
        return self.difference / self.matches if self.matches else 0.0

    @property
    def average_moves(self) -> float:
        return self.moves / self.matches if self.matches else 0.0

    @property
    def seconds(self) -> float:
        """What all of them took together."""
        return self.milliseconds / 1000

    @property
    def average_seconds(self) -> float:
        return self.seconds / self.matches if self.matches else 0.0

    def __add__(self, other: Sums) -> Sums:
        return Sums(*map(add, astuple(self), astuple(other)))

    def __sub__(self, other: Sums) -> Sums:
        return Sums(*map(sub, astuple(self), astuple(other)))


@dataclass(frozen=True)
class Statistics:
    """Matches by layout, by how they ended, and the faults in them by kind."""

    layouts: dict[str, Sums] = field(default_factory=dict)
    ends: dict[str, int] = field(default_factory=dict)
    faults: dict[str, int] = field(default_factory=dict)

    @property
    def total(self) -> Sums:
        return sum(self.layouts.values(), Sums())

    def __add__(self, other: Statistics) -> Statistics:
        names = {**self.layouts, **other.layouts}
        return Statistics(
            {name: self._on(name) + other._on(name) for name in names},
            dict(Counter(self.ends) + Counter(other.ends)),
            dict(Counter(self.faults) + Counter(other.faults)),
        )

    def __sub__(self, other: Statistics) -> Statistics:
        """`other` must once have been added."""
        left = {name: self._on(name) - other._on(name) for name in self.layouts}
        return Statistics(
            {name: sums for name, sums in left.items() if sums.matches},
            dict(Counter(self.ends) - Counter(other.ends)),
            dict(Counter(self.faults) - Counter(other.faults)),
        )

    def _on(self, layout: str) -> Sums:
        return self.layouts.get(layout, Sums())

    def document(self) -> dict[str, Any]:
        """For a JSON field; `of` reads it."""
        layouts = {name: astuple(sums) for name, sums in self.layouts.items()}
        return {"layouts": layouts, "ends": self.ends, "faults": self.faults}

    @classmethod
    def of(cls, document: Mapping[str, Any]) -> Statistics:
        layouts = {name: Sums(*sums) for name, sums in document.get("layouts", {}).items()}
        return cls(layouts, document.get("ends", {}), document.get("faults", {}))


def statistics(tournament: Tournament | None = None, course: AnyCourse = FIRST) -> Statistics:
    """Over one tournament, or the live and finished ones of a course. Five queries at most."""
    if tournament is None:
        live = unsettled().filter(course=course)
        finished = SiteTotals.row().statistics.get(str(key_of(course)), {})
        return Statistics.of(finished) + count_matches(*live)
    kept = TournamentTotals.objects.filter(tournament=tournament).first()
    if kept is not None:
        return Statistics.of(kept.statistics)
    return count_matches(tournament)


def count_matches(*tournaments: Tournament) -> Statistics:
    """Adds up the matches of these tournaments as far as they show them. Three queries."""
    done = Match.objects.filter(shown_of(*tournaments, way="job__")).order_by()
    names = [each.name for each in fields(Sums)]
    layouts = done.values("layout_name").annotate(**_SUMS).values_list("layout_name", *_SUMS)
    ends = done.values_list("end").annotate(number=Count("pk"))
    faults = Fault.objects.filter(entry__tournament__in=tournaments).order_by().values_list("kind")
    if any(one.cutoff for one in tournaments):
        faults = faults.filter(match__in=done)
    return Statistics(
        {name: Sums(**dict(zip(names, sums, strict=True))) for name, *sums in layouts},
        dict(ends),
        dict(faults.annotate(number=Count("pk"))),
    )


# By the fields of Sums, in their order; a name of its own where the model has a field of that name.
_SUMS: dict[str, Any] = {
    "number": Count("pk"),
    "red": Count("pk", filter=Q(winner=Winner.RED)),
    "blue": Count("pk", filter=Q(winner=Winner.BLUE)),
    "drawn": Count("pk", filter=Q(winner=Winner.DRAW)),
    "difference": Sum(Abs("score")),
    "all_moves": Sum("moves"),
    # Whole numbers, so that what is taken away leaves nothing behind.
    "time": Sum(Cast(Round(F("seconds") * 1000), BigIntegerField())),
}
