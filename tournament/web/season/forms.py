"""The form that moves one run."""

from __future__ import annotations

from django import forms


class MoveForm(forms.Form):
    to = forms.DateField(
        label="New date", widget=forms.DateInput(attrs={"type": "date"}, format="%Y-%m-%d")
    )
