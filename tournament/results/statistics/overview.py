"""The statistics of one or more tournaments together, such as the runs of a league.

A team's figures cover only its newest submission, and only the tournaments with one game, which
is a rule set and a match length. The totals by layout cover every match.
"""

from __future__ import annotations

import json
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import batched
from typing import NamedTuple

from pacman_engine.match.analysis.figures import HABITS, Habit
from pacman_engine.rules import Rules
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import Entry, Tournament
from tournament.results.statistics.significance import Sample, repetition
from tournament.results.statistics.stored_summaries import Summaries, load_summaries
from tournament.results.statistics.summary import SIDES, Stored, TeamSummary
from tournament.results.statistics.sums import Outcomes, Ratio, Record, SlowestMove, add_up
from tournament.results.statistics.upsets import Surprises, Upset

MIN_MATCHES_FOR_STYLE = 3


def _by_key[T](kind: type[T], tables: Iterable[Mapping[str, Stored]]) -> dict[str, T]:
    rows = defaultdict(list)
    for table in tables:
        for key, row in table.items():
            rows[key].append(row)
    return {key: add_up(kind, rows[key]) for key in sorted(rows)}


def _split[T: (Record, Ratio)](kind: type[T], rows: Iterable[Stored]) -> list[T]:
    """Add up rows that each have several of `kind`, one after the other."""
    sums = map(sum, zip(*rows, strict=True))
    return [kind._make(one) for one in batched(sums, len(kind._fields), strict=True)]


def _total(counts: Iterable[Mapping[str, int]]) -> Counter[str]:
    total: Counter[str] = Counter()
    for one in filter(None, counts):
        total.update(one)
    return total


@dataclass(eq=False)
class TeamStatistics:
    """One submission's sums. `parts` has its summary for each entry ID, newest first."""

    team: Team
    agent: int
    version: int
    parts: dict[int, TeamSummary]

    @cached_property
    def layouts(self) -> dict[str, Record]:
        return _by_key(Record, (json.loads(one["layouts"]) for one in self.parts.values()))

    @cached_property
    def colours(self) -> dict[str, Record]:
        records = _split(Record, (one["colours"] for one in self.parts.values()))
        return dict(zip(SIDES, records, strict=True))

    @cached_property
    def record(self) -> Record:
        return add_up(Record, self.colours.values())

    @cached_property
    def habits(self) -> dict[Habit, Ratio]:
        ratios = _split(Ratio, (one["habits"] for one in self.parts.values()))
        return dict(zip(HABITS, ratios, strict=True))

    @property
    def played_out(self) -> int:
        """The number of matches behind the averages."""
        return self.habits[HABITS[0]].matches

    def mean(self, habit: Habit) -> float | None:
        ratio = self.habits[habit]
        return ratio.mean if ratio.y and ratio.matches >= MIN_MATCHES_FOR_STYLE else None

    @cached_property
    def share_of_points(self) -> float:
        """The points per match that was played out, where a draw is half a win."""
        return sum(one["points"] for one in self.parts.values()) / (self.played_out or 1)

    @cached_property
    def faults(self) -> Counter[str]:
        return _total(one["faults"] for one in self.parts.values())

    @cached_property
    def seconds_per_move(self) -> float | None:
        turns = sum(one["timed_turns"] for one in self.parts.values())
        return sum(one["seconds"] for one in self.parts.values()) / turns if turns else None

    @property
    def slowest(self) -> SlowestMove | None:
        found = (SlowestMove(*row) for one in self.parts.values() if (row := one["slowest"]))
        return max(found, default=None)

    @property
    def slowest_startup(self) -> float | None:
        return max(filter(None, (one["startup"] for one in self.parts.values())), default=None)

    @cached_property
    def repetition(self) -> float:
        return repetition([Sample(*json.loads(one["sample"])) for one in self.parts.values()])


class _Entry(NamedTuple):
    tournament: int
    pk: int
    team: Team
    agent: int
    version: int


def is_same_game(one: Tournament, other: Tournament) -> bool:
    return (one.rules, one.length) == (other.rules, other.length)


class Overview:
    """The sums of `tournaments`, which are ordered newest first."""

    def __init__(self, tournaments: Sequence[Tournament], found: Summaries | None = None) -> None:
        self._found = found = found or load_summaries(tournaments)
        self.tournaments = [
            one
            for one in tournaments
            if one.pk in found.by_tournament and found.by_tournament[one.pk]["layouts"]
        ]
        self._summaries = [found.by_tournament[one.pk] for one in self.tournaments]
        self.is_single = len(self.tournaments) == 1
        self.layouts = _by_key(Outcomes, (one["layouts"] for one in self._summaries))
        self.total = add_up(Outcomes, self.layouts.values())
        self.ends = _total(one["ends"] for one in self._summaries)
        self.faults = _total(one["faults"] for one in self._summaries)

    @property
    def pending(self) -> int:
        """The number of matches that are in no figure yet."""
        return self._found.pending

    def lacking(self, *, is_counting: bool) -> int:
        """Return the matches without figures that are still being counted, or that never will."""
        return sum(
            summary["lacking"]
            for pk, summary in self._found.by_tournament.items()
            if (pk in self._found.counting) == is_counting
        )

    @cached_property
    def main(self) -> Tournament:
        """The newest tournament with at least half the teams of the largest. It sets the game."""
        sizes = {one: len(self._found.by_tournament[one.pk]["teams"]) for one in self.tournaments}
        largest = max(sizes.values())
        return next(one for one, size in sizes.items() if 2 * size >= largest)

    @cached_property
    def comparable(self) -> list[Tournament]:
        """The tournaments that the teams' figures cover."""
        return [one for one in self.tournaments if is_same_game(one, self.main)]

    @property
    def red_always_starts(self) -> bool:
        return all(Rules.named(one.rules).starter == "red" for one in self.tournaments)

    @cached_property
    def _entries(self) -> list[_Entry]:
        """The entries of the `comparable` tournaments, newest first."""
        order = {one.pk: number for number, one in enumerate(self.comparable)}
        entries = Entry.objects.filter(tournament__in=order).order_by()
        rows = entries.values_list("tournament", "pk", "team", "agent", "agent__version")
        teams = Team.objects.filter(pk__in=entries.values("team")).in_bulk()
        found = (_Entry(key, pk, teams[team], *agent) for key, pk, team, *agent in rows)
        return sorted(found, key=lambda one: order[one.tournament])

    @cached_property
    def team_of_entry(self) -> dict[int, Team]:
        return {one.pk: one.team for one in self._entries}

    @cached_property
    def teams(self) -> list[TeamStatistics]:
        """The teams by their rank in a single tournament, or else by their records."""
        found: dict[int, TeamStatistics] = {}
        for tournament, entry, team, agent, version in self._entries:
            if part := self._found.by_tournament[tournament]["teams"].get(str(entry)):
                if team.pk not in found:
                    found[team.pk] = TeamStatistics(team, agent, version, {})
                if found[team.pk].agent == agent:
                    found[team.pk].parts[entry] = part
        return sorted(found.values(), key=self._position)

    def _position(self, one: TeamStatistics) -> tuple[float, float, int]:
        rank = next(iter(one.parts.values()))["rank"] if self.is_single else 0
        # One win and one loss are added, so that three lucky matches do not lead a league.
        share = (one.record.points + 1) / (one.record.matches + 2)
        return float("inf") if rank is None else rank, -share, one.team.pk

    def of_team(self, team: int | None) -> TeamStatistics | None:
        return next((one for one in self.teams if one.team.pk == team), None)

    @cached_property
    def repetition(self) -> float:
        return repetition([Sample(*one["sample"]) for one in self._summaries])

    @cached_property
    def pairing_effect(self) -> float:
        """The factor by which luck is larger because a pairing's matches on a layout end alike."""
        alone = sum(one["surprise"] for one in self._summaries)
        shared = sum(one["shared_surprise"] for one in self._summaries)
        return 1 + max(0.0, shared) / alone if alone else 1.0

    @property
    def surprises(self) -> Surprises:
        """The upsets and circles of the `main` tournament."""
        found = Surprises(*self._found.by_tournament[self.main.pk]["surprises"])
        return found._replace(top_upsets=[Upset(*one) for one in found.top_upsets])
