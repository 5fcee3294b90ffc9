"""The dashboard's card with the next deadline and the last tournament."""

from __future__ import annotations

from dataclasses import dataclass

from django.urls import reverse

from tournament.domain.tournaments.models import Tournament


@dataclass(frozen=True)
class NextDeadline:
    tournament: Tournament

    @property
    def notes(self) -> str:
        start = "starts automatically" if self.tournament.starts_itself else "manual start"
        return start if self.tournament.all_ready else f"{start} · selected teams only"


@dataclass(frozen=True)
class LastTournament:
    tournament: Tournament

    @property
    def release_url(self) -> str:
        if series := self.tournament.series_id:
            return reverse("series:release", args=[series])
        return reverse("tournaments:release", args=[self.tournament.slug])
