"""A confirmation dialog, as `tournaments/_confirmation.html` shows it."""

from __future__ import annotations

from dataclasses import dataclass

from django.urls import reverse

from tournament.domain.tournaments.models import Tournament


@dataclass(frozen=True, kw_only=True)
class Confirmation:
    """The parameters of `components/confirm.html` for one of the `ACTIONS` in `views/manage.py`."""

    tournament: Tournament
    action: str
    label: str
    title: str
    lost: str
    yes: str = ""
    dismiss: str = ""
    look: str = ""
    harmless: bool = False
    field: str = ""
    value: str = ""

    @property
    def url(self) -> str:
        return reverse("tournaments:control", args=[self.tournament.slug, self.action])
