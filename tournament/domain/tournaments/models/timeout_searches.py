"""The background task that finds the source lines at which a team timed out."""

from __future__ import annotations

from django.db import models

from tournament.core.background.work import Work
from tournament.domain.tournaments.models.tournament import Entry


class TimeoutSearch(Work):
    """The background search for the source lines at which one team timed out in one tournament.

    The results are stored in the team's `Fault` rows.
    """

    entry = models.ForeignKey(Entry, on_delete=models.CASCADE, related_name="+")

    class Meta(Work.Meta):
        verbose_name_plural = "timeout searches"

    def __str__(self) -> str:
        return f"Timeout search for entry {self.entry_id}"
