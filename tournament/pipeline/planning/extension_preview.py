"""Preview of the results that can change if an extension counts for all teams."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass

from django.db.models import Q

from tournament.core.exact_numbers import Exact
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Entry, Tournament
from tournament.pipeline.planning.late_entry import smallest_group
from tournament.results.standings import aggregates
from tournament.results.standings.points import Tally
from tournament.results.standings.scoring import Scoring
from tournament.results.standings.selectors import StandingsLine, standings
from tournament.results.standings.tournament_formats import walkover


@dataclass(frozen=True)
class PossibleChange:
    """A team whose results can change, with the range of points that it can have afterwards."""

    line: StandingsLine
    pairings: int
    lowest: Exact
    highest: Exact

    @property
    def afterwards(self) -> str:
        """The possible points, such as "6 to 12", or "unknown" if ranked by average score."""
        if self.line.scoring.is_by_score:
            return "unknown"
        return " to ".join(map(self.line.scoring.text, sorted({self.lowest, self.highest})))


def possible_changes(tournament: Tournament, team: Team) -> list[PossibleChange]:
    """Return the other teams whose results can change when `team` enters a new submission.

    The list is in rank order, and is empty before the tournament starts. It is also empty for a
    knockout, in which points decide nothing.
    """
    if tournament.is_knockout:
        return []
    tournament = tournament.in_full()
    lines = [line for line in standings(tournament) if line.entry.is_active]
    entries = [line.entry for line in lines]
    own = next((entry for entry in entries if entry.team_id == team.pk), None)
    at_stake: dict[int, Tally] = {}
    # In a Swiss tournament, even a team that joined late can be a later team's make-up opponent.
    if own and (tournament.system == System.SWISS or not own.joined_late):
        pairings = _existing_pairings(own)
        results = aggregates.counted_results(tournament)
        at_stake = aggregates.tallies(job for job in results if own.pk in (job.first, job.second))
    else:
        pairings = _new_pairings(tournament, team, own, entries)
    gets_wins = tournament.system == System.SWISS and not team.is_baseline
    changes, scoring = [], Scoring.of(tournament)
    for line in lines:
        number = pairings[line.entry.pk]
        if number and line.entry != own and not line.entry.team.is_baseline:
            lowest = scoring.points(line.tally - at_stake.get(line.entry.pk, Tally()))
            highest = lowest + scoring.points(walkover(scoring)) * number
            changes.append(PossibleChange(line, number, highest if gets_wins else lowest, highest))
    return changes


def _existing_pairings(own: Entry) -> Counter[int]:
    """Count each opponent's pairings with `own` that affect its standing, keyed by entry ID."""
    jobs = own.tournament.jobs.filter(Q(first=own) | Q(second=own)).defer("spec")
    return Counter(
        entry
        for job in jobs
        for entry in (job.first_id, job.second_id)
        if entry != own.pk and job.counts_for(entry)
    )


def _new_pairings(
    tournament: Tournament, team: Team, own: Entry | None, entries: list[Entry]
) -> Counter[int]:
    """Return, by entry ID, how many pairings each entry gains if `team` joins the tournament."""
    system, rounds = tournament.system, tournament.rounds
    if team.is_baseline and system in (System.SWISS, System.GROUPS):
        rounds = 1
    elif system == System.GROUPS:
        group = own.group if own else smallest_group(entries)
        entries = [entry for entry in entries if entry.group == group]
    elif system != System.ROUND_ROBIN and not team.is_baseline:
        entries = []
    return Counter({entry.pk: rounds for entry in entries})
