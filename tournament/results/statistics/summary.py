"""Adding up a tournament's matches into its summary, a JSON document that names no team.

Teams are entry IDs, so that a stored summary survives a rename. After a change to the document or
to what it counts, increase `VERSION`, so that sites compute their summaries again.
"""

from __future__ import annotations

import json
import zlib
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from itertools import chain, combinations
from operator import add
from typing import Any, TypedDict

from pacman_engine.job.documents import MATCHES_PER_JOB
from pacman_engine.match.analysis.figures import FIGURES, HABITS
from pacman_engine.match.analysis.measurement import Measurement
from tournament.results.ratings.bradley_terry import Fit, match_expectation
from tournament.results.standings.points import JobResult
from tournament.results.statistics.counted_matches import (
    CountedMatch,
    CountedPairing,
    CountedTournament,
    layout_group,
)
from tournament.results.statistics.highlights import Highlight, choose_highlights
from tournament.results.statistics.significance import Sample
from tournament.results.statistics.sums import Outcomes, Ratio, Record, SlowestMove, add_up
from tournament.results.statistics.upsets import find_surprises

VERSION = 1
SIDES = ("red", "blue")
_SAMPLE_SIZE, _TEAM_SAMPLE_SIZE = 256, 16
Stored = Sequence[Any]
"""A named tuple, which is a plain list once it has been stored."""


class TeamSummary(TypedDict):
    """A team's sums. `points` is over the same matches as `habits`.

    A league's page reads thousands of these, and most of that time goes into creating lists. So
    `colours` is a `Record` for each side in one list, and `habits` a `Ratio` for each habit. The
    records by layout and the `Sample` are JSON text, which is parsed only if it is needed.
    """

    rank: int | None
    layouts: str
    colours: list[float]
    habits: list[float]
    points: float
    faults: dict[str, int]
    seconds: float
    timed_turns: int
    slowest: Stored | None
    startup: float | None
    sample: str


class Summary(TypedDict):
    """A tournament's sums. `lacking` is the number of its matches that have no figures.

    `surprise` sums the squared differences between points and expected points. `shared_surprise`
    is what that sum gains because matches of one pairing on one layout tend to end alike.
    """

    layouts: dict[str, Stored]
    ends: dict[str, int]
    faults: dict[str, int]
    lacking: int
    surprise: float
    shared_surprise: float
    sample: Stored
    teams: dict[str, TeamSummary]
    surprises: Stored
    highlights: Sequence[Stored]


def summarise(counted: CountedTournament) -> Summary:
    pairings, ranks, favoured = counted.pairings, counted.ranks, counted.favoured
    adder = _Adder(counted, Fit(_wins_by_pair([one.result for one in pairings])))
    for pairing in pairings:
        adder.add(pairing)
    matches = [match for pairing in pairings for match in pairing.matches]
    return {
        "layouts": {name: add_up(Outcomes, rows) for name, rows in adder.outcomes.items()},
        "ends": dict(Counter("ruling" if one.ruling else one.end for one in matches)),
        "faults": dict(sum((one.faults for one in adder.teams.values()), Counter())),
        "lacking": sum(one.measurement is None for one in matches),
        "surprise": adder.surprise,
        "shared_surprise": adder.shared_surprise,
        "sample": Sample.of(adder.hashes, _SAMPLE_SIZE),
        "teams": {
            str(pk): team.summary(ranks.get(pk)) for pk, team in adder.teams.items() if team.records
        },
        "surprises": find_surprises(pairings, favoured),
        "highlights": choose_highlights(pairings, favoured),
    }


def highlights_of(summary: Summary) -> list[Highlight]:
    return [Highlight(*one) for one in summary["highlights"]]


def _as_text(value: object) -> str:
    return json.dumps(value, separators=(",", ":"))


def _players(job: JobResult) -> tuple[int, int]:
    """Return keys for the two submissions. That of a replaced submission is negative."""
    return -(job.first_replaced or -job.first), -(job.second_replaced or -job.second)


def _wins_by_pair(results: Sequence[JobResult]) -> dict[tuple[int, int], list[int]]:
    found: defaultdict[tuple[int, int], list[int]] = defaultdict(lambda: [0, 0, 0])
    for job in results:
        draws = MATCHES_PER_JOB - job.annulled_matches - job.first_wins - job.second_wins
        pair = found[_players(job)]
        pair[:] = map(add, pair, (job.first_wins, draws, job.second_wins))
    return found


class _Team:
    """One team's matches, collected so that each column can be summed at once."""

    def __init__(self) -> None:
        self.records: defaultdict[tuple[str, str], list[Record]] = defaultdict(list)
        self.figures: list[Sequence[int]] = []
        self.hashes: list[int] = []
        self.faults: Counter[str] = Counter()
        self.points = self.seconds = 0.0
        self.timed_turns = 0
        self.slowest: list[SlowestMove] = []
        self.startups: list[float] = []

    def add(self, match: CountedMatch, layout: str, side: str, expected: float) -> None:
        outcome, deaths = match.outcome, 0
        won, drawn, void = outcome == side, outcome == "draw", outcome == "void"
        if side in match.faults:
            self.faults[match.faults[side]] += 1
        if match.measurement:
            self._add_time(match, match.measurement, side)
        if counts := match.played_out:
            self.figures.append(counts.figures[side == "blue"])
            self.points += won + drawn / 2
            deaths = counts.figure(side, "deaths")
        lost = not (won or drawn or void)
        record = Record(won, drawn, lost, void, side in match.faults, expected, deaths)
        self.records[layout, side].append(record)

    def _add_time(self, match: CountedMatch, counts: Measurement, side: str) -> None:
        if (time := counts.times[side == "blue"]) is None:
            return
        if time.slowest_move >= 0:
            self.slowest.append(
                SlowestMove(time.slowest, match.pk * match.has_replay, time.slowest_move)
            )
        if time.startup is not None:
            self.startups.append(time.startup)
        if match.played_out:
            self.seconds += time.moves
            self.timed_turns += counts.figure(side, "turns")

    def summary(self, rank: int | None) -> TeamSummary:
        columns = dict(zip(FIGURES, zip(*self.figures, strict=True), strict=False))
        layouts = dict.fromkeys(layout for layout, _ in self.records)
        by_layout = {one: self._record((one, side) for side in SIDES) for one in layouts}
        colours = (self._record((one, side) for one in layouts) for side in SIDES)
        habits = (Ratio.of(columns.get(one.figure, ()), columns.get(one.per)) for one in HABITS)
        return {
            "rank": rank,
            "layouts": _as_text(by_layout),
            "colours": [*chain(*colours)],
            "habits": [*chain(*habits)],
            "points": self.points,
            "faults": dict(self.faults),
            "seconds": self.seconds,
            "timed_turns": self.timed_turns,
            "slowest": max(self.slowest, default=None),
            "startup": max(self.startups, default=None),
            "sample": _as_text(Sample.of(self.hashes, _TEAM_SAMPLE_SIZE)),
        }

    def _record(self, keys: Iterator[tuple[str, str]]) -> Record:
        total = add_up(Record, (one for key in keys for one in self.records.get(key, ())))
        return total._replace(expected=round(total.expected, 3))


class _Adder:
    def __init__(self, counted: CountedTournament, fit: Fit) -> None:
        self._entries, self._fit = counted.entries, fit
        self._listed = counted.tournament.layouts
        self.teams: defaultdict[int, _Team] = defaultdict(_Team)
        self.outcomes: defaultdict[str, list[Outcomes]] = defaultdict(list)
        self.hashes: list[int] = []
        self.surprise = self.shared_surprise = 0.0

    def add(self, pairing: CountedPairing) -> None:
        job = pairing.result
        expected = self._expected(job)
        owners = [
            (self.teams[entry], is_first, expected if is_first else 1 - expected)
            for entry, is_first in ((job.first, True), (job.second, False))
            if job.counts_for(first=is_first)
        ]
        agents = self._entries[job.first].agent_id, self._entries[job.second].agent_id
        surprises = []
        for match in pairing.matches if owners else ():
            layout = layout_group(match.layout, self._listed)
            sides = SIDES if match.red_is_first else SIDES[::-1]
            by_colour = agents if match.red_is_first else agents[::-1]
            key = zlib.crc32(f"{by_colour}{match.fingerprint or match.pk}".encode())
            self.outcomes[layout].append(_outcomes(match))
            self.hashes.append(key)
            for team, is_first, own_expected in owners:
                team.add(match, layout, sides[not is_first], own_expected)
                team.hashes.append(key)
            points = {sides[0]: 1, sides[1]: 0}.get(match.outcome, 0.5)
            surprises.append((match.layout, points - expected))
        self.surprise += sum(one**2 for _, one in surprises)
        for (layout, one), (other_layout, other) in combinations(surprises, 2):
            self.shared_surprise += 2 * one * other * (layout == other_layout)

    def _expected(self, job: JobResult) -> float:
        """Return the first team's expected points per match."""
        first, second = (self._fit.strengths[one].mean for one in _players(job))
        return match_expectation(first - second, self._fit.drawing)[0]


def _outcomes(match: CountedMatch) -> Outcomes:
    outcome = match.outcome
    first = second = False
    if match.measurement and outcome in SIDES:
        first = outcome == SIDES[match.measurement.starter]
        second = not first
    results = (outcome == one for one in (*SIDES, "draw", "void"))
    return Outcomes._make((*results, match.is_forfeit, first, second))
