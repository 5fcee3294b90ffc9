"""The parts of "How teams are ranked" that depend on the tournament's format."""

from __future__ import annotations

from dataclasses import dataclass

from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Tournament
from tournament.results.standings.scoring import Scoring


@dataclass(frozen=True)
class RankingRules:
    tournament: Tournament

    @property
    def is_swiss(self) -> bool:
        return self.tournament.system == System.SWISS

    @property
    def has_groups(self) -> bool:
        return self.tournament.system == System.GROUPS

    @property
    def is_against_baselines(self) -> bool:
        return self.tournament.system == System.BASELINES

    @property
    def scoring(self) -> Scoring:
        return Scoring.of(self.tournament)

    @property
    def points(self) -> str:
        scoring = self.scoring
        if scoring.is_by_score:
            return "A team\N{RIGHT SINGLE QUOTATION MARK}s points are its average score per match."
        win, draw = scoring.phrase(scoring.win), scoring.phrase(scoring.draw)
        unit = "pairing" if scoring.counts_pairings else "match"
        return f"A team gets {win} for winning a {unit} and {draw} for a draw."

    @property
    def bye(self) -> str:
        if self.scoring.is_by_score:
            return "does not change the average"
        return "counts as a win" if self.scoring.counts_pairings else "counts as three wins"

    @property
    def average(self) -> str:
        if self.scoring.is_by_score:
            return "average score in the groups"
        return f"average points per {'pairing' if self.scoring.counts_pairings else 'match'}"

    @property
    def tie_breaks(self) -> str:
        criteria = ["pairings won", "score difference", "matches won"]
        if not self.scoring.counts_pairings:
            by_score = self.scoring.is_by_score
            criteria = ["share of matches won"] if by_score else ["matches won", "score difference"]
        if self.is_swiss:
            team = "team\N{RIGHT SINGLE QUOTATION MARK}s"
            criteria.insert(0, f"the total points of the {team} opponents (in brackets)")
        return f"Ties are broken by {', then by '.join(criteria)}."

    @property
    def shared_ranks(self) -> str:
        """The sentence that explains which of a knockout's losers share a rank."""
        rule = "Teams that lose in the same round share a rank"
        if self.tournament.third_place:
            return f"{rule}, except for those that play for third place."
        return f"{rule}."
