"""The sentences on a tournament's deletion page that depend on the tournament."""

from __future__ import annotations

from dataclasses import dataclass

from tournament.domain.tournaments.models import Tournament


@dataclass(frozen=True)
class TournamentEffects:
    """Sentences on what a deletion removes and keeps.

    `has_contents` is True if the page has already listed other things that will be deleted.
    """

    tournament: Tournament
    has_contents: bool

    @property
    def deleted(self) -> str:
        parts = "settings, standings" if self.tournament.started_at else "settings"
        ending = "deleted too" if self.has_contents else "deleted"
        return (
            f"The tournament\N{RIGHT SINGLE QUOTATION MARK}s {parts}, activity log and"
            f" notifications are {ending}."
        )

    @property
    def kept(self) -> str:
        runs = ", including the other runs" if self.tournament.series_id else ""
        return f"All grades and all other tournaments{runs}."
