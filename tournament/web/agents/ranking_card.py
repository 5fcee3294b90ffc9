"""The card that tells a team and the staff why the team is not ranked, and lets staff decide."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property

from tournament.classroom.teams.ranking import missed_entries, unranked_reason
from tournament.core.plurals import counted
from tournament.domain.agents.models import Team


@dataclass(frozen=True)
class RankingCard:
    team: Team

    @cached_property
    def reason(self) -> str:
        return unranked_reason(self.team)

    @cached_property
    def missed(self) -> str:
        """Text such as "2 tournaments" for those that the team missed while unranked, or ""."""
        count = missed_entries(self.team).count()
        return counted(count, "tournament") if count else ""
