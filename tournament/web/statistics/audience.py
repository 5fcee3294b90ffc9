"""The visitor's properties that the cards of a statistics page depend on."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from tournament.results.statistics.overview import Overview, TeamStatistics
from tournament.web.statistics.links import Links


@dataclass(frozen=True)
class Audience:
    """The statistics as one reader sees them. Tables have a row for each team that is `listed`."""

    overview: Overview
    links: Links
    listed: Sequence[TeamStatistics]
    own_team: int | None = None
    is_staff: bool = False

    def is_own(self, team: TeamStatistics) -> bool:
        return team.team.pk == self.own_team
