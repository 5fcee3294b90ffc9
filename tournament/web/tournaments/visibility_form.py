"""The form that makes a tournament's results public, frozen or hidden."""

from __future__ import annotations

from typing import Any

from django import forms
from django.utils import timezone

from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.web.common.form_fields import CourseDateTimeField


class VisibilityForm(forms.Form):
    """The visibility of a tournament's results (public, frozen or hidden), and when to publish
    them.
    """

    results = forms.ChoiceField(
        choices={
            "public": "Public: everyone sees results as they come in",
            "frozen": "Frozen: everyone sees results up to a set time, and only staff see"
            " later ones",
            "hidden": "Hidden: only staff see results",
        },
        initial="public",
        required=False,
        widget=forms.RadioSelect,
    )
    frozen_at = CourseDateTimeField("Freeze at", "Leave blank to freeze the results now.")
    public_at = CourseDateTimeField("Publish at", "Leave blank to publish the results manually.")

    def clean(self) -> dict[str, Any]:
        data, now = self.cleaned_data, timezone.now()
        frozen_at, before = data.get("frozen_at") or now, self.initial.get("frozen_at")
        if before and before.replace(second=0, microsecond=0) == frozen_at:
            frozen_at = before  # keep the seconds, which the form field drops
        until = {"frozen": frozen_at, "hidden": HIDDEN}.get(data.get("results", ""))
        data["shown"] = {"shown_until": until, "public_at": until and data.get("public_at")}
        if until and data.get("public_at") and data["public_at"] <= max(until, now):
            self.add_error(
                "public_at",
                "Choose a time in the future. If you freeze the results, it must also be later"
                " than the freeze time.",
            )
        return data


def initial_visibility(tournament: Tournament) -> dict[str, Any]:
    """Return the initial data of a `VisibilityForm` for the tournament."""
    until, public_at = tournament.shown_until, tournament.public_at
    if until is None or (public_at and public_at <= timezone.now()):
        return {}
    if until == HIDDEN:
        return {"results": "hidden", "public_at": public_at}
    return {"results": "frozen", "frozen_at": until, "public_at": public_at}
