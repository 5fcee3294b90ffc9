"""The form that makes a started tournament's results public, frozen or hidden."""

from __future__ import annotations

from typing import Any

from django import forms

from tournament.domain.tournaments.settings_table import SETTINGS
from tournament.domain.tournaments.visibility_settings import visibility_fields
from tournament.web.tournaments.setting_fields import form_field


class VisibilityForm(forms.Form):
    results = form_field(SETTINGS["results"])
    frozen_at = form_field(SETTINGS["frozen_at"])
    public_at = form_field(SETTINGS["public_at"])

    def clean(self) -> dict[str, Any]:
        return visibility_fields(self.cleaned_data, self.initial)
