"""The filter of a tournament's *Pairings* tab, by status and by team."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Self
from urllib.parse import urlencode

from django.http import QueryDict

from tournament.core.database.folding import fold
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import ENTERED, JobState


@dataclass(frozen=True)
class PairingFilter:
    """`state` is a `JobState` and `team` is a slug. An empty value selects every pairing."""

    tournament: Tournament
    state: str
    team: str

    @classmethod
    def requested(cls, tournament: Tournament, query: QueryDict) -> Self:
        state = query.get("state", "")
        return cls(tournament, state if state in JobState.values else "", query.get("team", ""))

    @property
    def query(self) -> str:
        values = {"state": self.state, "team": self.team}
        return urlencode({name: value for name, value in values.items() if value})

    @property
    def state_links(self) -> list[tuple[str, str, bool]]:
        """The URL and the label of each status, and whether it is the current one."""
        return [
            (f"?{replace(self, state=state).query}", label, state == self.state)
            for state, label in [("", "All"), *JobState.choices]
        ]

    @property
    def team_options(self) -> list[tuple[str, str, bool]]:
        """The slug and the name of each entrant, and whether it is the current one."""
        teams = self.tournament.entries.filter(ENTERED).values_list("team__slug", "team__name")
        by_name = sorted(teams, key=lambda team: fold(team[1]))
        return [(slug, name, slug == self.team) for slug, name in by_name]
