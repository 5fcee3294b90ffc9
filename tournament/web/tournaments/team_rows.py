"""The rows of the table on the *Teams and extra time* tab."""

from __future__ import annotations

from dataclasses import dataclass

from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Enrolment
from tournament.domain.tournaments.models import Entry
from tournament.domain.tournaments.states import TournamentState


@dataclass(frozen=True)
class TeamRow:
    """`entry` is None if the team has not played. `people` took part, or else are its members.

    In a knockout, `effects` previews removing or reinstating the team.
    """

    team: Team
    entry: Entry | None
    people: list[Enrolment]
    effects: list[str] | None = None

    @property
    def can_remove(self) -> bool:
        return bool(self._open_entry and self._open_entry.is_active)

    @property
    def can_reinstate(self) -> bool:
        return bool(self._open_entry and not self._open_entry.is_active)

    @property
    def previews_bracket(self) -> bool:
        """True in a knockout, even if the bracket would not change."""
        return self.effects is not None

    @property
    def _open_entry(self) -> Entry | None:
        """The entry, unless its tournament was cancelled."""
        entry = self.entry
        return entry if entry and entry.tournament.state != TournamentState.CANCELLED else None
