"""The matches that statistics count: the same as in the standings, with their figures."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import NamedTuple

from pacman_engine.match.analysis.measurement import Measurement
from tournament.domain.tournaments.models import Entry, Fault, Job, Match, Ruling, Tournament
from tournament.domain.tournaments.rulings import ruled_winner
from tournament.domain.tournaments.visibility import visible_jobs_of
from tournament.results.standings.aggregates import RESULT_FIELDS, VALID
from tournament.results.standings.points import JobResult
from tournament.results.standings.tournament_formats import rank_entries
from tournament.results.team_matches import RANDOM_MAZES

_FORFEITS = ("fault", "void")
_COLUMNS = (
    *("pk", "red_is_first", "layout_name", "winner", "end", "ruling", "score", "moves"),
    "fingerprint",
)


class CountedMatch(NamedTuple):
    """A match that is not annulled. `winner` and `score` are as played.

    `faults` has the kind of each side's error, unless a ruling has replaced the forfeit.
    """

    pk: int
    red_is_first: bool
    layout: str
    winner: str
    end: str
    ruling: str
    score: int
    moves: int
    fingerprint: str
    has_replay: bool
    faults: dict[str, str]
    measurement: Measurement | None

    @property
    def outcome(self) -> str:
        return ruled_winner(self.winner, self.end, self.ruling)

    @property
    def is_forfeit(self) -> bool:
        return self.end in _FORFEITS and not self.ruling

    @property
    def played_out(self) -> Measurement | None:
        """The figures for averages and highlights, which leave out forfeits and rulings."""
        return None if self.end in _FORFEITS or self.ruling else self.measurement


@dataclass
class CountedPairing:
    pk: int
    result: JobResult
    matches: list[CountedMatch] = field(default_factory=list)


@dataclass
class CountedTournament:
    """A tournament's visible results. `entries` includes those of removed teams."""

    tournament: Tournament
    entries: dict[int, Entry] = field(default_factory=dict)
    pairings: list[CountedPairing] = field(default_factory=list)

    @cached_property
    def ranks(self) -> dict[int, int]:
        """The rank in the standings of each entry that has one."""
        results = [one.result for one in self.pairings]
        ranked = rank_entries(self.tournament, [*self.entries.values()], results)
        return {one.key: one.rank for one in ranked if one.rank}

    @property
    def favoured(self) -> dict[int, int]:
        """The order that an upset goes against. A knockout's ranks follow from its results.

        So a knockout uses its seeds, except those that were picked at random.
        """
        if self.tournament.is_knockout:
            seeded = (self.entries[pk] for pk in self.ranks)
            return {one.pk: one.number for one in seeded if one.has_earned_seed}
        return self.ranks


def layout_group(name: str, listed: Sequence[str]) -> str:
    """Return the name under which a layout is counted. `listed` are the tournament's layouts."""
    return name if name in listed or not name.startswith(RANDOM_MAZES) else RANDOM_MAZES


def load_counted(tournaments: Sequence[Tournament]) -> list[CountedTournament]:
    """Load the results that count, in four queries. Call this in a snapshot."""
    found = {one.pk: CountedTournament(one) for one in tournaments}
    for entry in Entry.objects.filter(tournament__in=found).select_related("team"):
        found[entry.tournament_id].entries[entry.pk] = entry
    pairings, unpruned = {}, set[int]()
    jobs = Job.objects.filter(VALID, visible_jobs_of(*tournaments)).order_by("pk")
    for pk, key, pruned, *row in jobs.values_list(
        "pk", "tournament", "pruned_after_days", *RESULT_FIELDS
    ):
        result, own = JobResult(*row), found[key]
        if own.entries[result.first].is_active and own.entries[result.second].is_active:
            pairings[pk] = CountedPairing(pk, result)
            unpruned |= {pk} if pruned is None else set()
            own.pairings.append(pairings[pk])
    faults: defaultdict[int, dict[str, str]] = defaultdict(dict)
    unruled = Fault.objects.filter(entry__tournament__in=found, match__ruling="").order_by()
    for match, side, kind in unruled.values_list("match", "side", "kind"):
        faults[match][side] = kind
    matches = Match.objects.filter(job__tournament__in=found).exclude(ruling=Ruling.ANNULLED)
    rows = matches.order_by().values_list("job", "figures__counts", *_COLUMNS)
    for job, counts, *row in rows:
        if job in pairings:
            values = (
                *row,
                job in unpruned,
                faults.get(row[0], {}),
                counts and Measurement.of(counts),
            )
            pairings[job].matches.append(CountedMatch._make(values))
    return list(found.values())
