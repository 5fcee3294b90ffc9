from __future__ import annotations

from django import forms

from tournament.domain.accounts.names import clean_title
from tournament.volunteers.models import MAX_DEVICE_NAME

MAX_REASON = 200


class DeviceForm(forms.Form):
    """A new key for one of the person's computers."""

    name = forms.CharField(
        label="Computer name",
        max_length=MAX_DEVICE_NAME,
        widget=forms.TextInput(attrs={"placeholder": "laptop", "autocomplete": "off"}),
    )

    def clean_name(self) -> str:
        return clean_title(self.cleaned_data["name"], longest=MAX_DEVICE_NAME)


class ReasonForm(forms.Form):
    """Why an instructor believes a host no more; it is written down, and its owner reads it."""

    reason = forms.CharField(max_length=MAX_REASON)
