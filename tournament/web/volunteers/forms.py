"""Forms for creating a volunteer's account key and for blocking a host."""

from __future__ import annotations

from django import forms

from tournament.domain.accounts.names import clean_title
from tournament.volunteers.models import MAX_DEVICE_NAME

MAX_REASON_LENGTH = 200


class DeviceForm(forms.Form):
    """The name of a volunteer's computer that needs a new BOINC account key."""

    name = forms.CharField(
        label="Computer name",
        max_length=MAX_DEVICE_NAME,
        widget=forms.TextInput(attrs={"placeholder": "laptop", "autocomplete": "off"}),
    )

    def clean_name(self) -> str:
        return clean_title(self.cleaned_data["name"], max_length=MAX_DEVICE_NAME)


class ReasonForm(forms.Form):
    reason = forms.CharField(max_length=MAX_REASON_LENGTH)
