"""The URLs that statistics refer to, which differ between the site and a static report."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import NamedTuple, Protocol
from urllib.parse import urlencode

from django.urls import reverse

from tournament.domain.agents.models import Team
from tournament.results.statistics.overview import TeamStatistics


class Link(NamedTuple):
    text: str
    url: str


class Links(Protocol):
    """A source of URLs. Each is empty if the target is not available."""

    def team(self, team: Team) -> str: ...

    def pairing(self, job: int) -> str: ...

    def watch(self, match: int, move: int) -> str: ...

    def match_list(self, team: TeamStatistics, **filters: str) -> str:
        """Return the URL of the team's matches with a `layout`, a `colour` or a `result`."""

    def examples(self, team: TeamStatistics, text: str, **filters: str) -> list[Link]:
        """Return links that lead to the same matches, where `text` describes them all."""


@dataclass(frozen=True)
class SiteLinks:
    """The site's URLs. `scope` is the query that selects the tournament or the league."""

    scope: Mapping[str, str]

    def team(self, team: Team) -> str:
        return team.get_absolute_url() + (f"?{urlencode(self.scope)}" if self.scope else "")

    def pairing(self, job: int) -> str:
        return reverse("tournaments:job", args=[job])

    def watch(self, match: int, move: int) -> str:
        return f"{reverse('replays:match', args=[match])}#move={move}"

    def match_list(self, team: TeamStatistics, **filters: str) -> str:
        query = urlencode({**self.scope, "submission": team.version, **filters})
        return f"{reverse('agents:team_matches', args=[team.team.slug])}?{query}"

    def examples(self, team: TeamStatistics, text: str, **filters: str) -> list[Link]:
        return [Link(text, self.match_list(team, **filters))]
