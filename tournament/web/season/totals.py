"""The season table's last column: a team's grade so far, or its average rank."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from decimal import Decimal
from functools import cached_property
from itertools import chain
from typing import NamedTuple, cast

from django.urls import reverse

from pacman_engine.match.text import ordinal
from tournament.classroom.grades.basis import Basis
from tournament.classroom.grades.comparison.overview import Overview
from tournament.classroom.grades.gradebook.cells import Cell
from tournament.classroom.marks.text import plain
from tournament.domain.courses.models import Enrolment
from tournament.domain.tournaments.models import Entry, Tournament
from tournament.domain.tournaments.states import ABSENT_STATES
from tournament.results.standings.season import average_ranks

from .cells import NONE

COUNTED_RULE = (
    "A grade is the average of the best runs, where a missed run is worth 0. The others are struck"
    " out. Hidden runs count once they are released."
)
_NO_BASIS = Basis({}, 1)


class Total(NamedTuple):
    """The last cell of a season table row. `change` is "up" or "down" if a release would move it.

    `note` says why the total is not the average of the runs, for example "override".
    """

    text: str = NONE
    change: str = ""
    note: str = ""
    grade: Decimal | None = None


class Line(NamedTuple):
    """A team's or student's total, with the IDs of the `counted` runs and the `marks` by run ID."""

    total: Total = Total()
    url: str = ""
    counted: Collection[int] = ()
    marks: Mapping[int, Decimal] = {}
    person: Enrolment | None = None


class RankTotals:
    """The teams' average ranks. `order` maps team IDs to a sort key, lowest best."""

    heading, note, has_decimals = "Average", "rank", False

    def __init__(self, counted: Sequence[Tournament]) -> None:
        self.order = {team: float(rank) for team, rank in average_ranks(counted).items()}
        last = ordinal(len(self.order))
        self.rule = (
            f"In the average rank, a missed run counts as last place ({last})."
            if self.order
            else ""
        )

    def lines(self, teams: Collection[int]) -> dict[int, list[Line]]:
        return {one: [Line(Total(f"{self.order[one]:.1f}"))] for one in self.order.keys() & teams}


class GradeTotals:
    """The teams' grades so far, taken from those of their current members."""

    heading = "Grade"

    def __init__(self, overview: Overview, *, is_current: bool) -> None:
        self._grading = grading = overview.grading
        self.note = "so far" if overview.is_provisional else f"of {plain(grading.most)}"
        self._most = grading.most
        self._cells, self._members = overview.cells, defaultdict(list)
        enrolled = Enrolment.objects.filter(course=grading.course_id)
        placed = enrolled.filter(user__memberships__course=grading.course_id)
        teams = list(placed.values_list("pk", "user__memberships__team")) if is_current else []
        self._with_members = {team for _, team in teams} if is_current else None
        for person, team in teams:
            if (cell := self._cells.get(person)) and cell.latest:
                self._members[team].append(person)
        self.order = {
            team: -max(float(self._latest(one).value) for one in people)
            for team, people in self._members.items()
        }
        self.rule = COUNTED_RULE if self.order else ""
        people = chain(*self._members.values())
        self.has_decimals = any(self._latest(one).value % 1 for one in people)

    def lines(self, teams: Collection[int]) -> dict[int, list[Line]]:
        """Return by team ID the team's line, then a line for each member with a different grade.

        The team's grade is that of a member who played all and only its runs, so it fits its marks.
        """
        members = {team: self._members[team] for team in self._members.keys() & teams}
        stored = self._grading.calculated.filter(person__in=list(chain(*members.values())))
        texts = dict(stored.exclude(basis="").values_list("person", "basis"))
        distinct = {text: Basis.loads(text) for text in set(texts.values())}
        bases = defaultdict(lambda: _NO_BASIS, {one: distinct[texts[one]] for one in texts})
        runs = {run for basis in distinct.values() for run in basis.runs}
        entered = Entry.objects.filter(team__in=members, tournament__in=runs)
        entries = defaultdict(set)
        for team, entry in entered.exclude(state__in=ABSENT_STATES).values_list("team", "pk"):
            entries[team].add(entry)
        dissolved = () if self._with_members is None else {*teams} - self._with_members
        found = {team: [Line(Total(note="no members"))] for team in dissolved}
        others = dict[int, int]()
        for team, people in members.items():
            typical = [
                one
                for one in people
                if one not in texts or _entries_of(bases[one]) == entries[team]
            ]
            first = min(typical, key=lambda one: bool(self._total(one).note), default=None)
            own = self._line(first, bases[first]) if first else Line(Total(note="by student"))
            found[team] = [own._replace(url=self._urls[0].format(team))]
            others |= {one: team for one in people if self._total(one).text != own.total.text}
        for one in Enrolment.objects.filter(pk__in=others).select_related("user"):
            line = self._line(one.pk, bases[one.pk])
            found[others[one.pk]].append(
                line._replace(url=self._urls[1].format(one.pk), person=one)
            )
        return found

    @cached_property
    def _urls(self) -> list[str]:
        names = ("grades:team_override", "grades:override")
        return [
            reverse(one, args=[self._grading.pk, 0]).removesuffix("0/") + "{}/" for one in names
        ]

    def _latest(self, person: int) -> Cell:
        return cast(Cell, self._cells[person].latest)

    def _line(self, person: int, basis: Basis) -> Line:
        played = basis.played(self._most)
        return Line(self._total(person), "", basis.counted(played), played)

    def _total(self, person: int) -> Total:
        old, new, change = self._cells[person], self._latest(person), ""
        if new.is_excused:
            return Total("Excused", note="by staff")
        if new is not old and new.most == old.most and not old.is_excused:
            change = "up" if new.value > old.value else "down"
        note = "override" if new.is_overridden else "kept" if old.is_kept else ""
        return Total(f"{new.value:.2f}", change, note, new.value)


def _entries_of(basis: Basis) -> set[int]:
    return {one.entry for one in basis.runs.values() if one.entry}
