"""Display data for the card of one of a pairing's matches in `components/match_card.html`."""

from __future__ import annotations

from dataclasses import dataclass

from tournament.core.plurals import counted
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.labels import end_label, fault_label
from tournament.domain.tournaments.models import Fault, Job, Match, Side, Winner


@dataclass(frozen=True)
class MatchSide:
    colour: str
    team: Team
    is_winner: bool
    result: str


@dataclass(frozen=True)
class MatchCard:
    """A match's card. With `is_on_match_page`, it does not link to the match."""

    match: Match
    debug_url: str = ""
    is_on_match_page: bool = False

    @property
    def sides(self) -> list[MatchSide]:
        return [
            self._side(Side.RED, self.match.red.team),
            self._side(Side.BLUE, self.match.blue.team),
        ]

    @property
    def summary(self) -> str:
        return f"{counted(self.match.moves, 'move')} · {end_label(self.match.end)}"

    @property
    def faults(self) -> list[str]:
        return [self._describe(fault) for fault in self.match.faults.all()]

    @property
    def is_representative(self) -> bool:
        return self.match.number == self.match.job.representative

    @property
    def versions_suffix(self) -> str:
        """Text such as ", engine 1.2, rules version 3" to end the match's details, or ""."""
        tournament = self.match.job.tournament
        if not tournament.engine_version:
            return ""
        return f", engine {tournament.engine_version}, rules version {tournament.rules_version}"

    def _side(self, colour: str, team: Team) -> MatchSide:
        if self.match.winner == colour:
            return MatchSide(colour, team, True, f"won by {abs(self.match.score)}")
        return MatchSide(colour, team, False, "draw" if self.match.winner == Winner.DRAW else "")

    def _describe(self, fault: Fault) -> str:
        entry = self.match.red if fault.side == Side.RED else self.match.blue
        when = f"at move {fault.move}" if fault.move else "before the first move"
        return f"{entry.team.name} {fault_label(fault.kind)} {when}"


def match_cards(job: Job, debug_urls: dict[int, str]) -> list[MatchCard]:
    """Return a card for each match. `debug_urls` is keyed by the matches' numbers."""
    return [MatchCard(match, debug_urls.get(match.number, "")) for match in job.matches.all()]
