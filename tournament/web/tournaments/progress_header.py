"""A tournament's state and progress, as the header of its pages shows them."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.progress import Progress
from tournament.domain.tournaments.states import TournamentState


@dataclass(frozen=True)
class PairingCount:
    number: int
    label: str
    is_warning: bool = False


@dataclass(frozen=True)
class ProgressHeader:
    tournament: Tournament
    progress: Progress
    uses_volunteers: bool

    @property
    def is_polled(self) -> bool:
        return self.tournament.has_feed or self.tournament.state == TournamentState.STARTING

    @property
    def since(self) -> datetime | None:
        """The time when the tournament finished, or else started. None while it is paused."""
        if self._is_paused:
            return None
        return self.tournament.finished_at or self.tournament.started_at

    @property
    def eta(self) -> str:
        return "Paused: no new pairings will start" if self._is_paused else self.progress.eta

    @property
    def counts(self) -> list[PairingCount]:
        """The number of pairings in each state. Unusual states are left out while they are 0."""
        progress = self.progress
        running = "sent to volunteers" if self.uses_volunteers else "running"
        counts = [
            PairingCount(progress.done, "pairing done" if progress.done == 1 else "pairings done"),
            PairingCount(progress.running, running),
            PairingCount(progress.waiting, "waiting"),
        ]
        if progress.undecided:
            label = "needs a decision" if progress.undecided == 1 else "need a decision"
            counts.append(PairingCount(progress.undecided, label, is_warning=True))
        if progress.cancelled:
            counts.append(PairingCount(progress.cancelled, "cancelled"))
        return counts

    @property
    def has_hidden_results(self) -> bool:
        return self.tournament.withholds and self.tournament.started_at is not None

    @property
    def _is_paused(self) -> bool:
        return self.tournament.state == TournamentState.PAUSED
