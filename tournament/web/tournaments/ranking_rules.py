"""The parts of "How teams are ranked" that depend on the tournament's format."""

from __future__ import annotations

from dataclasses import dataclass

from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Tournament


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
    def tie_breaks(self) -> str:
        criteria = ["pairings won", "score difference", "matches won"]
        if self.is_swiss:
            team = "team\N{RIGHT SINGLE QUOTATION MARK}s"
            criteria.insert(0, f"the total points of the {team} opponents (in brackets)")
        return f"Ties are broken by {', then by '.join(criteria)}."

    @property
    def shared_ranks(self) -> str:
        """The rule for the losers of a knockout."""
        rule = "Teams that lose in the same round share a rank"
        if self.tournament.third_place:
            return f"{rule}, except for those that play for third place."
        return f"{rule}."
