"""A marking scheme and its parts. Baselines are given by their team IDs."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Set
from dataclasses import dataclass, field, replace
from decimal import Decimal
from enum import StrEnum
from fractions import Fraction
from functools import cached_property
from typing import NamedTuple

from tournament.core.exact_numbers import exact, to_hundredths, to_places
from tournament.domain.tournaments.formats import DRAW_POINTS, WIN_POINTS

ZERO, ONE, HUNDRED = Decimal(0), Decimal(1), Decimal(100)
LAST = Decimal("Infinity")
"""The threshold for the last rank, whatever the number of teams."""
MAX_PARTS, MAX_ROWS, MAX_MARKS, MAX_MAXIMUM = 15, 20, 1000, 9999
MAX_BEST_RUNS = 100

Names = Mapping[int, str]
"""The names of baselines, by team ID."""


class Measure(StrEnum):
    BASELINES = "best-baseline"
    MATCHES = "matches"
    OPPONENTS = "opponents"
    POINTS = "tournament-points"
    RANK = "rank"
    PARTICIPATION = "participation"
    BASELINES_BEATEN = "baselines-beaten"  # only stored schemes have it


class Against(StrEnum):
    BASELINES = "baselines"
    TEAMS = "teams"
    ALL = "all"


SHARES = (Measure.MATCHES, Measure.OPPONENTS)
WITH_TABLE = (*SHARES, Measure.POINTS, Measure.RANK)
BY_BEATING = (Measure.BASELINES, Measure.BASELINES_BEATEN)


class Row(NamedTuple):
    """The marks for a result of `at` or better. `at` is a rank or a percentage."""

    at: Decimal
    marks: Decimal


class Condition(NamedTuple):
    """The least percentage of its matches that a team must win against a baseline."""

    baseline: int
    win_rate: Decimal


@dataclass(frozen=True)
class Part:
    """One part of a grade: a table that converts a measure, such as the rank, into marks.

    With `has_lines`, marks are interpolated between rows. A share of points counts only the results
    against the baseline in `baselines` or, if that is empty, the kind of opponent in `against`.
    `Measure.BASELINES` has one row for each of its `baselines`.

    Only a migration sets `is_converted`, for marks that were stored as in release 0.12.0. Such a
    part keeps that release's rounding and explanation, so that no released grade is out of date.
    """

    measure: Measure
    rows: tuple[Row, ...] = ()
    has_lines: bool = False
    against: Against = Against.BASELINES
    baselines: tuple[int, ...] = ()
    win: Decimal = Decimal(WIN_POINTS)
    draw: Decimal = Decimal(DRAW_POINTS)
    win_rate: Decimal = ZERO  # that beats an opponent
    condition: Condition | None = None
    is_extra_credit: bool = False
    is_converted: bool = field(default=False, compare=False)

    @property
    def most(self) -> Decimal:
        return max((row.marks for row in self.rows), default=ZERO)

    @property
    def is_proportional(self) -> bool:
        return self.has_lines and self.rows == in_proportion(self.measure, self.most).rows

    @property
    def baseline_marks(self) -> dict[int, Decimal]:
        return {team: row.marks for team, row in zip(self.baselines, self.rows, strict=True)}

    @property
    def named_baselines(self) -> tuple[int, ...]:
        return (*self.baselines, *(self.condition[:1] if self.condition else ()))

    @property
    def needs(self) -> list[tuple[int, ...]]:
        """Groups of baselines, of each of which one must play, or nobody can earn any of its marks.

        An empty group accepts any baseline.
        """
        is_against_any = self.measure in SHARES and self.against is Against.BASELINES
        own = [self.baselines] if self.baselines or is_against_any else []
        return own + ([self.condition[:1]] if self.condition else [])

    def lacks(self, playing: Set[int]) -> list[tuple[int, ...]]:
        """Return the groups of baselines without which some of its marks are out of reach.

        Unlike in `needs`, a baseline that has its own marks is a group by itself.
        """
        groups = self.needs
        if self.measure is Measure.BASELINES:
            groups = [(team,) for teams in groups for team in teams]
        return [teams for teams in groups if playing.isdisjoint(teams or playing)]

    def scaled_to(self, most: Decimal) -> Part:
        factor = Fraction(exact(most), exact(self.most))
        rows = (Row(at, to_hundredths(exact(marks) * factor)) for at, marks in self.rows)
        return replace(self, rows=tuple(rows), is_converted=False)

    def with_baselines(self, new_ids: Mapping[int, int]) -> Part | None:
        """Return a copy of the part with its baseline IDs replaced according to `new_ids`.

        Returns None if the part needs a baseline that is missing from `new_ids`.
        """
        kept = tuple(new_ids[team] for team in self.baselines if team in new_ids)
        condition, rows = self.condition, self.rows
        if (self.baselines and not kept) or (condition and condition.baseline not in new_ids):
            return None
        if self.measure is Measure.BASELINES:
            worth = self.baseline_marks.items()
            rows = best_baseline({new_ids[old]: n for old, n in worth if old in new_ids}).rows
        condition = condition and condition._replace(baseline=new_ids[condition.baseline])
        return replace(self, baselines=kept, rows=rows, condition=condition)


@dataclass(frozen=True)
class Scheme:
    """A marking scheme: a set of parts whose marks add up to a grade.

    If `maximum` is None, the maximum is the sum of the parts' marks without extra credit.
    `confidence` is the statistical confidence, in percent, needed to count a baseline as beaten. If
    it is None, winning the pairings is enough. `is_exact` is set for runs that started before
    release 0.18, whose percentages are compared with thresholds unrounded.
    """

    parts: tuple[Part, ...] = ()
    maximum: Decimal | None = None
    confidence: int | None = None
    is_exact: bool = False

    @cached_property
    def reachable(self) -> Decimal:
        """The most marks that results can give, without extra credit."""
        return sum((part.most for part in self.parts if not part.is_extra_credit), ZERO)

    @property
    def most(self) -> Decimal:
        return self.maximum or self.reachable

    @property
    def named_baselines(self) -> list[int]:
        return list(dict.fromkeys(team for part in self.parts for team in part.named_baselines))

    def lacks(self, playing: Set[int]) -> set[tuple[int, ...]]:
        """Return the groups of baselines that any of its parts lacks. See `Part.lacks`."""
        return {teams for part in self.parts for teams in part.lacks(playing)}

    def reaches(self, percent: Fraction, threshold: Decimal) -> bool:
        """Return True if `percent`, rounded to the threshold's decimals, reaches it.

        Two thirds thus reach 66.67 and 66.7. A whole threshold is exact: 49.5% does not reach 50.
        """
        places = -int(threshold.normalize().as_tuple().exponent)
        if places > 0 and not self.is_exact:
            return to_places(percent, places) >= threshold
        return percent >= exact(threshold)

    def has_parts_of(self, other: Scheme) -> bool:
        """Return True if equal results earn equal marks in both, whatever the parts' order."""
        return Counter(self.parts) == Counter(other.parts)

    def scaled_to(self, reachable: Decimal) -> Scheme:
        """Scale the parts to add up to `reachable`. The largest absorbs the rounding error."""
        factor = Fraction(exact(reachable), exact(self.reachable))
        marks = [to_hundredths(exact(part.most) * factor) for part in self.parts]
        regular = [at for at, part in enumerate(self.parts) if not part.is_extra_credit]
        marks[max(regular, key=marks.__getitem__)] += reachable - sum(marks[at] for at in regular)
        return replace(self, parts=tuple(map(Part.scaled_to, self.parts, marks)))

    def part(self, measure: Measure) -> Part | None:
        return next((part for part in self.parts if part.measure is measure), None)


def table(measure: Measure, rows: Iterable[Row]) -> tuple[Row, ...]:
    """Return a part's table rows, reversed if they were given with falling thresholds."""
    found = tuple(rows)
    is_reversed = measure in WITH_TABLE and found == tuple(sorted(found, reverse=True))
    return found[::-1] if is_reversed else found


def in_proportion(measure: Measure, marks: Decimal) -> Part:
    """Return a part that rises evenly from nothing for the worst result to `marks` for the best."""
    if measure is Measure.PARTICIPATION:
        return Part(measure, (Row(LAST, marks),))
    if measure is Measure.RANK:
        return Part(measure, (Row(ONE, marks), Row(LAST, ZERO)), has_lines=True)
    return Part(measure, (Row(ZERO, ZERO), Row(HUNDRED, marks)), has_lines=True)


def best_baseline(marks: Mapping[int, Decimal]) -> Part:
    """Return a part that awards the marks of the best baseline beaten. `marks` is by team ID."""
    teams = sorted(marks, key=marks.__getitem__)
    rows = tuple(Row(Decimal(step), marks[team]) for step, team in enumerate(teams, 1))
    return Part(Measure.BASELINES, rows, baselines=tuple(teams))
