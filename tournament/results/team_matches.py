"""Queries that select one team's tournament matches, and count them as the standings do."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

from django.db.models import Count, Exists, OuterRef, Q, QuerySet, TextChoices

from pacman_engine.layout import RANDOM_PREFIX
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.match_list import jobs_with_results
from tournament.domain.tournaments.models import Entry, Fault, Job, Match, Ruling, Side, Tournament
from tournament.domain.tournaments.states import STARTED_STATES
from tournament.results.standings.aggregates import COUNTED, COUNTS_FOR

RANDOM_MAZES = RANDOM_PREFIX
"""The `layout` that selects the mazes which were generated for single pairings."""
_SIDES = ("first", "second")


class Result(TextChoices):
    WON = "won", "Won"
    DRAWN = "drawn", "Drawn"
    LOST = "lost", "Lost"
    FORFEITED = "forfeited", "Forfeited"
    UNCOUNTED = "uncounted", "Not counted"


class MatchCounts(NamedTuple):
    """The numbers of selected matches. `replays` leaves out those that were pruned."""

    matches: int
    replays: int
    won: int
    drawn: int
    lost: int


class _OwnEntry(NamedTuple):
    """One of the team's entries, with its tournament's ID, state and layouts."""

    pk: int
    tournament: int
    state: str
    layouts: list[str]


@dataclass(frozen=True)
class TeamMatches:
    """A selection of the team's matches. A field that is empty does not restrict it.

    Only matches that count for the team are selected, unless `result` is `UNCOUNTED`, which selects
    all the others. The matches of a cancelled tournament count only if it is the `tournament`.
    `league` is the ID of a series, and `submission` is a version number.
    """

    team: Team
    tournament: Tournament | None = None
    league: int | None = None
    submission: int | None = None
    layout: str = ""
    colour: str = ""
    result: str = ""
    opponent: Team | None = None
    with_hidden: bool = False

    def newest_first(self) -> QuerySet[Match]:
        return self._matches().order_by("-job__finished_at", "-job_id", "number")

    def counts(self) -> MatchCounts:
        results = (Result.WON, Result.DRAWN, Result.LOST)
        found = self._matches().aggregate(
            matches=Count("pk"),
            replays=Count("pk", filter=Q(job__pruned_after_days=None)),
            **{one.value: Count("pk", filter=self._has_result(one)) for one in results},
        )
        return MatchCounts(**found)

    def opponents(self) -> set[int]:
        """Return the opponents' team IDs, including those of pairings that do not count."""
        pairs = self._jobs().order_by().values_list("first__team", "second__team").distinct()
        return {team for pair in pairs for team in pair} - {self.team.pk}

    def _matches(self) -> QuerySet[Match]:
        jobs = self._jobs()
        counts = Q(job__in=jobs.filter(self._job_counts()).values("pk"))
        counts &= ~Q(ruling=Ruling.ANNULLED)
        if self.result == Result.UNCOUNTED:
            found = Match.objects.filter(~counts, job__in=jobs.values("pk"))
        else:
            found = Match.objects.filter(counts, self._has_result(self.result))
        return found.filter(self._has_layout(), self._plays(self.colour) if self.colour else Q())

    @cached_property
    def _entries(self) -> list[_OwnEntry]:
        """The selected entries. As a subquery, they would be compiled a dozen times per query."""
        entries = Entry.objects.filter(
            Q(tournament=self.tournament) if self.tournament else Q(),
            Q(tournament__series=self.league) if self.league else Q(),
            team=self.team,
        )
        rows = entries.order_by().values_list(
            "pk", "tournament", "tournament__state", "tournament__layouts"
        )
        return [_OwnEntry(*row) for row in rows]

    def _jobs(self) -> QuerySet[Job]:
        own = self._as_side("first", "second") | self._as_side("second", "first")
        return jobs_with_results(own, with_hidden=self.with_hidden)

    def _is_own(self, path: str) -> Q:
        return Q(**{f"{path}__in": [one.pk for one in self._entries]})

    def _as_side(self, own: str, other: str) -> Q:
        """Return a filter for the selected jobs in which the team is `own`, "first" or "second"."""
        found = self._is_own(own)
        if self.opponent:
            found &= Q(**{f"{other}__team": self.opponent})
        if self.submission:
            current = {f"{own}_replaced": None, f"{own}__agent__version": self.submission}
            found &= Q(**current) | Q(**{f"{own}_replaced__agent__version": self.submission})
        return found

    def _job_counts(self) -> Q:
        # With this condition on the jobs, SQLite would scan the jobs of every tournament.
        entries = [
            one.pk for one in self._entries if self.tournament or one.state in STARTED_STATES
        ]
        first, second = (COUNTS_FOR[side] & Q(**{f"{side}__in": entries}) for side in _SIDES)
        return COUNTED & (first | second)

    def _plays(self, colour: str) -> Q:
        is_red = colour == Side.RED
        as_first = Q(self._is_own("job__first"), red_is_first=is_red)
        return as_first | Q(self._is_own("job__second"), red_is_first=not is_red)

    def _has_result(self, result: str) -> Q:
        """Return `rulings.result_for` as a filter."""
        match result:
            case Result.WON | Result.LOST:
                red, blue = Side.values if result == Result.WON else reversed(Side.values)
                return (self._plays(red) & _won_by(Side.RED)) | (
                    self._plays(blue) & _won_by(Side.BLUE)
                )
            case Result.DRAWN:
                return _won_by(Ruling.DRAW)
            case Result.FORFEITED:
                faults = Fault.objects.filter(match=OuterRef("pk"), entry__team=self.team)
                return Q(Exists(faults), ruling=Ruling.STANDS)
        return Q()

    def _has_layout(self) -> Q:
        if self.layout != RANDOM_MAZES:
            return Q(layout_name=self.layout) if self.layout else Q()
        by_layouts = defaultdict(list)
        for one in self._entries:
            by_layouts[frozenset(one.layouts)].append(one.tournament)
        is_listed = Q(pk__in=[])
        for names, tournaments in by_layouts.items():
            is_listed |= Q(job__tournament__in=tournaments, layout_name__in=names)
        return ~is_listed


def _won_by(winner: str) -> Q:
    """Return `rulings.ruled_winner` as a filter, for "red", "blue" or "draw"."""
    return Q(ruling=winner) | Q(~Q(end="void"), ruling=Ruling.STANDS, winner=winner)
